/**
 * Follows the metric log of one machine, and adds each line to the sums once.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import { GARBLES, MetricLog, secondOf, type CallMachine, type MetricLine } from '@rollcall/sentinel'
import type { CalledMachine, MachinePort } from '../callers.ts'
import { SHARED_LOG, type SharedLogs } from './shared-logs.ts'
import type { Sums } from './sums.ts'

export interface MetricFeedOptions {
  readonly port: Pick<MachinePort, 'call'>
  readonly clock: Pick<Clock, 'wallMs' | 'monotonicMs'>
  readonly sums: Sums
  readonly sharedLogs: Pick<SharedLogs, 'isShared'>
  /** Returns by how many points the sums may still grow. */
  readonly room: () => number
}

export const WINDOW_MS = 300_000
/**
 * Sums are kept longer than the window, because the window ends before the present, and the clock
 * of the asking node may be behind.
 */
export const KEEP_MS = WINDOW_MS + 10_000
/**
 * The maximum number of points that one machine may add to the sums, which leaves room for the
 * other machines.
 */
const MACHINE_POINTS_MAX = 300_000

const PAGE_LINES = 5_000
/** The maximum number of pages in one fetch. The next fetch continues from there. */
const PAGES_MAX = 60

export class MetricFeed {
  readonly #options: MetricFeedOptions
  readonly #log: MetricLog
  #reading: Promise<string | undefined> | undefined
  #summedAtMs = -Infinity
  #isLogShared = false
  #loss: { readonly atMs: number; readonly reason: string } | undefined
  /** How many points the lines of each minute have added to the sums. */
  readonly #growth = new Map<number, number>()

  constructor(options: MetricFeedOptions) {
    this.#options = options
    this.#log = new MetricLog(options.clock)
  }

  /** Whether the sums contain calls of this machine from `fromMs` on. */
  isSummed(fromMs: number): boolean {
    return this.#summedAtMs >= fromMs
  }

  /** Like `isSummed`, but also true while a fetch is running, because the fetch may add calls. */
  mayBeSummed(fromMs: number): boolean {
    return this.#reading !== undefined || this.isSummed(fromMs)
  }

  /**
   * Returns why the sums lack some calls of this machine from `fromMs` on, or undefined if none are
   * missing.
   */
  loss(fromMs: number): string | undefined {
    if (this.#isLogShared) return SHARED_LOG
    return this.#loss && this.#loss.atMs >= fromMs ? this.#loss.reason : undefined
  }

  /** Reads the log to its end. Returns the reason if that fails. */
  fetch(machine: CalledMachine): Promise<string | undefined> {
    return (this.#reading ??= this.#read(machine).finally(() => (this.#reading = undefined)))
  }

  async #read(machine: CalledMachine): Promise<string | undefined> {
    const { port, clock, sharedLogs } = this.#options
    const log = this.#log
    const call: CallMachine = (command) => port.call(machine, command)
    const uncompared = await log.compareClocks(call)
    if (uncompared) return uncompared.problem
    this.#isLogShared = await sharedLogs.isShared(machine.id, call)
    for (let pages = 0; pages < PAGES_MAX; pages += 1) {
      const oldestMs = secondOf(clock.wallMs() - KEEP_MS) + log.offsetMs
      if (log.position.atMs < oldestMs) log.position = { atMs: oldestMs, lines: 0 }
      const page = await log.read(call, PAGE_LINES)
      if ('problem' in page) return page.problem
      this.#add(page.lines)
      if (page.isGarbled) this.#lose(GARBLES)
      if (page.unreadable > 0) this.#lose('some lines of its metrics are unreadable')
      if (page.isLast) return undefined
    }
    return 'its metric log has too many lines'
  }

  #add(lines: readonly MetricLine[]): void {
    const { sums } = this.#options
    const sizeMax = sums.size + Math.min(this.#options.room(), this.#ownRoom())
    for (const line of lines) {
      const { atMs } = line
      const { size } = sums
      if (sums.add(line, sizeMax - size)) this.#summedAtMs = Math.max(this.#summedAtMs, atMs)
      else
        this.#loss = {
          atMs,
          reason: 'some of its resources exceed the limit for points of metrics',
        }
      const minute = Math.floor(atMs / 60_000)
      this.#growth.set(minute, (this.#growth.get(minute) ?? 0) + sums.size - size)
    }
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
    this.#loss = { atMs: this.#log.position.atMs - this.#log.offsetMs, reason }
  }
}
