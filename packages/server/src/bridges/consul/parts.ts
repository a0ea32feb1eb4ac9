import type { Clock, ClockAndLog } from '@rollcall/runtime'
import type { Catalog, WriteQueue } from '../../catalog/index.ts'
import type { InstancePlane } from '../../instances/index.ts'
import type { CallingNodes } from '../calls/calling-nodes.ts'
import type { PersistentInstances } from '../checks/persistent-instances.ts'
import type { Sightings } from '../machines/sightings.ts'
import type { RegistrationIndex } from './registration-index.ts'

export interface ConsulBridgeOptions extends ClockAndLog {
  readonly instances: InstancePlane
  readonly catalog: Pick<Catalog, 'sessions' | 'definitions' | 'readNow'>
  readonly persistent: PersistentInstances
  readonly sightings: Sightings
  readonly nodes: Pick<CallingNodes, 'live'>
  /** Whether this node would receive the heartbeats of Rollcall's agents. */
  readonly isHearing: () => boolean
}

/** The state that all requests share. It has no plane, so a request writes only as its caller. */
export interface SharedState {
  readonly index: RegistrationIndex
  /** Runs the changes of one id in the order of their arrival. */
  readonly queue: WriteQueue
  /** False while an earlier release runs, which refuses to renew an instance of `infra.consul-node`. */
  readonly canStoreNodes: () => boolean
  readonly clock: Clock
}

export type ConsulParts = ConsulBridgeOptions & SharedState

/** A write of the background work. The next look repeats it if it fails. */
export type DueWrite = () => Promise<void>
