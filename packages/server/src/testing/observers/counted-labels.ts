/**
 * Shows tests what code counts, and in which order.
 *
 * @module
 */

import type { Metrics } from '../../telemetry/index.ts'
import { createHandles } from '../../telemetry/metrics/all-metrics.ts'

/** Returns metrics in which each count of `metric` appends the value of its label to `counted`. */
export function countingLabels<K extends 'peerRefusals' | 'peerMessagesSent'>(
  metric: K,
  counted: (keyof Metrics[K])[],
): Metrics {
  const metrics = createHandles()
  const labels = Object.keys(metrics[metric]) as (keyof Metrics[K])[]
  const counters = labels.map((label) => [label, { inc: () => counted.push(label) }])
  return { ...metrics, [metric]: Object.fromEntries(counters) }
}
