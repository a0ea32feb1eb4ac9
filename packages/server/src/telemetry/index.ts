/**
 * The metrics and the log of a node.
 *
 * @module
 */

export { catalogMetrics, type CatalogReports } from './catalog-metrics.ts'
export { createMetrics, type Metrics, type MetricsOptions } from './create-metrics.ts'
export type { LogSink } from './fd-sink.ts'
export type {
  Counter,
  Gauge,
  Histogram,
  HttpObservation,
  HttpObserver,
  LabelledGauge,
} from './handles.ts'
export { instanceMetrics, type InstanceReports } from './instance-metrics.ts'
export { logLibraryOutput } from './library-output.ts'
export { createLog, type NodeLog, type LogLevel, type LogOptions } from './log.ts'
export { replicationMetrics, type ReplicationReports } from './replication-metrics.ts'
export type { RegisterOutcome, RenewOutcome, ResyncCause, WriteOutcome } from './metrics.ts'
