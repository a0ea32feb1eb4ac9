/**
 * The numbers and lines of the charts of one resource.
 *
 * @module
 */

import type { SentinelMetrics, SentinelPoint } from '@rollcall/protocol'

export type Series = Exclude<keyof SentinelPoint, 'at'>
export type Span = Pick<SentinelMetrics, 'from' | 'to'>

/** The height of a chart in its own units. One second is one unit wide. */
export const HEIGHT = 100

/** One point for each second of the span. */
export function everySecond(points: readonly SentinelPoint[], { from, to }: Span): SentinelPoint[] {
  const byTime = new Map(points.map((point) => [point.at, point]))
  return Array.from({ length: Math.ceil((to - from) / 1_000) }, (_, second) => {
    const at = from + 1_000 * second
    return byTime.get(at) ?? { at, passed: 0, blocked: 0, failed: 0, responseMs: 0 }
  })
}

/** The sums of the calls, and the mean response time of those that passed. */
export function totalOf(points: readonly SentinelPoint[]): Record<Series, number> {
  const sum = (of: (point: SentinelPoint) => number): number =>
    points.reduce((total, point) => total + of(point), 0)
  const passed = sum((point) => point.passed)
  return {
    passed,
    blocked: sum((point) => point.blocked),
    failed: sum((point) => point.failed),
    responseMs: passed && sum((point) => point.passed * point.responseMs) / passed,
  }
}

/** The top of an axis: a round number that is at least `peak`, and whose half is whole. */
export function axisTop(peak: number): number {
  const unit = 10 ** Math.floor(Math.log10(Math.max(peak, 1)))
  const tops = [1, 2, 4, 6, 8, 10].map((factor) => factor * unit)
  return tops.find((top) => top >= Math.max(peak, 2)) ?? peak
}

/** A path with one step for each second. Each run of values starts and ends on the axis. */
export function stepPath(values: readonly number[], top: number): string {
  const steps = values.map((value, second) => {
    if (value === 0) return ''
    const y = Number((HEIGHT * (1 - value / top)).toFixed(1))
    const start = values[second - 1] ? '' : `M${second} ${HEIGHT}`
    return `${start}V${y}h1${values[second + 1] ? '' : `V${HEIGHT}`}`
  })
  return steps.join('')
}
