/**
 * Follows the log of one machine while this fetcher owns it, and notices the seconds that it misses.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import {
  GARBLES,
  MetricLog,
  secondOf,
  type CallMachine,
  type LogPage,
  type LogProblem,
} from '@rollcall/sentinel'
import type { Backlog } from './backlog.ts'
import type { Delivery } from './delivery.ts'
import { LOGGED_AFTER_MS, type Progress } from './store.ts'

export interface MachineFetchOptions {
  readonly call: CallMachine
  /** Resolves when `call` knows whether the machine may be called. */
  readonly permit: () => Promise<void>
  readonly delivery: Pick<Delivery, 'add' | 'lose' | 'stored'>
  /** Is called once with each reason for which the metrics of the machine may be wrong. */
  readonly doubt: (reason: string) => void
  readonly backlog: Backlog
  readonly everyMs: number
  /** The calls are made this long before the multiples of `everyMs`. */
  readonly phaseMs: number
  readonly signal: AbortSignal
  readonly clock: Clock
}

/**
 * Page sizes in lines. All machines may send a small page at the same time, whereas `Backlog`
 * limits the large pages.
 */
const PAGE_LINES = { least: 2, small: 400, large: 5_000 }
const TRIES = 3
/**
 * A machine writes its log with a small delay. A gap of up to `everyMs` plus this time does not
 * count as a loss.
 */
const SLACK_MS = 10_000
/**
 * A backward correction of up to this size is normal drift of a slow clock, and does not count as a
 * loss.
 */
const CLOCK_DRIFT_MS = 2_000
const SHARES_LOG =
  'it seems to share its log with another process; start both with -Dcsp.sentinel.log.use.pid=true'

export class MachineFetch {
  readonly #options: MachineFetchOptions
  readonly #log: MetricLog
  readonly #doubts = new Set<string>()
  #readToMs: number

  constructor(start: Progress, options: MachineFetchOptions) {
    const { position, offsetMs, isOffsetAssumed, readToMs } = start
    this.#options = options
    this.#log = new MetricLog(options.clock)
    this.#log.resume(position, offsetMs, isOffsetAssumed)
    this.#readToMs = readToMs
  }

  get progress(): Progress {
    const { position, offsetMs, isOffsetAssumed } = this.#log
    const progress = { position, offsetMs, readToMs: this.#readToMs }
    return isOffsetAssumed && position.lines > 0 ? { ...progress, isOffsetAssumed } : progress
  }

  /** Resolves when the signal aborts. Returns the reason if the machine fails several times in a row. */
  async run(): Promise<string | undefined> {
    const { backlog, everyMs, phaseMs, signal, clock } = this.#options
    let failures = 0
    let pausedToMs = 0
    do {
      if (backlog.isFull) {
        pausedToMs = clock.wallMs()
        continue
      }
      const failed = await this.#readToEnd()
      if (signal.aborted) break
      failures = failed ? failures + 1 : 0
      if (!failed || failures < TRIES) continue
      if (failed.isAtPosition && (await this.#passDamage(failed))) continue
      this.#loseTo(pausedToMs, 'it stopped answering while the store was away or slow')
      return failed.problem
    } while (await clock.sleep(everyMs - ((clock.wallMs() + phaseMs) % everyMs), signal))
    return undefined
  }

  async #readToEnd(): Promise<LogProblem | undefined> {
    const { permit, backlog, delivery, signal } = this.#options
    await permit()
    await this.#compareClocks()
    let page = await this.#read(PAGE_LINES.small)
    while (!('problem' in page || page.isLast || signal.aborted)) {
      page = await backlog.withLargePage(signal, async () => {
        const large = await this.#read(PAGE_LINES.large)
        await delivery.stored()
        return large
      })
    }
    return 'problem' in page ? page : undefined
  }

  /**
   * Updates the offset of the machine's clock. A failure is ignored, since the metrics are useful
   * even without the offset.
   */
  async #compareClocks(): Promise<void> {
    const { call, delivery } = this.#options
    const { offsetMs, isOffsetAssumed, position } = this.#log
    await this.#log.compareClocks(call)
    const backMs = offsetMs - this.#log.offsetMs
    // The first comparison shows that a clock differs, but not that it has been set.
    if (isOffsetAssumed || position.lines === 0 || backMs <= CLOCK_DRIFT_MS) return
    const reason = 'its clock was set back, and Sentinel logs no second twice'
    delivery.lose({ seconds: backMs / 1_000, reason })
  }

  async #read(count: number): Promise<LogPage | LogProblem> {
    const { call, delivery, clock } = this.#options
    const askedMs = clock.wallMs()
    const page = await this.#log.read(call, count)
    if ('problem' in page) return page
    const { lines, isLast, hasGap, unreadable } = page
    if (page.isUnordered) this.#doubt(SHARES_LOG)
    if (page.isGarbled) this.#doubt(GARBLES)
    if (hasGap) this.#loseTo(lines[0]?.atMs ?? askedMs, 'its log does not reach back that far')
    if (unreadable > 0 && lines.length > 0) {
      const seconds = Math.min(unreadable, new Set(lines.map(({ atMs }) => atMs)).size)
      delivery.lose({ seconds, reason: 'some of their lines are unreadable' })
    }
    this.#readToMs = isLast ? askedMs : Math.max(this.#readToMs, lines.at(-1)?.atMs ?? 0)
    delivery.add({ lines, progress: this.progress })
    return page
  }

