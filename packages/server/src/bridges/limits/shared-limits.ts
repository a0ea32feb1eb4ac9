/**
 * The limits that a node applies to all its callers together, and the share of them that a
 * principal with limits may use.
 *
 * @module
 */

import type { Area, ShareName } from '@rollcall/protocol'
import {
  GROUP_LIMITS,
  SEARCH_LIMITS,
  SENTINEL_RULE_LIMITS,
  SESSION_LIMITS,
} from '../../catalog/index.ts'

/** The limits that differ between nodes. */
export interface NodeLimits {
  readonly instancesMax: number
  readonly persistentMax: number
  readonly watchersMax: number
  /** The memory limit, which is less than the heap in a small container. */
  readonly memoryBytes: number
}

export type SharedLimit =
  /** The node refuses every caller beyond `max`. */
  | { readonly max: number }
  /** The node has no count for all callers, so the share does not depend on the others. */
  | { readonly each: number }

/**
 * The area of each amount that is counted by name. Such an amount counts for every principal that
 * may write the name in this area. All other amounts count for the caller.
 */
export const STOCK_AREAS = {
  instances: 'services',
  keyBytes: 'keys',
  persistentInstances: 'services',
  groups: 'coordination',
  shards: 'coordination',
  coordinationBytes: 'coordination',
  resourceBytes: 'namespaces',
  sentinelApps: 'sentinel',
  sentinelBytes: 'sentinel',
} as const satisfies Record<string, Area>

const LEASES_EACH = 200_000
const MEMORY_RATIO = 0.25

export function sharedLimitsOf(node: NodeLimits): Readonly<Record<ShareName, SharedLimit>> {
  const ofMemory = { each: Math.floor(node.memoryBytes * MEMORY_RATIO) }
  return {
    instances: { max: node.instancesMax },
    watchers: { max: node.watchersMax },
    persistentInstances: { max: node.persistentMax },
    sessions: { max: SESSION_LIMITS.sessions },
    leases: { each: LEASES_EACH },
    groups: { max: GROUP_LIMITS.groups },
    shards: { max: GROUP_LIMITS.totalShards },
    coordinationBytes: ofMemory,
    resourceBytes: ofMemory,
    sentinelApps: { max: SENTINEL_RULE_LIMITS.apps },
    sentinelBytes: { max: SENTINEL_RULE_LIMITS.totalBytes },
    searches: { each: shareOf(SEARCH_LIMITS.waiting, 0) },
  }
}

/**
 * Returns the share of a principal: four fifths of the room that all other callers leave. With a fixed
 * share, a principal could take the whole rest of a node that is nearly full.
 */
export function shareOf(max: number, usedByOthers: number): number {
  return Math.max(0, Math.floor(((max - Math.max(0, usedByOthers)) * 4) / 5))
}
