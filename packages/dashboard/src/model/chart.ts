/**
 * Computes the values and SVG paths of the charts of Sentinel calls.
 *
 * @module
 */

import type { SentinelHistory, SentinelPoint } from '@rollcall/protocol'

export type Series = Exclude<keyof SentinelPoint, 'at' | 'completed'>
export type Span = Pick<SentinelHistory, 'from' | 'to' | 'stepMs'>

/** The height of a chart in its own units. One step is one unit wide. */
export const HEIGHT = 100
/** The calls of each second reach the metrics store within this time. */
const STORED_WITHIN_MS = 10_000
const PAUSE_MS = 10_000
const INCOMPLETE_PAUSE_MS = 3_000

/**
 * Returns the delay before the next read. It is one step, but at least `PAUSE_MS`. After a failed,
 * empty or incomplete read, the delay is a short fixed time.
 */
export function pauseAfter(
  kept: Pick<SentinelHistory, 'incomplete' | 'points' | 'stepMs'> | undefined,
): number {
  if (kept?.incomplete) return INCOMPLETE_PAUSE_MS
  return kept?.points.length ? Math.max(kept.stepMs, PAUSE_MS) : PAUSE_MS
}

/**
 * Returns the span without its last steps, whose calls are not all stored yet and would look like a
 * dip. The browser's time is clamped to the last step, which contains the node's time, so a wrong
 * browser clock hides at most one more step.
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

/**
 * Rounds to an integer. Values below 10 keep two significant digits, so that a low rate is not
 * shown as 0.
 */
export function rounded(value: number): number {
  return value < 10 ? Number(value.toPrecision(2)) : Math.round(value)
}

/** The top of an axis: a round number that is at least `peak` and `least`. */
export function axisTop(peak: number, least: number): number {
  const needed = Math.max(peak, least)
  const unit = 10 ** Math.floor(Math.log10(needed))
  const tops = [1, 2, 3, 4, 6, 8, 10].map((factor) => rounded(factor * unit))
  return tops.find((top) => top >= needed) ?? needed
}

/**
 * Returns an SVG path with one step for each value. Each run of non-zero call counts starts and
 * ends on the axis. A run of response times does not, because a step without calls has no response
 * time.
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
