/**
 * Instances whose ids are local to the machine of their client, as in Consul's agent API. They are
 * persistent instances. `docs/adr/0036-consul-ids-and-agents.md` has the reasons.
 *
 *      request ─▶ registrar ─▶ the operations of the caller, which guard and audit each step
 *                     └─▶ resolver ─▶ ids ─▶ registration-index ◀── the instance plane
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import { WriteQueue } from '../../catalog/index.ts'
import type { InstanceKey, InstancePlane, ServiceKey } from '../../instances/index.ts'
import type { PersistentInstances } from '../checks/persistent-instances.ts'
import { hasEarlierRelease } from '../releases.ts'
import { RegistrationIndex } from './registration-index.ts'

/** The operations that a refusal can name. */
export type GuardedOperation =
  | 'instances.list'
  | 'instances.set'
  | 'instances.cancelAnywhere'
  | 'persistent.register'
  | 'persistent.report'

/** A caller, with its rights and its operations. */
export interface Writer {
  readonly principal: string
  readonly instances: Pick<
    InstancePlane,
    'place' | 'gapToPeers' | 'set' | 'cancel' | 'cancelAnywhere' | 'shipped'
  >
  readonly persistent: Pick<
    PersistentInstances,
    'register' | 'validate' | 'report' | 'bodyOf' | 'replaceForeign'
  >
  /** Ends the sessions with a tie, as far as the caller may. */
  endSessions(tie: string): Promise<void>
  /** Without a service: for all of the default env. */
  may(level: 'read' | 'write', key?: ServiceKey): boolean
  /** Refuses unless the caller may write the instance. The error names no service that it may not read. */
  demand(step: GuardedOperation, key: ServiceKey & Partial<InstanceKey>): void
  /** Refuses a caller without the right for any service, which would otherwise learn that an id is unknown. */
  demandSome(step: GuardedOperation, id: string): void
}

/** The state that all callers share. */
export class LocalIds {
  readonly index: RegistrationIndex
  readonly clock: Pick<Clock, 'wallMs' | 'after'>
  readonly #instances: InstancePlane
  readonly #queue = new WriteQueue()

  constructor({ instances, clock }: { instances: InstancePlane; clock: LocalIds['clock'] }) {
    this.index = new RegistrationIndex(instances)
    this.clock = clock
    this.#instances = instances
  }

  /** Earlier releases refuse to renew an instance of `infra.consul-node`. */
  get canStoreNodes(): boolean {
    return !hasEarlierRelease(this.#instances)
  }

  /** Runs the changes of one id in the order of their arrival. */
  inTurn<T>(id: string, change: () => Promise<T>): Promise<T> {
    return this.#queue.run({ exclusive: [id] }, change)
  }
}
