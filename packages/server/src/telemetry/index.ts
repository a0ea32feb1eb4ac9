/**
 * The metrics and the log of a node.
 *
 * @module
 */

export { logLibraryOutput } from './library-output.ts'
export { createLog, type NodeLog } from './log.ts'
export type { Metrics } from './metrics/all-metrics.ts'
export type { Counter } from './metrics/kinds.ts'
export { SERVICE_METRICS } from './metrics/services.ts'
export { createMetrics, type NodeMetrics } from './metrics/node-metrics.ts'
