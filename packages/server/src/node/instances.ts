/**
 * Creates the instance plane of a node and its warm-start files, with their limits and metrics.
 *
 * @module
 */

import { channel } from 'node:diagnostics_channel'
import { holderOf } from '@rollcall/runtime'
import type { NodeParts } from './parts.ts'
import { ALIASES } from '../bridges/aliases.ts'
import { foreignIpOf } from '../bridges/locations/foreign-ip.ts'
import type { Catalog } from '../catalog/index.ts'
import { InstancePlane, WarmStart } from '../instances/index.ts'
import { gaugeInstances } from './gauges.ts'
import { nacosExpiryOf } from './nacos-expiry.ts'

/**
 * The time limit for the final write of the instance table, which is needed if the journal has
 * failed.
 */
const WRITE_WITHIN_MS = 5_500

export function createPlane(parts: NodeParts & { readonly catalog: Catalog }): InstancePlane {
  const { config, catalog, metrics, workingMemory } = parts
  const instances = new InstancePlane({
    ...parts,
    node: config.id,
    env: config.env,
    zone: config.zone,
    sites: config.sites,
    statusExpiry: nacosExpiryOf(config),
    limits: config.limits,
    memoryLimitBytes: workingMemory.limitBytes,
    aliases: ALIASES,
    foreignIpOf,
    definitions: catalog.definitions,
  })
  const { feed, histories, remoteTombstones, tombstones } = instances.core
  workingMemory.add('changeFeeds', feed)
  workingMemory.add('histories', histories)
  workingMemory.add(
    'backlogs',
    holderOf(() => instances.timeline.heldBytes),
  )
  workingMemory.add('tombstones', remoteTombstones)
  workingMemory.add('tombstones', tombstones)
  gaugeInstances(metrics, instances)
  return instances
}

/** Creates the warm start, and reads its files. */
export async function openWarmStart(
  parts: NodeParts & { readonly instances: InstancePlane },
  signal: AbortSignal,
): Promise<WarmStart> {
  const { config, instances, metrics } = parts
  const { timelineKeepMs, timelineMaxBytes } = config.limits
  const warmStart = new WarmStart({
    ...parts,
    plane: instances,
    timelineLimits: { keepMs: timelineKeepMs, maxBytes: timelineMaxBytes },
    stopWithinMs: WRITE_WITHIN_MS,
    onWrite: (outcome, bytes) => {
      metrics.warmStartWrites[outcome].inc()
      if (outcome === 'written') metrics.warmStartBytes.set(bytes)
    },
  })
  // The command then reserves this much of the heap: see `cli/bin/v8-options.js`.
  channel('rollcall.loading').publish(await warmStart.expectedHeapBytes())
  await warmStart.read(signal)
  return warmStart
}
