/**
 * The kinds of metrics.
 *
 * @module
 */

export interface MetricDefinition {
  readonly name: string
  /** What is counted or measured, in the base units of Prometheus. */
  readonly unit: string
  readonly help: string
}

/** A gauge whose label names a peer, a worker group, a zone or a kind of file. */
export interface LabelledDefinition extends MetricDefinition {
  readonly label: 'check' | 'peer' | 'group' | 'zone' | 'file'
}

/** A counter with one child for each value of one label. */
export interface SplitDefinition<V extends string = string> extends MetricDefinition {
  readonly label: string
  readonly values: readonly V[]
}

export interface HistogramDefinition extends MetricDefinition {
  readonly buckets: readonly number[]
}
