import type { SentinelPoint } from './sentinel.ts'

export interface SentinelTotals extends Pick<SentinelPoint, 'passed' | 'blocked' | 'failed'> {
  /** Undefined if no call has ended, or if a node before 0.9.0 has omitted `completed`. */
  readonly responseMs: number | undefined
}

/**
 * Sums the calls of several seconds or steps. Sentinel counts a call as passed when it starts, and
 * its time when it ends, so the mean is weighted by the completed calls.
 */
export function sentinelTotals(points: readonly SentinelPoint[]): SentinelTotals {
  const sum = (valueOf: (point: SentinelPoint) => number): number =>
    points.reduce((total, point) => total + valueOf(point), 0)
  // Earlier releases omit `completed`. The mean of a single point is valid without that weight.
  const weightOf = ({ completed, responseMs }: SentinelPoint): number =>
    completed ?? (points.length === 1 && responseMs > 0 ? 1 : NaN)
  const weight = sum(weightOf)
  return {
    passed: sum((point) => point.passed),
    blocked: sum((point) => point.blocked),
    failed: sum((point) => point.failed),
    responseMs: weight > 0 ? sum((one) => one.responseMs * weightOf(one)) / weight : undefined,
  }
}
