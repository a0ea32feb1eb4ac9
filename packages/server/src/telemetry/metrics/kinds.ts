/**
 * The kinds of metrics, and the handles with which code records them. Values are kept as plain
 * numbers until a scrape. prom-client would check and hash the labels of each observation, which
 * takes a twentieth of the time of a frequent call.
 *
 * @module
 */

interface Description {
  readonly name: string
  /**
   * What is counted or measured, in the base units of Prometheus. Default: the last word of the
   * name, before a `_total`.
   */
  readonly unit?: string
  readonly help: string
}

/** All that `/metrics` and the reference say about a metric. */
export interface MetricDefinition extends Description {
  readonly type: 'gauge' | 'counter' | 'histogram'
  readonly labels?: readonly string[]
  /** The values of its only label, if they are known in advance. */
  readonly values?: readonly string[]
  readonly buckets?: readonly number[]
}

/** A line of `/metrics`, in the form that the registry of prom-client renders. */
export interface Sample {
  readonly metricName?: string
  readonly labels?: Readonly<Record<string, string | number>>
  readonly value: number
}

/** Adds a metric to the page of a node, which calls `read` at each scrape. */
export type Publish = (definition: MetricDefinition, read: () => readonly Sample[]) => void

/** A defined metric. Each node calls it once, and gets a handle with its own values. */
export type Metric<Handle> = (publish: Publish) => Handle

export interface Counter {
  /** Adds `n`, which must not be negative. Default: 1. */
  inc(n?: number): void
}

export interface Gauge {
  set(value: number): void
  /** Calls `read` at each scrape, instead of showing the value of `set`. */
  collect(read: () => number): void
}

export interface LabelledGauge {
  /** Calls `read` at each scrape. Only the peers or groups that it returns are shown. */
  collect(read: () => Iterable<readonly [of: string, value: number]>): void
}

export function counter(description: Description): Metric<Counter> {
  return (publish) => {
    const count = new Count()
    publish({ ...description, type: 'counter' }, () => [{ value: count.value }])
    return count
  }
}

/** A counter for each value of one label. A scrape shows 0 before the first event. */
export function splitCounter<const V extends string>(
  description: Description & { readonly label: string; readonly values: readonly V[] },
): Metric<Readonly<Record<V, Counter>>> {
  const { label, values } = description
  return (publish) => {
    const counts = values.map((of) => [of, new Count()] as const)
    publish({ ...description, type: 'counter', labels: [label] }, () =>
      counts.map(([of, { value }]) => ({ labels: { [label]: of }, value })),
    )
    return Object.fromEntries<Counter>(counts) as Record<V, Counter>
  }
}

export function gauge(description: Description): Metric<Gauge> {
  return (publish) => {
    let value = 0
    let read = (): number => value
    publish({ ...description, type: 'gauge' }, () => [{ value: read() }])
    return { set: (next) => void (value = next), collect: (next) => void (read = next) }
  }
}

/**
 * A gauge with a value for each peer, worker group or similar item. An item that was removed has no
 * value.
 */
export function labelledGauge(
  description: Description & {
    readonly label: 'check' | 'peer' | 'group' | 'growth' | 'part' | 'zone' | 'file' | 'principal'
  },
): Metric<LabelledGauge> {
  const { label } = description
  return (publish) => {
    let read: Parameters<LabelledGauge['collect']>[0] = () => []
    publish({ ...description, type: 'gauge', labels: [label] }, () =>
      // A page must not have a series twice, so the last value of a label wins.
      Array.from(new Map(read()), ([of, value]) => ({ labels: { [label]: of }, value })),
    )
    return { collect: (next) => void (read = next) }
  }
}

/** A metric with a value for each limit of each principal. `read` is called at each scrape. */
export function byLimit(
  type: 'gauge' | 'counter',
  description: Description,
): Metric<{ collect(read: () => readonly Sample[]): void }> {
  return (publish) => {
    let read = (): readonly Sample[] => []
    publish({ ...description, type, labels: ['principal', 'limit'] }, () => read())
    return { collect: (next) => void (read = next) }
  }
}

export function histogram(
  description: Description & { readonly buckets: readonly number[] },
): Metric<Pick<Histogram, 'observe'>> {
  return (publish) => {
    const observed = new Histogram(description.buckets)
    publish({ ...description, type: 'histogram' }, () => observed.samples(description.name))
    return observed
  }
}

export class Count implements Counter {
  value = 0

  inc(n = 1): void {
    this.value += n
  }
}

export class Histogram {
  readonly #bounds: readonly number[]
  /** The number of observations in each bucket, not cumulative. */
  readonly #counts: Float64Array
  #sum = 0

  constructor(buckets: readonly number[]) {
    this.#bounds = [...buckets, Number.POSITIVE_INFINITY]
    this.#counts = new Float64Array(this.#bounds.length)
  }

  get isEmpty(): boolean {
    return this.#counts.every((count) => count === 0)
  }

  observe(value: number): void {
    const at = this.#bounds.findIndex((bound) => value <= bound)
    this.#counts[at] = (this.#counts[at] ?? 0) + 1
    this.#sum += value
  }

  samples(name: string, labels: Sample['labels'] = {}): Sample[] {
    let count = 0
    const buckets = this.#bounds.map((bound, at) => ({
      metricName: `${name}_bucket`,
      labels: { le: Number.isFinite(bound) ? bound : '+Inf', ...labels },
      value: (count += this.#counts[at] ?? 0),
    }))
    return [
      ...buckets,
      { metricName: `${name}_sum`, labels, value: this.#sum },
      { metricName: `${name}_count`, labels, value: count },
    ]
  }
}
