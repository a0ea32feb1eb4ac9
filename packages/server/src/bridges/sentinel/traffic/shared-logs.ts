/**
 * Detects a machine that reports the metric log of another process.
 *
 * By default, the processes of an application on one host write files with the same base name, and
 * each of them answers `metric` from the oldest file. The counters of a process are always its own,
 * so the log of the last minute must add up to them, and have similar response times.
 *
 * @module
 */

import { getOrAdd, type Clock } from '@rollcall/runtime'
import {
  isGarbled,
  loggedName,
  metricPageOf,
  secondOf,
  statisticsOf,
  type CallMachine,
  type MetricLine,
  type Statistic,
} from '@rollcall/sentinel'
import type { CalledMachine } from '../callers.ts'
import { byLoggedName, sumOf } from './figures.ts'

export const SHARED_LOG =
  'its metric log contradicts its counters, so it probably reports the calls of another process on its host. Charts and metrics are then wrong, and its current rates are only estimates. Start each process with -Dcsp.sentinel.log.use.pid=true.'

/** How long the result of a comparison is reused. */
const COMPARE_EVERY_MS = 5_000
/** With more active resources, only the busiest is compared, since the answer would be too long. */
const RESOURCES_MAX = 200
/** The counters include the calls of up to this many seconds that are not logged yet. */
const UNLOGGED_SECONDS = 3
const TOLERANCE_RATIO = 1.05
const TOLERANCE_CALLS = 2
/** A response time may be this many times that of the nearest logged second, plus a margin. */
const TIME_RATIO = 2
const TIME_MARGIN_MS = 5
/** Single calls vary too much, so times are compared only with this many seconds and current calls. */
const TIMED_MIN = { seconds: 30, calls: 3 } as const
const COUNTS = [
  ['passed', 'oneMinutePass', 'passQps'],
  ['blocked', 'oneMinuteBlock', 'blockQps'],
] as const

/** `suspect`: seconds that are not logged yet may explain the difference, so it must recur. */
type Verdict = 'own' | 'suspect' | 'shared'

interface Findings {
  readonly isShared: boolean
  /** The resources with the verdict `suspect` or `shared`. */
  readonly suspects: readonly string[]
}

interface Comparison {
  readonly atMs: number
  readonly findings: Promise<Findings>
}

const NO_FINDINGS: Findings = { isShared: false, suspects: [] }

/** Compares the logs of one application's machines with their counters. */
export class SharedLogs {
  readonly #clock: Pick<Clock, 'wallMs' | 'monotonicMs'>
  /** Has an entry for each machine that has the host of another one. */
  #comparisons = new Map<string, Comparison | undefined>()

  constructor(clock: Pick<Clock, 'wallMs' | 'monotonicMs'>) {
    this.#clock = clock
  }

  /** Takes all machines of the application, including those that other nodes call. */
  setMachines(machines: readonly Pick<CalledMachine, 'id' | 'ip' | 'hostname'>[]): void {
    const hosts = new Map<string, string[]>()
    for (const { id, ip, hostname } of machines) {
      if (hostname !== '') getOrAdd(hosts, `${ip} ${hostname}`, () => []).push(id)
    }
    const neighbours = [...hosts.values()].filter((ids) => ids.length > 1).flat()
    this.#comparisons = new Map(neighbours.map((id) => [id, this.#comparisons.get(id)]))
  }

