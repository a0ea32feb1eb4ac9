/**
 * The warm-start files of a node, with their limits and metrics.
 *
 * @module
 */

import type { Clock, Logger, Random } from '@rollcall/runtime'
import type { Config } from '../config/index.ts'
import { WarmStart, type InstancePlane } from '../instances/index.ts'
import type { Metrics } from '../telemetry/index.ts'

export interface WarmStartParts {
  readonly config: Config
  /** The data folder. */
  readonly folder: string
  readonly instances: InstancePlane
  readonly metrics: Metrics
  readonly clock: Clock
  readonly random: Random
  readonly log: Logger
}

/** Limit of the last write of the table, if the journal has failed. */
const WRITE_WITHIN_MS = 5_500

export function createWarmStart(parts: WarmStartParts): WarmStart {
  const { config, folder, instances, metrics, clock, random, log } = parts
  const { timelineKeepMs, timelineMaxBytes } = config.limits
  return new WarmStart({
    folder,
    plane: instances,
    timelineLimits: { keepMs: timelineKeepMs, maxBytes: timelineMaxBytes },
    clock,
    random,
    log,
    stopWithinMs: WRITE_WITHIN_MS,
    onWrite: (outcome, bytes) => {
      metrics.warmStartWrites[outcome].inc()
      if (outcome === 'written') metrics.warmStartBytes.set(bytes)
    },
  })
}
