/**
 * The events of `GET /overview`, which follows a whole node in one stream, and the search for instances.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { Optional } from '../schemas.ts'
import { Instance } from '../services/instance.ts'
import type { OverdueList, Protected } from '../services/service.ts'
import type { TrafficState } from '../services/traffic.ts'
import type { CatalogState } from './cluster.ts'

/**
 * The state of an instance in the overview. `older`: up, but not on the version that was rolled out
 * last. `gone`: removed within the last 15 minutes, or within two hours if the service has
 * `lostAt`.
 */
export type RollState = TrafficState | 'older' | 'gone'

/** The instances of a service with the same zone and state. */
export interface RollGroup {
  readonly zone: string
  readonly state: RollState
  readonly count: number
  /** The ids of up to 100 of the instances. */
  readonly ids: readonly string[]
  /** Up to 1,000 of their machines. Only in the states `down`, `held` and `unreachable`. */
  readonly hostnames?: readonly string[]
  /** Up to 3 distinct values of `statusReason`. Present in the same states as `hostnames`. */
  readonly reasons?: readonly string[]
}

export interface GoneInstance {
  readonly zone: string
  readonly id: string
  /** Epoch milliseconds. */
  readonly at: number
  readonly reason: 'cancelled' | 'evicted' | 'hidden'
}

/** An instance that is up, although one of its checks warns. */
export interface WarnedInstance {
  readonly zone: string
  readonly id: string
  /** The beginning of the first warning check's note, or the check's id if it has no note. */
  readonly note: string
}

/** A summary of a service. A summary without groups means that the service no longer exists. */
export interface ServiceRoll {
  readonly env: string
  readonly service: string
  readonly revision: number
  /** Epoch milliseconds. */
  readonly changedAt: number
  readonly protected: Protected
  /** Up to 3 versions, the most recently rolled out first. */
  readonly versions: readonly string[]
  readonly groups: readonly RollGroup[]
  /** The last 100 instances that were removed, newest first. */
  readonly gone: readonly GoneInstance[]
  /** Up to 100 instances with a warning; absent if there are none. */
  readonly warnings?: readonly WarnedInstance[]
  /**
   * The number of overdue instances, and up to 100 of them; absent if there are none. They are also
   * counted in the groups of their status.
   */
  readonly overdue?: Pick<OverdueList, 'count' | 'instances'>
  /** Epoch milliseconds. Only if no instance is left, and the last one ended without a cancel. */
  readonly lostAt?: number
}

/** The event `services`. It first lists all services, and then the services that change. */
export interface RollEvent {
  readonly services: readonly ServiceRoll[]
  /** Whether services of the first list are still to come. */
  readonly more: boolean
}

/** Event `status`: sent first, and when a value changes. */
export interface NodeStatus {
  readonly node: string
  readonly env: string
  readonly zone: string
  readonly members: number
  readonly alive: number
  readonly isolated: boolean
  readonly unreachableZones: readonly string[]
  readonly catalog: CatalogState
  readonly keys: number
  readonly leases: number
  /** Absent from nodes before 0.4.0. */
  readonly sessions?: number
}

/**
 * A part of the catalog. `leases` includes sessions, `elections` includes locks, and `namespaces`
 * includes resources and templates.
 */
export type CatalogPart = 'keys' | 'leases' | 'elections' | 'groups' | 'namespaces'

export interface KeyChange {
  readonly key: string
  readonly revision: number
  /** When this node saw the change, in epoch milliseconds. */
  readonly at: number
  /** The first 200 bytes of the value as UTF-8; null if the key was deleted. */
  readonly preview: string | null
}

/** Event `catalog`: which parts have changed, so that a client reads them again. */
export interface CatalogEvent {
  readonly parts: readonly CatalogPart[]
  /** Up to 100 key changes, oldest first. */
  readonly keys: readonly KeyChange[]
  /** The number of key changes that did not fit into `keys`. */
  readonly omitted: number
}

export const FoundInstances = Type.Object({
  instances: Type.Array(Instance),
  more: Optional.Boolean('With `hostname`: whether the machine has more instances.'),
})
export type FoundInstances = Static<typeof FoundInstances>
