/**
 * The numbers and lines of the charts of calls.
 *
 * @module
 */

import type { SentinelHistory, SentinelPoint } from '@rollcall/protocol'

export type Series = Exclude<keyof SentinelPoint, 'at'>
export type Span = Pick<SentinelHistory, 'from' | 'to' | 'stepMs'>

/** The height of a chart in its own units. One step is one unit wide. */
export const HEIGHT = 100
/** The calls of a second reach the store within this time. */
const STORED_WITHIN_MS = 10_000
const PAUSE_MS = 10_000
const INCOMPLETE_PAUSE_MS = 3_000

/** The time until the next read: a step, but less after a failure or while calls are missing. */
export function pauseAfter(
  kept: Pick<SentinelHistory, 'incomplete' | 'points' | 'stepMs'> | undefined,
): number {
  if (kept?.incomplete) return INCOMPLETE_PAUSE_MS
  return kept?.points.length ? Math.max(kept.stepMs, PAUSE_MS) : PAUSE_MS
}

/**
 * Omits the last steps, whose calls are not all stored yet and would look like a dip. The node's
 * time is within the last step, so a wrong clock of the browser costs at most one more step.
 */
export function finishedSpan({ from, to, stepMs }: Span, readAtMs: number): Span {
  const storedMs = Math.min(Math.max(readAtMs, to - stepMs), to - 1) - STORED_WITHIN_MS
  return { from, to: Math.floor(storedMs / stepMs) * stepMs, stepMs }
}

/** One point for each step of the span, with its calls per second. */
export function ratesOf(
  points: readonly SentinelPoint[],
  { from, to, stepMs }: Span,
): SentinelPoint[] {
  const byTime = new Map(points.map((point) => [point.at, point]))
  const seconds = stepMs / 1_000
  return Array.from({ length: Math.ceil((to - from) / stepMs) }, (_, step) => {
    const at = from + stepMs * step
    const { passed = 0, blocked = 0, failed = 0, responseMs = 0 } = byTime.get(at) ?? {}
    return {
      at,
      passed: passed / seconds,
      blocked: blocked / seconds,
      failed: failed / seconds,
      responseMs,
    }
  })
}

/** Whole from 10 on, and with two significant digits below, so that a rare call is not 0. */
export function rounded(value: number): number {
  return value < 10 ? Number(value.toPrecision(2)) : Math.round(value)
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

/** The top of an axis: a round number that is at least `peak` and `least`. */
export function axisTop(peak: number, least: number): number {
  const needed = Math.max(peak, least)
  const unit = 10 ** Math.floor(Math.log10(needed))
  const tops = [1, 2, 3, 4, 6, 8, 10].map((factor) => rounded(factor * unit))
  return tops.find((top) => top >= needed) ?? needed
}

/**
 * A path with one step for each value. Each run of calls starts and ends on the axis. A run of
 * response times does not, since a step without calls has none.
 */
export function stepPath(points: readonly SentinelPoint[], name: Series, top: number): string {
  const isCount = name !== 'responseMs'
  const steps = points.map(({ [name]: value }, step) => {
    if (value === 0) return ''
    const y = Number((HEIGHT * (1 - value / top)).toFixed(1))
    const start = points[step - 1]?.[name] ? '' : `M${step} ${isCount ? HEIGHT : y}`
    return `${start}V${y}h1${isCount && !points[step + 1]?.[name] ? `V${HEIGHT}` : ''}`
  })
  return steps.join('')
}
