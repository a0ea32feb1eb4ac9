/**
 * Computes the current figures of a machine's resources. The rates come from its metric log, since
 * Sentinel's QPS counters report only 50 to 100 % of a steady load (ADR 65).
 *
 * @module
 */

import type { SentinelFigures } from '@rollcall/protocol'
import { getOrAdd } from '@rollcall/runtime'
import { loggedName, type Counters, type MetricLine, type Statistic } from '@rollcall/sentinel'

/**
 * Figures as integers that can be added across machines. The first five cover `RATE_SECONDS`.
 * Nodes exchange this format.
 */
export type Tally = [
  passed: number,
  blocked: number,
  failed: number,
  ended: number,
  totalMs: number,
  threads: number,
  minutePassed: number,
  minuteBlocked: number,
]

/** The number of seconds over which rates and response times are averaged. */
export const RATE_SECONDS = 3

/** For each count of the log, Sentinel's counters of the last second and of the last minute. */
const COUNTERS = {
  passed: ['passQps', 'oneMinutePass'],
  blocked: ['blockQps', 'oneMinuteBlock'],
  // Old clients count no exceptions in their tree.
  failed: ['exceptionQps', 'oneMinuteException', 'oneMinutePass'],
  ended: ['successQps', 'oneMinutePass'],
} as const
type Count = keyof typeof COUNTERS

export interface RecentLog {
  /** The lines of `RATE_SECONDS`. */
  readonly lines: readonly MetricLine[]
  /** Whether they may be those of another process. */
  readonly isShared?: boolean
}

export function emptyTally(): Tally {
  return [0, 0, 0, 0, 0, 0, 0, 0]
}

/** Adds the tally that starts at `offset` in `numbers` to `sum`. */
export function addTally(sum: Tally, numbers: ArrayLike<number>, offset = 0): void {
  for (let at = 0; at < sum.length; at += 1) sum[at] = (sum[at] ?? 0) + (numbers[offset + at] ?? 0)
}

export function figuresOf(tally: Tally): SentinelFigures {
  const [passed, blocked, failed, ended, totalMs, threads, minutePassed, minuteBlocked] = tally
  return {
    passedQps: toTenths(passed / RATE_SECONDS),
    blockedQps: toTenths(blocked / RATE_SECONDS),
    failedQps: toTenths(failed / RATE_SECONDS),
    threads,
    responseMs: ended === 0 ? 0 : toTenths(totalMs / ended),
    minutePassed,
    minuteBlocked,
  }
}

/**
 * Returns the tally of each row. Without any line, the machine may be unable to write its log, so
 * its QPS counters serve as an estimate.
 */
export function talliesOf(
  rows: readonly Statistic[],
  { lines, isShared = false }: RecentLog,
): Map<Statistic, Tally> {
  if (lines.length === 0 && !isShared)
    return new Map(rows.map((row) => [row, estimateOf(row.counters)]))
  const logged = byLoggedName(lines)
  const groups = [...byLoggedName(rows)]
  return new Map(groups.flatMap(([name, group]) => divide(logged.get(name) ?? [], group, isShared)))
}

/**
 * Divides the logged calls of one name among its rows, in proportion to their counters. A tree has
 * a row for each entrance of a resource, which the log does not distinguish.
 */
function divide(
  lines: readonly MetricLine[],
  rows: readonly Statistic[],
  isShared: boolean,
): [Statistic, Tally][] {
  const partOf = (count: Count): ((counters: Counters) => number) => {
    const calls = sumOf(lines, (line) => line[count])
    for (const counter of COUNTERS[count]) {
      const whole = sumOf(rows, ({ counters }) => counters[counter])
      if (whole > 0) return (counters) => Math.round((calls * counters[counter]) / whole)
    }
    // This process has had no such call, so the lines are from a process that shares its log.
    return () => 0
  }
  const passed = partOf('passed')
  const blocked = partOf('blocked')
  const failed = partOf('failed')
  const ended = partOf('ended')
  const allEnded = sumOf(lines, (line) => line.ended)
  const meanMs = sumOf(lines, (line) => line.ended * line.responseMs) / Math.max(1, allEnded)
  const parts = { passed, blocked, failed, ended }
  const isMixed = rows.filter(({ counters }) => isActive(counters)).length > 1
  return rows.map((row) => {
    const { counters } = row
    // The logged time is the mean of all rows, or that of another process. The counters have the
    // time of this row, but only if one of its calls has ended in the last second.
    const isTimed = (isMixed || isShared) && counters.successQps > 0
    const callsOf = (count: Count): number => {
      const logged = parts[count](counters)
      const calls = isShared ? plausibleCalls(count, counters, logged) : logged
      return isTimed && count === 'ended' ? Math.max(1, calls) : calls
    }
    return [row, tallyOf(counters, callsOf, isTimed ? counters.averageRt : meanMs)]
  })
}

function isActive({ oneMinutePass, successQps }: Counters): boolean {
  return oneMinutePass > 0 || successQps > 0
}

/**
 * Returns the logged calls if the counters allow them, as they do for equally loaded processes. Both
 * counters tend to be too low: the QPS counter covers at least half a second, and the mean of the
 * minute lags behind a rising load.
 */
function plausibleCalls(count: Count, counters: Counters, logged: number): number {
  const [ofSecond, ofMinute] = COUNTERS[count]
  // `averageRt` covers only the calls that ended in the last second.
  const meanRate = count === 'ended' ? 0 : counters[ofMinute] / 60
  const least = Math.round(RATE_SECONDS * Math.max(counters[ofSecond], meanRate))
  const most = RATE_SECONDS * (2 * counters[ofSecond] + 1)
  return logged > least && logged <= most ? logged : least
}

function estimateOf(counters: Counters): Tally {
  const callsOf = (count: Count): number => RATE_SECONDS * counters[COUNTERS[count][0]]
  return tallyOf(counters, callsOf, counters.averageRt)
}

function tallyOf(counters: Counters, callsOf: (count: Count) => number, meanMs: number): Tally {
  return [
    callsOf('passed'),
    callsOf('blocked'),
    callsOf('failed'),
    callsOf('ended'),
    Math.round(callsOf('ended') * meanMs),
    counters.threadNum,
    counters.oneMinutePass,
    counters.oneMinuteBlock,
  ]
}

export function byLoggedName<Item extends { readonly resource: string }>(
  items: readonly Item[],
): Map<string, Item[]> {
  const groups = new Map<string, Item[]>()
  for (const item of items) getOrAdd(groups, loggedName(item.resource), () => []).push(item)
  return groups
}

export function sumOf<Item>(items: readonly Item[], valueOf: (item: Item) => number): number {
  return items.reduce((sum, item) => sum + valueOf(item), 0)
}

function toTenths(value: number): number {
  return Math.round(10 * value) / 10
}
