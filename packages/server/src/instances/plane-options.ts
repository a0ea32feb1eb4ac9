/**
 * What the instance plane needs from the node that runs it.
 *
 * @module
 */

import type { Protocol } from '@rollcall/protocol'
import type { Clock, Logger, Random } from '@rollcall/runtime'
import type { Metrics } from '../telemetry/index.ts'
import type { ForeignIpOf } from './duplicates/endpoints.ts'
import type { Aliases } from './names/name-index.ts'
import type { InstanceKey } from './record/instance-key.ts'
import type { Entry } from './table/entry.ts'

/**
 * The definitions of persistent instances, stored in the catalog. Cancelling a persistent instance
 * must also remove its definition.
 */
export interface DefinitionStore {
  get(key: InstanceKey): object | undefined
  /**
   * Removes a definition. With `ifRevision`, a definition that has changed since that revision is
   * kept.
   */
  remove(key: InstanceKey, ifRevision?: number): Promise<void>
}

export interface PlaneLimits {
  /** The maximum number of live instances on this node. */
  readonly instancesMax: number
  /** The maximum number of tombstones. At this limit, the node drops the oldest tombstone early. */
  readonly tombstonesMax: number
  readonly changeRingSize: number
  readonly defaultTtlMs: number
}

/** How long the original registry of a protocol keeps a status after its instance has ended. */
export interface StatusExpiry {
  readonly protocol: Protocol
  readonly afterMs: number
  /** If false, the status stays, and the node only warns when a registration inherits it. */
  readonly isApplied: boolean
  /** The option of the node that sets `isApplied`, for the warning. */
  readonly option: string
}

export interface PlaneOptions {
  /** The node's id. */
  readonly node: string
  readonly env: string
  readonly zone: string
  /**
   * The sites whose instances a caller gets, if the caller's protocol cannot express a preference
   * for a site.
   */
  readonly sites: 'all' | 'own-first' | 'own'
  readonly statusExpiry?: StatusExpiry | undefined
  readonly clock: Clock
  readonly random: Random
  readonly log: Logger
  readonly metrics: Metrics
  readonly limits: PlaneLimits
  /** The memory limit of the node. Without it, only `limits` bound tombstones and changes. */
  readonly memoryLimitBytes?: number | undefined
  readonly aliases: Aliases
  readonly foreignIpOf?: ForeignIpOf
  /** Undefined for a plane without a catalog. */
  readonly definitions?: DefinitionStore | undefined
}

/** The operations that the state of the plane triggers. They depend on that state, so it cannot import them. */
export interface PlaneReactions {
  readonly onStall: (delayMs: number) => void
  readonly evictOrHide: (entry: Entry) => void
}
