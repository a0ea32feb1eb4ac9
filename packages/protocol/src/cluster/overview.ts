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

/** `older`: up, but without the version that was rolled out last. `gone`: within the last 15 minutes, or two hours with `lostAt`. */
export type RollState = TrafficState | 'older' | 'gone'

/** The instances of a service with the same zone and state. */
export interface RollGroup {
  readonly zone: string
  readonly state: RollState
  readonly count: number
  /** Up to 100 of them. */
  readonly ids: readonly string[]
  /** Up to 1,000 of their machines. Only in the states `down`, `held` and `unreachable`. */
  readonly hostnames?: readonly string[]
  /** Up to 3 different values of their `statusReason`. Only in the same states. */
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
  /** The start of the note of the first such check, or else its id. */
  readonly note: string
}

/** A service in brief. One without groups has ceased to exist. */
export interface ServiceRoll {
  readonly env: string
  readonly service: string
  readonly revision: number
  /** Epoch milliseconds. */
  readonly changedAt: number
  readonly protected: Protected
  /** Up to 3, the one that was rolled out last first. */
  readonly versions: readonly string[]
  readonly groups: readonly RollGroup[]
  /** The latest 100, newest first. */
  readonly gone: readonly GoneInstance[]
  /** Up to 100; absent without any. */
  readonly warnings?: readonly WarnedInstance[]
  /** With up to 100 instances; absent without any. They also count in the groups of their status. */
  readonly overdue?: Pick<OverdueList, 'count' | 'instances'>
  /** Epoch milliseconds. Only if no instance is left, and the last one ended without a cancel. */
  readonly lostAt?: number
}

/** Event `services`: first all services, then those that change. */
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

/** `leases` includes sessions, `elections` locks, and `namespaces` their resources and templates. */
export type CatalogPart = 'keys' | 'leases' | 'elections' | 'groups' | 'namespaces'

export interface KeyChange {
  readonly key: string
  readonly revision: number
  /** Epoch milliseconds at which this node saw it. */
  readonly at: number
  /** The first 200 bytes of the value as UTF-8; null if the key was deleted. */
  readonly preview: string | null
}

/** Event `catalog`: which parts have changed, so that a client reads them again. */
export interface CatalogEvent {
  readonly parts: readonly CatalogPart[]
  /** Up to 100, oldest first. */
  readonly keys: readonly KeyChange[]
  /** Changes of keys that did not fit. */
  readonly omitted: number
}

export const FoundInstances = Type.Object({
  instances: Type.Array(Instance),
  more: Optional.Boolean('With `hostname`: whether it has further instances.'),
})
export type FoundInstances = Static<typeof FoundInstances>
