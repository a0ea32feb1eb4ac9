/**
 * What the instance plane needs from the node that runs it.
 *
 * @module
 */

import type { Clock, Logger, Random } from '@rollcall/runtime'
import type { Metrics } from '../telemetry/index.ts'
import type { Aliases } from './names/name-index.ts'
import type { InstanceKey } from './record/instance-key.ts'

/** The definitions of persistent instances, which a cancel has to remove. The catalog stores them. */
export interface DefinitionStore {
  get(key: InstanceKey): object | undefined
  /** With `ifRevision`, it has no effect on a definition that has changed since. */
  remove(key: InstanceKey, ifRevision?: number): Promise<void>
}

export interface PlaneLimits {
  /** Live instances on this node. */
  readonly instancesMax: number
  /** When it is reached, the node drops the oldest tombstone early. */
  readonly tombstonesMax: number
  readonly changeRingSize: number
  readonly defaultTtlMs: number
}

export interface PlaneOptions {
  /** The node's id. */
  readonly node: string
  readonly env: string
  readonly zone: string
  /** Which sites a caller gets, if its protocol cannot prefer one. */
  readonly sites: 'all' | 'own-first' | 'own'
  readonly clock: Clock
  readonly random: Random
  readonly log: Logger
  readonly metrics: Metrics
  readonly limits: PlaneLimits
  /** The memory limit of the node. Without it, only `limits` bound tombstones and changes. */
  readonly memoryLimitBytes?: number | undefined
  readonly aliases: Aliases
  /** Undefined for a plane without a catalog. */
  readonly definitions?: DefinitionStore | undefined
}
