/**
 * Follows the metric log of one machine, and adds each line to the sums once.
 *
 * Sentinel appends a second to its log up to two seconds after its start, and later during a pause
 * of the process. So the position is the last line that was read, never the time of the last call.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import {
  GARBLES,
  isGarbled,
  knownResourcesOf,
  metricPageOf,
  NOT_SENTINEL,
  secondOf,
  type MetricLine,
} from '@rollcall/sentinel'
import type { Callee, MachinePort } from '../callers.ts'
import type { Sums } from './sums.ts'

export interface MetricFeedOptions {
  readonly port: Pick<MachinePort, 'call'>
  readonly clock: Pick<Clock, 'wallMs' | 'monotonicMs'>
  readonly sums: Sums
  /** By how much the sums may grow. */
  readonly room: () => number
}

export const WINDOW_MS = 300_000
/** The window ends before the present, and the clock of the node that asks may be behind. */
export const KEEP_MS = WINDOW_MS + 10_000
/** The part of the sums that one machine may create, which leaves room for the others. */
const MACHINE_POINTS_MAX = 300_000

const PAGE_LINES = 5_000
/** Of one fetch. The next one goes on from there. */
const PAGES_MAX = 60
const COMPARE_CLOCKS_EVERY_MS = 60_000
/** A smaller difference between the clocks is not corrected, since seconds have no parts. */
const CLOCK_TOLERANCE_MS = 1_000

export class MetricFeed {
  readonly #options: MetricFeedOptions
  /** The clock of the machine minus that of this node, in whole seconds. */
  #offsetMs = 0
  #comparedMs = -Infinity
  /** The last second that was read, by the clock of the machine, and how many of its lines. */
  #position = { atMs: 0, lines: 0 }
  #reading: Promise<string | undefined> | undefined
  #summedAtMs = -Infinity
  #loss: { readonly atMs: number; readonly reason: string } | undefined
  /** By how much the lines of each minute have grown the sums. */
  readonly #growth = new Map<number, number>()

  constructor(options: MetricFeedOptions) {
    this.#options = options
  }

  /** Whether the sums contain calls of this machine from `fromMs` on. */
  isSummed(fromMs: number): boolean {
    return this.#summedAtMs >= fromMs
  }

  /** Also true while a fetch runs, which may add some. */
  mayBeSummed(fromMs: number): boolean {
    return this.#reading !== undefined || this.isSummed(fromMs)
  }

  /** Returns why the sums lack some of its lines from `fromMs` on, if they do. */
  loss(fromMs: number): string | undefined {
    return this.#loss && this.#loss.atMs >= fromMs ? this.#loss.reason : undefined
  }

  /** Reads the log to its end. Returns the reason if that fails. */
  fetch(machine: Callee): Promise<string | undefined> {
    return (this.#reading ??= this.#read(machine).finally(() => (this.#reading = undefined)))
  }

  async #read(machine: Callee): Promise<string | undefined> {
    const { port, clock } = this.#options
    const problem = await this.#compareClocks(machine)
    if (problem !== undefined) return problem
    for (let pages = 0; pages < PAGES_MAX; pages += 1) {
      const oldestMs = secondOf(clock.wallMs() - KEEP_MS) + this.#offsetMs
      if (this.#position.atMs < oldestMs) this.#position = { atMs: oldestMs, lines: 0 }
      const before = this.#position
      // With `endTime`, Sentinel would ignore `maxLines`.
      const maxLines = Math.min(before.lines, PAGE_LINES) + PAGE_LINES
      const params = { startTime: String(before.atMs), maxLines: String(maxLines) }
      const result = await port.call(machine, { name: 'metric', params })
      if (result.outcome !== 'answered') return result.reason
      const page = metricPageOf(result.text)
      if (!page) return NOT_SENTINEL
      if (!this.#take(page.lines)) {
        this.#comparedMs = -Infinity
        return 'its clock has jumped, and its metric log has times in the future'
      }
      if (isGarbled(result.text)) this.#lose(GARBLES)
      if (page.unreadable > 0) this.#lose('some lines of its metrics are unreadable')
      if (page.count < maxLines) return undefined
      if (this.#position === before) break
    }
    return 'its metric log has too many lines'
  }

  /** Only `clusterNode` and its relatives show the clock of a machine in every version. */
  async #compareClocks(machine: Callee): Promise<string | undefined> {
    const { port, clock } = this.#options
    if (clock.monotonicMs() - this.#comparedMs < COMPARE_CLOCKS_EVERY_MS) return undefined
    const sentMs = clock.wallMs()
    const result = await port.call(machine, { name: 'clusterNode' })
    if (result.outcome !== 'answered') return result.reason
    const known = knownResourcesOf(result.text)
    if (!known) return NOT_SENTINEL
    if (known.nowMs === undefined) return undefined
    this.#comparedMs = clock.monotonicMs()
    // The machine read its clock at some time during the call, which may have waited for a socket.
    const leastMs = known.nowMs - clock.wallMs()
    const mostMs = known.nowMs - sentMs
    const fits = (offsetMs: number) =>
      offsetMs > leastMs - CLOCK_TOLERANCE_MS && offsetMs < mostMs + CLOCK_TOLERANCE_MS
    this.#offsetMs = [this.#offsetMs, 0].find(fits) ?? secondOf(leastMs + 500)
    return undefined
  }

  /** Adds the lines after the position. Returns false at a line that the machine cannot have yet. */
  #take(lines: readonly MetricLine[]): boolean {
    const { sums, clock } = this.#options
    const latestMs = clock.wallMs() + CLOCK_TOLERANCE_MS
    const sizeMax = sums.size + Math.min(this.#options.room(), this.#ownRoom())
    let known = this.#position.lines
    for (const line of lines) {
      const atMs = line.atMs - this.#offsetMs
      if (atMs > latestMs) return false
      if (line.atMs < this.#position.atMs) continue
      const isSame = line.atMs === this.#position.atMs
      known = isSame ? known - 1 : -1
      if (known >= 0) continue
      this.#position = { atMs: line.atMs, lines: isSame ? this.#position.lines + 1 : 1 }
      const { size } = sums
      if (sums.add(line, atMs, sizeMax - size)) this.#summedAtMs = Math.max(this.#summedAtMs, atMs)
      else this.#lose('some of its resources exceed the limit for points of metrics')
      const minute = Math.floor(atMs / 60_000)
      this.#growth.set(minute, (this.#growth.get(minute) ?? 0) + sums.size - size)
    }
    return true
  }

  #ownRoom(): number {
    const oldest = Math.floor((this.#options.clock.wallMs() - KEEP_MS) / 60_000)
    let room = MACHINE_POINTS_MAX
    for (const [minute, growth] of this.#growth) {
      if (minute < oldest) this.#growth.delete(minute)
      else room -= growth
    }
    return room
  }

  #lose(reason: string): void {
    this.#loss = { atMs: this.#position.atMs - this.#offsetMs, reason }
  }
}