  /**
   * Sentinel fails each request that reaches a damaged line of its log, as after a resource with a
   * line break. This reads up to that line, and finds the first second behind it.
   */
  async #passDamage({ problem }: LogProblem): Promise<boolean> {
    const { delivery, signal, clock } = this.#options
    let page = await this.#read(PAGE_LINES.least)
    while (!('problem' in page)) {
      if (page.isLast || signal.aborted) return true
      page = await this.#read(PAGE_LINES.least)
    }
    const { position, offsetMs } = this.#log
    let badMs = position.atMs
    let goodMs = secondOf(clock.wallMs()) + offsetMs
    if (!page.isAtPosition || goodMs <= badMs || (await this.#probe(goodMs))) return false
    while (goodMs - badMs > 1_000) {
      const middleMs = secondOf((badMs + goodMs) / 2)
      const failed = await this.#probe(middleMs)
      if (failed && !failed.isAtPosition) return false
      if (failed) badMs = middleMs
      else goodMs = middleMs
    }
    const loggedMs = this.#readToMs - LOGGED_AFTER_MS + offsetMs
    const unreadMs = goodMs - Math.max(position.atMs + 1_000, loggedMs)
    const seconds = Math.max(1, Math.ceil(unreadMs / 1_000))
    delivery.lose({ seconds, reason: `its log is damaged there (${problem})` })
    this.#log.position = { atMs: goodMs, lines: 0 }
    return true
  }

  async #probe(atMs: number): Promise<LogProblem | undefined> {
    const probe = new MetricLog(this.#options.clock)
    probe.resume({ atMs, lines: 0 }, this.#log.offsetMs)
    const page = await probe.read(this.#options.call, PAGE_LINES.least)
    return 'problem' in page ? page : undefined
  }

  #doubt(reason: string): void {
    if (!this.#doubts.has(reason)) this.#options.doubt(reason)
    this.#doubts.add(reason)
  }

  /**
   * Reports the time since the log was last read as lost, unless the gap is within the normal
   * delay.
   */
  #loseTo(toMs: number, reason: string): void {
    const { delivery, everyMs } = this.#options
    const lostMs = toMs - this.#readToMs
    if (lostMs <= everyMs + SLACK_MS) return
    delivery.lose({ seconds: Math.round(lostMs / 1_000), reason })
    this.#readToMs = toMs
  }
}
