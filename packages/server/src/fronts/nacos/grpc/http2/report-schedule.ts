/**
 * Decides when the transport's reports leave, so that new connections get their share of its time.
 *
 * Node.js accepts one connection in each turn of its event loop, so the turns must be short while
 * connections wait. During a streak of turns that accept one, the transport therefore holds its reports
 * back, and gets no new work. If connections still wait after a long streak, it asks for only one round
 * of calls and pushes (see `thread/pace.ts`).
 *
 * @module
 */

import { setImmediate } from 'node:timers'
import type { Clock } from '@rollcall/runtime'
import { Batches, type PostBatch } from '../thread/batches.ts'
import type { Report } from '../thread/protocol.ts'

/** Also bounds the sockets that are open before the main thread has counted them. */
export const STREAK_MAX_ACCEPTS = 48
/** It must outlast the first turns of a streak, which still write the answers of earlier calls. */
export const STREAK_MAX_MS = 250

export class ReportSchedule {
  readonly reports: Batches<Report>
  readonly #clock: Pick<Clock, 'monotonicMs'>
  /** They are not in `reports` yet, since a full batch leaves even during a streak. */
  #unconfirmedRounds = 0
  #streakAccepts = 0
  #streakSinceMs = 0
  #hasAccepted = false
  #isScheduled = false

  constructor(post: PostBatch<Report>, clock: Pick<Clock, 'monotonicMs'>) {
    this.reports = new Batches(post, () => this.#schedule())
    this.#clock = clock
  }

  /** Call this when reporting a new connection. */
  accepted(): void {
    if (this.#streakAccepts === 0) this.#streakSinceMs = this.#clock.monotonicMs()
    this.#streakAccepts += 1
    this.#hasAccepted = true
  }

  /** Call this for the command `endRound`. */
  roundEnded(): void {
    this.#unconfirmedRounds += 1
    this.#schedule()
  }

  #schedule(): void {
    if (!this.#isScheduled) setImmediate(() => this.#endTurn())
    this.#isScheduled = true
  }

  #endTurn(): void {
    const hasAccepted = this.#hasAccepted
    if (!hasAccepted) this.#post(this.#unconfirmedRounds)
    else if (this.#isStreakLong()) this.#post(Math.min(1, this.#unconfirmedRounds))
    this.#hasAccepted = false
    this.#isScheduled = false
    if (hasAccepted) this.#schedule()
  }

  #isStreakLong(): boolean {
    const lastedMs = this.#clock.monotonicMs() - this.#streakSinceMs
    return this.#streakAccepts >= STREAK_MAX_ACCEPTS || lastedMs >= STREAK_MAX_MS
  }

  #post(rounds: number): void {
    this.#streakAccepts = 0
    this.#unconfirmedRounds -= rounds
    for (let round = 0; round < rounds; round += 1) this.reports.add({ kind: 'roundDone' })
    this.reports.flush()
  }
}
