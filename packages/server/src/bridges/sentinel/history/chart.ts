/**
 * The time steps of a chart, and the types that both chart sources (folder and query) share. Pure.
 *
 * @module
 */

import { RegistryError, type SentinelHistory, type SentinelPoint } from '@rollcall/protocol'
import type { MemoryHolder } from '@rollcall/runtime'
import { COUNTS, RESTART_GAP_MS, stepStartOf } from '@rollcall/sentinel'
import type { MetricQuery } from '../traffic/sentinel-metrics.ts'
import { busiestFirst } from '../traffic/share.ts'

export interface ChartQuery extends MetricQuery {
  readonly sinceMs: number
}

export type Range = Pick<SentinelHistory, 'from' | 'to' | 'stepMs'>
export type Chart = Omit<SentinelHistory, 'app' | 'source' | 'changes'>

export interface ChartSource extends Disposable {
  readonly kind: SentinelHistory['source']
  /** The sums that the source caches for repeated requests. */
  readonly cache: MemoryHolder
  /**
   * Waits about `WAIT_MS` for the sums. If they are not ready, returns an `incomplete` chart and
   * continues to read. The names in `query` are spelt as in Sentinel's log. Rejects with
   * `store_failed`.
   */
  read(app: string, query: ChartQuery): Promise<Chart>
}

/** How long a request waits for its chart. It is well below the timeouts of clients. */
export const WAIT_MS = 2_500
/** A row has this many numbers for each step, in the order of `COUNTS`. */
export const WIDTH = COUNTS.length

/** The possible step lengths. Each is a multiple of the step of the series that it is read from. */
const STEPS_MS = [10_000, 30_000, 300_000, 1_800_000]
/** A longer step could miss the calls before a counter restarts. */
const LONGEST_STEP_MS = RESTART_GAP_MS
const STEPS_MAX = 400

/** Returns the range of whole steps that covers the last `sinceMs` milliseconds. */
export function rangeOf(sinceMs: number, nowMs: number): Range {
  const stepMs = STEPS_MS.find((ms) => sinceMs <= ms * STEPS_MAX) ?? LONGEST_STEP_MS
  return {
    from: stepStartOf(nowMs - sinceMs, stepMs),
    to: stepStartOf(nowMs, stepMs) + stepMs,
    stepMs,
  }
}

export function emptyChart(range: Range): Chart {
  return { ...range, points: [], resources: [], total: 0, lostSeconds: 0 }
}

export function emptyRow({ from, to, stepMs }: Range): Float64Array {
  return new Float64Array(((to - from) / stepMs) * WIDTH)
}

/** Converts a row into points, omitting the steps without calls. */
export function pointsOf(row: Float64Array, { from, stepMs }: Range): SentinelPoint[] {
  const points: SentinelPoint[] = []
  for (let at = 0; at < row.length; at += WIDTH) {
    const count = (index: number): number => Math.round(row[at + index] ?? 0)
    const passed = count(0)
    const blocked = count(1)
    const ended = count(2)
    const failed = count(3)
    if (passed + blocked + ended + failed === 0) continue
    const responseMs = ended === 0 ? 0 : Math.round((100 * (row[at + 4] ?? 0)) / ended) / 100
    const calls = { passed, blocked, failed, completed: ended }
    points.push({ at: from + (at / WIDTH) * stepMs, ...calls, responseMs })
  }
  return points
}

/** Returns the resources that have calls, the busiest first. */
export function rankedBy(calls: ReadonlyMap<string, number>): string[] {
  return busiestFirst([...calls].filter(([, count]) => count > 0))
}

/** The code is not `unavailable`, because that would make a client leave a node that works. */
export function storeFailed(message: string): RegistryError {
  return new RegistryError('store_failed', message)
}
