/**
 * The metrics of one node: prom-client behind narrow handles. Each node has its own registry,
 * so that several nodes can run in one process.
 *
 * @module
 */

import * as prometheus from 'prom-client'
import { CATALOG_HISTOGRAMS } from './catalog-definitions.ts'
import type { Counter, Gauge, Histogram, LabelledGauge } from './handles.ts'
import { httpObserver } from './http-observer.ts'
import { openLoopDelay } from './loop-delay.ts'
import { COUNTERS, GAUGES, LABELLED_GAUGES, SPLIT_COUNTERS } from './metrics.ts'
import type {
  HistogramDefinition,
  LabelledDefinition,
  MetricDefinition,
  SplitDefinition,
} from './definition.ts'

export interface MetricsOptions {
  /**
   * Adds the metrics of the process: memory, CPU, garbage collection, event loop. Default: true.
   * Set it to false when many nodes share a process, since the observers never end.
   */
  readonly ofProcess?: boolean
}

/** The handles of every metric, and the page for Prometheus. */
export type Metrics = ReturnType<typeof createMetrics>

export function createMetrics({ ofProcess = true }: MetricsOptions = {}) {
  const registry = new prometheus.Registry()
  const handles = {
    ...each(GAUGES, (definition) => gauge(registry, definition)),
    ...each(LABELLED_GAUGES, (definition) => labelledGauge(registry, definition)),
    ...each(COUNTERS, (definition) => counter(registry, definition)),
    ...each(CATALOG_HISTOGRAMS, (definition) => histogram(registry, definition)),
    registrations: split(registry, SPLIT_COUNTERS.registrations),
    renewals: split(registry, SPLIT_COUNTERS.renewals),
    watcherResyncs: split(registry, SPLIT_COUNTERS.watcherResyncs),
    warmStartWrites: split(registry, SPLIT_COUNTERS.warmStartWrites),
    peerMessagesSent: split(registry, SPLIT_COUNTERS.peerMessagesSent),
    peerMessagesReceived: split(registry, SPLIT_COUNTERS.peerMessagesReceived),
    peerRefusals: split(registry, SPLIT_COUNTERS.peerRefusals),
    peerRecordsRefused: split(registry, SPLIT_COUNTERS.peerRecordsRefused),
    peerSyncs: split(registry, SPLIT_COUNTERS.peerSyncs),
    dnsQueries: split(registry, SPLIT_COUNTERS.dnsQueries),
    catalogRefusals: split(registry, SPLIT_COUNTERS.catalogRefusals),
    catalogViews: split(registry, SPLIT_COUNTERS.catalogViews),
    checks: split(registry, SPLIT_COUNTERS.checks),
    checkerFaults: split(registry, SPLIT_COUNTERS.checkerFaults),
    sentinelCalls: split(registry, SPLIT_COUNTERS.sentinelCalls),
    http: httpObserver(registry),
  }
  const loopDelay = ofProcess ? openLoopDelay() : undefined
  if (loopDelay !== undefined) {
    handles.eventLoopDelay.collect(() => loopDelay.takeP99Seconds())
    prometheus.collectDefaultMetrics({ register: registry })
  }
  let prepare: (() => Promise<void>) | undefined
  return {
    ...handles,
    /** Awaits `next` at each scrape, before any gauge is read. */
    beforeScrape(next: () => Promise<void>): void {
      prepare = next
    },
    /** The `Content-Type` of `text`. */
    contentType: registry.contentType as string,
    /** Renders every metric in the text format of Prometheus. Rejects when a `collect` throws. */
    text: async (): Promise<string> => {
      await prepare?.()
      return await registry.metrics()
    },
    /** Stops measuring the event loop and forgets every metric. */
    close(): void {
      loopDelay?.close()
      registry.clear()
    },
  }
}

function gauge(registry: prometheus.Registry, { name, help }: MetricDefinition): Gauge {
  let read: (() => number) | undefined
  const kept = new prometheus.Gauge({
    name,
    help,
    registers: [registry],
    collect() {
      if (read !== undefined) this.set(read())
    },
  })
  return {
    set: (value) => {
      kept.set(value)
    },
    collect: (next) => {
      read = next
    },
  }
}

function labelledGauge(
  registry: prometheus.Registry,
  { name, help, label }: LabelledDefinition,
): LabelledGauge {
  let read: Parameters<LabelledGauge['collect']>[0] = () => []
  const kept = new prometheus.Gauge({
    name,
    help,
    labelNames: [label],
    collect() {
      this.reset()
      for (const [of, value] of read()) this.set({ [label]: of }, value)
    },
    registers: [],
  })
  registry.registerMetric(kept)
  return {
    collect: (next) => {
      read = next
    },
  }
}

function counter(registry: prometheus.Registry, { name, help }: MetricDefinition): Counter {
  const kept = new prometheus.Counter({ name, help, registers: [registry] })
  return {
    inc: (n) => {
      kept.inc(n ?? 1)
    },
  }
}

function histogram(
  registry: prometheus.Registry,
  { name, help, buckets }: HistogramDefinition,
): Histogram {
  const registers = [registry]
  const kept = new prometheus.Histogram({ name, help, buckets: [...buckets], registers })
  return {
    observe: (value) => {
      kept.observe(value)
    },
  }
}

/** Counts in plain numbers, since labels are slow. A scrape shows 0 before the first event. */
function split<V extends string>(
  registry: prometheus.Registry,
  { name, help, label, values }: SplitDefinition<V>,
): Readonly<Record<V, Counter>> {
  const counts = values.map((value) => ({ value, count: 0 }))
  const kept = new prometheus.Counter({
    name,
    help,
    labelNames: [label],
    registers: [],
    collect() {
      this.reset()
      for (const { value, count } of counts) this.inc({ [label]: value }, count)
    },
  })
  registry.registerMetric(kept)
  const children = counts.map((child): [V, Counter] => [
    child.value,
    {
      inc: (n) => {
        child.count += n ?? 1
      },
    },
  ])
  return Object.fromEntries(children) as Record<V, Counter>
}

function each<K extends string, D, H>(
  definitions: Readonly<Record<K, D>>,
  make: (definition: D) => H,
): Readonly<Record<K, H>> {
  const made = Object.entries<D>(definitions).map(([key, definition]) => [key, make(definition)])
  return Object.fromEntries(made) as Record<K, H>
}
