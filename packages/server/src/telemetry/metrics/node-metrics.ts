/**
 * The metrics of one node: their handles, and the page that prom-client renders. Each node has its
 * own registry, so that several nodes can run in one process.
 *
 * @module
 */

import * as prometheus from 'prom-client'
import { monitorEventLoopDelay, type Histogram } from 'node:perf_hooks'
import { createHandles } from './all-metrics.ts'

const SAMPLE_EVERY_MS = 10
const NS_PER_SECOND = 1e9

export interface MetricsOptions {
  /**
   * Adds the metrics of the process: memory, CPU, garbage collection, event loop. Default: true.
   * Set it to false when many nodes share a process, since the observers never end.
   */
  readonly ofProcess?: boolean
}

/** The handles of every metric, and the page for Prometheus. */
export type NodeMetrics = ReturnType<typeof createMetrics>

export function createMetrics({ ofProcess = true }: MetricsOptions = {}) {
  const registry = new prometheus.Registry()
  const handles = createHandles(({ name, help, type }, read) => {
    const get = () => ({ name, help, type, values: read() })
    registry.registerMetric({ name, get } as unknown as prometheus.Metric)
  })
  const loopDelay = ofProcess ? monitorEventLoopDelay({ resolution: SAMPLE_EVERY_MS }) : undefined
  if (loopDelay !== undefined) {
    // The monitor does not keep the process running.
    loopDelay.enable()
    handles.eventLoopDelay.collect(() => takeP99Seconds(loopDelay))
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
      loopDelay?.disable()
      registry.clear()
    },
  }
}

/** Returns the 99th percentile of how late the event loop has run its timers since the last call. */
function takeP99Seconds(delays: Histogram): number {
  // Node.js measures the time between two samples, which includes the sampling interval.
  const lateNs = delays.percentile(99) - SAMPLE_EVERY_MS * 1e6
  delays.reset()
  return Math.max(0, lateNs) / NS_PER_SECOND
}
