/**
 * Reads the metric log of one machine, each line once.
 *
 * Sentinel appends a second to its log up to two seconds after its start, and later during a pause
 * of the process. So the position is the last line that was read, never the time of the last call.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import type { CallResult, Command } from './command-port.ts'
import {
  isGarbled,
  knownResourcesOf,
  metricPageOf,
  NOT_SENTINEL,
  secondOf,
  type MetricLine,
} from './formats.ts'

/** The last second that was read, on the machine's clock, and how many of its lines were read. */
export interface LogPosition {
  readonly atMs: number
  readonly lines: number
}

export interface LogPage {
  /** The lines after the previous position. Their times are converted to this process's clock. */
  readonly lines: readonly MetricLine[]
  readonly isLast: boolean
  /**
   * Whether the log lacks the second of the previous position, because the log was deleted or is
   * new.
   */
  readonly hasGap: boolean
  readonly unreadable: number
  readonly isGarbled: boolean
  /** Whether the lines' times go backwards, as when several processes write to the same files. */
  readonly isUnordered: boolean
}

export interface LogProblem {
  readonly problem: string
  /** Whether the machine answers, but not with the lines at this position. */
  readonly isAtPosition?: boolean
}

export type CallMachine = (command: Command) => Promise<CallResult>

const COMPARE_CLOCKS_EVERY_MS = 60_000
/**
 * A smaller difference between the clocks is not corrected, since the log has only whole seconds.
 */
const CLOCK_TOLERANCE_MS = 1_000
/** The largest `maxLines` that Sentinel accepts. */
const LINES_MAX = 12_000
const BAD_REQUEST = 400

export class MetricLog {
  position: LogPosition = { atMs: 0, lines: 0 }
  readonly #clock: Pick<Clock, 'wallMs' | 'monotonicMs'>
  #offsetMs = 0
  #isOffsetAssumed = true
  #comparedMs = -Infinity

  constructor(clock: Pick<Clock, 'wallMs' | 'monotonicMs'>) {
    this.#clock = clock
  }

  /** The machine's clock minus this process's clock, rounded to whole seconds. */
  get offsetMs(): number {
    return this.#offsetMs
  }

  /** True until the machine has reported its time, which it can do only once it has a resource. */
  get isOffsetAssumed(): boolean {
    return this.#isOffsetAssumed
  }

  /**
   * Continues from another reader's position and clock offset, so that lines get the same times.
   */
  resume(position: LogPosition, offsetMs: number, isOffsetAssumed = false): void {
    this.position = position
    this.#offsetMs = offsetMs
    this.#isOffsetAssumed = isOffsetAssumed || position.lines === 0
    if (!this.#isOffsetAssumed) this.#comparedMs = this.#clock.monotonicMs()
  }

  /**
   * Measures the machine's clock offset, at most once a minute. Uses `clusterNode`, the only
   * command that reports the time in every Sentinel version.
   */
  async compareClocks(call: CallMachine): Promise<LogProblem | undefined> {
    const clock = this.#clock
    if (clock.monotonicMs() - this.#comparedMs < COMPARE_CLOCKS_EVERY_MS) return undefined
    const sentMs = clock.wallMs()
    const result = await call({ name: 'clusterNode' })
    if (result.outcome !== 'answered') return { problem: result.reason }
    const known = knownResourcesOf(result.text)
    if (!known) return { problem: NOT_SENTINEL }
    if (known.nowMs === undefined) return undefined
    this.#comparedMs = clock.monotonicMs()
    // The machine read its clock at some time during the call, which may have waited for a socket.
    const leastMs = known.nowMs - clock.wallMs()
    const mostMs = known.nowMs - sentMs
    const fits = (offsetMs: number): boolean =>
      offsetMs > leastMs - CLOCK_TOLERANCE_MS && offsetMs < mostMs + CLOCK_TOLERANCE_MS
    const offsetMs = [this.#offsetMs, 0].find(fits) ?? secondOf(leastMs + 500)
    // Until a line has been read, the position is this process's time plus the previous offset.
    const { atMs, lines } = this.position
    if (lines === 0) this.position = { atMs: atMs + offsetMs - this.#offsetMs, lines }
    this.#offsetMs = offsetMs
    this.#isOffsetAssumed = false
    return undefined
  }

  /** Reads about `count` further lines, and moves the position past them. */
  async read(call: CallMachine, count: number): Promise<LogPage | LogProblem> {
    const before = this.position
    // With `endTime`, Sentinel would ignore `maxLines`.
    const maxLines = Math.min(before.lines + count, LINES_MAX)
    const params = { startTime: String(before.atMs), maxLines: String(maxLines) }
    const result = await call({ name: 'metric', params })
    if (result.outcome !== 'answered') {
      const isAtPosition = result.status === BAD_REQUEST || result.isTooLarge === true
      return { problem: result.reason, isAtPosition }
    }
    const page = metricPageOf(result.text)
    if (!page) return { problem: NOT_SENTINEL, isAtPosition: true }
    const { lines, isCut, isUnordered } = this.#take(page.lines)
    const isLast = !isCut && page.count < maxLines
    if (isCut) this.#comparedMs = -Infinity
    if (lines.length === 0 && !isLast) {
      return isCut
        ? { problem: 'its clock has jumped, and its metric log has times in the future' }
        : { problem: 'its metric log has too many lines', isAtPosition: true }
    }
    const hasGap = before.lines > 0 && (page.lines[0]?.atMs ?? Infinity) > before.atMs
    const { unreadable } = page
    return { lines, isLast, hasGap, unreadable, isGarbled: isGarbled(result.text), isUnordered }
  }

  /**
   * Returns the lines after the position. Stops at a line whose time is in the machine's future.
   */
  #take(all: readonly MetricLine[]): Pick<LogPage, 'lines' | 'isUnordered'> & { isCut: boolean } {
    const latestMs = this.#clock.wallMs() + CLOCK_TOLERANCE_MS + this.#offsetMs
    const lines: MetricLine[] = []
    let { atMs, lines: count } = this.position
    let known = count
    let isCut = false
    let isUnordered = false
    for (const line of all) {
      isCut = line.atMs > latestMs
      if (isCut) break
      isUnordered ||= line.atMs < atMs && lines.length > 0
      if (line.atMs < atMs) continue
      known = line.atMs === atMs ? known - 1 : -1
      if (known >= 0) continue
      count = line.atMs === atMs ? count + 1 : 1
      atMs = line.atMs
      lines.push(this.#offsetMs === 0 ? line : { ...line, atMs: atMs - this.#offsetMs })
    }
    this.position = { atMs, lines: count }
    return { lines, isCut, isUnordered }
  }
}
