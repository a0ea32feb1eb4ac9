/**
 * Measures how late the event loop runs its timers.
 *
 * @module
 */

import { monitorEventLoopDelay } from 'node:perf_hooks'

const SAMPLE_EVERY_MS = 10
const NS_PER_SECOND = 1e9

export interface LoopDelay {
  /** Returns the 99th percentile since the last call. */
  takeP99Seconds(): number
  /** Stops measuring. Idempotent. */
  close(): void
}

/** Starts measuring. Does not keep the process running. */
export function openLoopDelay(): LoopDelay {
  const histogram = monitorEventLoopDelay({ resolution: SAMPLE_EVERY_MS })
  histogram.enable()
  return {
    takeP99Seconds() {
      // Node.js measures the time between two samples, which includes the sampling interval.
      const lateNs = histogram.percentile(99) - SAMPLE_EVERY_MS * 1e6
      histogram.reset()
      return Math.max(0, lateNs) / NS_PER_SECOND
    },
    close() {
      histogram.disable()
    },
  }
}