  /** Makes no call to a machine that is alone on its host. */
  async isShared(machine: string, call: CallMachine): Promise<boolean> {
    if (!this.#comparisons.has(machine)) return false
    const atMs = this.#clock.monotonicMs()
    const last = this.#comparisons.get(machine)
    if (last && atMs - last.atMs < COMPARE_EVERY_MS) return (await last.findings).isShared
    const findings = Promise.all([this.#compare(call), last?.findings]).then(
      ([now, before = NO_FINDINGS]): Findings => {
        if (!now) return before
        const recurs = now.suspects.some((name) => before.suspects.includes(name))
        return { ...now, isShared: now.isShared || recurs }
      },
    )
    this.#comparisons.set(machine, { atMs, findings })
    return (await findings).isShared
  }

  /** Returns undefined if the machine does not answer. */
  async #compare(call: CallMachine): Promise<Findings | undefined> {
    const counted = await call({ name: 'clusterNode' })
    const statistics = counted.outcome === 'answered' ? statisticsOf(counted.text) : undefined
    if (!statistics) return undefined
    const nowMs = secondOf(statistics.nowMs ?? this.#clock.wallMs())
    const only = onlyNameOf(statistics.rows)
    const range = { startTime: String(nowMs - 60_000), endTime: String(nowMs) }
    const params = only === undefined ? range : { ...range, identity: only }
    const logged = await call({ name: 'metric', params })
    const page = logged.outcome === 'answered' ? metricPageOf(logged.text) : undefined
    if (!page) return undefined
    // Sentinel appends the file of a younger process, whose calls could hide a difference.
    const goesBack = page.lines.some(({ atMs }, at) => atMs < (page.lines[at - 1]?.atMs ?? 0))
    const rows = byLoggedName(statistics.rows)
    const lines = byLoggedName(page.lines)
    const names = only === undefined ? [...new Set([...rows.keys(), ...lines.keys()])] : [only]
    const suspects: string[] = []
    let isShared = goesBack
    for (const name of names.filter((one) => !isGarbled(one))) {
      const verdict = verdictOn(lines.get(name) ?? [], rows.get(name) ?? [], nowMs)
      if (verdict !== 'own') suspects.push(name)
      isShared ||= verdict === 'shared'
    }
    return { isShared, suspects }
  }
}

/** Compares the lines and the counters of one resource. */
function verdictOn(
  lines: readonly MetricLine[],
  rows: readonly Statistic[],
  nowMs: number,
): Verdict {
  if (!hasOtherCounts(lines, rows, nowMs)) return hasOtherTimes(lines, rows) ? 'suspect' : 'own'
  // The first burst of calls is counted before it is logged.
  const isRunning = rows.some(({ counters }) => counters.passQps + counters.blockQps > 0)
  return isRunning || lines.length > 0 ? 'shared' : 'suspect'
}

/** Equally loaded processes differ only in their response times. */
function hasOtherTimes(lines: readonly MetricLine[], rows: readonly Statistic[]): boolean {
  const logged = lines.filter(({ ended }) => ended > 0).map(({ responseMs }) => responseMs)
  const exceeds = (ms: number, limitMs: number): boolean =>
    ms > TIME_RATIO * limitMs + TIME_MARGIN_MS
  const isOutside = (ms: number): boolean =>
    exceeds(ms, Math.max(...logged)) || exceeds(Math.min(...logged), ms)
  return (
    logged.length >= TIMED_MIN.seconds &&
    rows.some(
      ({ counters }) => counters.successQps >= TIMED_MIN.calls && isOutside(counters.averageRt),
    )
  )
}

function onlyNameOf(rows: readonly Statistic[]): string | undefined {
  const callsOf = ({ counters }: Statistic): number =>
    counters.oneMinutePass + counters.oneMinuteBlock
  const active = rows.filter((row) => callsOf(row) > 0)
  if (active.length <= RESOURCES_MAX) return undefined
  return loggedName(active.reduce((a, b) => (callsOf(b) > callsOf(a) ? b : a)).resource)
}

/** Whether the lines of one resource have more or fewer calls than its counters allow. */
function hasOtherCounts(
  lines: readonly MetricLine[],
  rows: readonly Statistic[],
  nowMs: number,
): boolean {
  const exceeds = (calls: number, limit: number): boolean =>
    calls > TOLERANCE_RATIO * limit + TOLERANCE_CALLS
  // The seconds at both ends of the minute may be missing from the counters.
  const inner = lines.filter(({ atMs }) => atMs >= nowMs - 58_000 && atMs < nowMs)
  return COUNTS.some(([count, ofMinute, ofSecond]) => {
    const counted = sumOf(rows, ({ counters }) => counters[ofMinute])
    // A QPS counter may show only half of the rate.
    const currentRate = 2 * sumOf(rows, ({ counters }) => counters[ofSecond])
    const peakRate = lines.reduce((peak, line) => Math.max(peak, line[count]), currentRate)
    const leastCalls = sumOf(inner, (line) => line[count])
    const mostCalls = sumOf(lines, (line) => line[count]) + UNLOGGED_SECONDS * peakRate
    return exceeds(leastCalls, counted) || exceeds(counted, mostCalls)
  })
}
