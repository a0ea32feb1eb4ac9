import type { Clock, ClockAndLog } from '@rollcall/runtime'
import type { Catalog, WriteQueue } from '../catalog/index.ts'
import type { InstancePlane } from '../instances/index.ts'
import type { CallingNodes, PersistentInstances, Sightings } from '../bridges/index.ts'
import type { IgnoredDeregistrations, IgnoredParts } from './ignored-deregistrations.ts'
import type { RegistrationIndex } from './registration-index.ts'
import type { Siblings } from './siblings.ts'

export interface ConsulModelOptions extends ClockAndLog, Pick<IgnoredParts, 'isSilent'> {
  readonly instances: InstancePlane
  readonly catalog: Pick<Catalog, 'sessions' | 'definitions' | 'readNow'>
  readonly persistent: PersistentInstances
  readonly sightings: Sightings
  readonly nodes: Pick<CallingNodes, 'live'>
  /** Whether this node would receive the heartbeats of Rollcall's agents. */
  readonly isHearing: () => boolean
}

/**
 * The state that all requests share. It contains no plane, so a request can write only with the
 * rights of its caller.
 */
export interface SharedState {
  readonly index: RegistrationIndex
  readonly siblings: Siblings
  readonly ignored: IgnoredDeregistrations
  /** Runs the changes of one id in the order of their arrival. */
  readonly queue: WriteQueue
  /**
   * False while any node runs an earlier release that refuses to renew instances of
   * `infra.consul-node`.
   */
  readonly canStoreNodes: () => boolean
  readonly clock: Clock
}

export type ConsulParts = ConsulModelOptions & SharedState

/** A write that a background scan has found to be due. If it fails, the next scan repeats it. */
export type DueWrite = () => Promise<void>
