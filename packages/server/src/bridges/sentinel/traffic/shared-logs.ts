/**
 * Detects a machine that reports the metric log of another process.
 *
 * By default, the processes of an application on one host write files with the same base name, and
 * each of them answers `metric` from the oldest file. The counters of a process are always its own,
 * so the log of the last minute must add up to them.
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
  'its metric log contradicts its counters, so it probably reports the calls of another process on its host. Charts and metrics are then wrong, and its current rates are estimates from its counters. Start each process with -Dcsp.sentinel.log.use.pid=true.'

/** How long the result of a comparison is reused. */
const COMPARE_EVERY_MS = 5_000
/** With more active resources, only the busiest is compared, since the answer would be too long. */
const RESOURCES_MAX = 200
/** The counters include the calls of up to this many seconds that are not logged yet. */
const UNLOGGED_SECONDS = 3
const TOLERANCE_RATIO = 1.05
const TOLERANCE_CALLS = 2
const COUNTS = [
  ['passed', 'oneMinutePass', 'passQps'],
  ['blocked', 'oneMinuteBlock', 'blockQps'],
] as const

interface Comparison {
  readonly atMs: number
  readonly isShared: Promise<boolean>
}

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
    if (last && atMs - last.atMs < COMPARE_EVERY_MS) return last.isShared
    const isShared = this.#compare(call).then((result) => result ?? last?.isShared ?? false)
    this.#comparisons.set(machine, { atMs, isShared })
    return isShared
  }

  /** Returns undefined if the machine does not answer. */
  async #compare(call: CallMachine): Promise<boolean | undefined> {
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
    if (page.lines.some(({ atMs }, at) => atMs < (page.lines[at - 1]?.atMs ?? 0))) return true
    const rows = byLoggedName(statistics.rows)
    const lines = byLoggedName(page.lines)
    const names = only === undefined ? [...new Set([...rows.keys(), ...lines.keys()])] : [only]
    return names.some(
      (name) => !isGarbled(name) && contradicts(lines.get(name) ?? [], rows.get(name) ?? [], nowMs),
    )
  }
}

function onlyNameOf(rows: readonly Statistic[]): string | undefined {
  const callsOf = ({ counters }: Statistic): number =>
    counters.oneMinutePass + counters.oneMinuteBlock
  const active = rows.filter((row) => callsOf(row) > 0)
  if (active.length <= RESOURCES_MAX) return undefined
  return loggedName(active.reduce((a, b) => (callsOf(b) > callsOf(a) ? b : a)).resource)
}

/** Whether the lines of one resource have more or fewer calls than its counters allow. */
function contradicts(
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
