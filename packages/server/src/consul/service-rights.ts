/**
 * Checks what a caller may do with services. The operations check each call anyway. These checks
 * run earlier, to select among registrations and to refuse a request before it has any effect.
 *
 * @module
 */

import type { InstanceKey, ServiceKey } from '../instances/index.ts'
import { toWrite, type Instances, type Operations } from '../operations/index.ts'
import type { Need } from '../security/index.ts'

/**
 * The operations that this folder uses. When they belong to a request, they check rights and
 * limits, and write audit lines.
 */
export interface CallerOperations extends Pick<Operations, 'caller' | 'demand' | 'persistent'> {
  readonly instances: Pick<Instances, 'place' | 'gapToPeers' | 'set' | 'cancelAnywhere' | 'shipped'>
}

/** The operations that the audit line of a refusal can name. */
export type GuardedOperation =
  | `instances.${'list' | 'set' | 'cancelAnywhere'}`
  | `persistent.${'register' | 'report'}`

export class ServiceRights {
  readonly #operations: CallerOperations
  readonly #ofAll: Need & Pick<ServiceKey, 'env'>

  constructor(operations: CallerOperations) {
    const { env } = operations.instances.place
    this.#operations = operations
    this.#ofAll = { area: 'services', may: 'write', name: '', env, below: 'all' }
  }

  /**
   * Whether the caller has this right for a service, or for all services of the default env if
   * `key` is omitted.
   */
  may(level: Need['may'], key?: ServiceKey): boolean {
    const { rights } = this.#operations.caller
    return rights.isAll || rights.allows({ ...(key ? toWrite(key) : this.#ofAll), may: level })
  }

  /**
   * Throws unless the caller may write the instance. The error does not name a service that the
   * caller may not read.
   */
  demand(operation: GuardedOperation, key: ServiceKey & Partial<InstanceKey>): void {
    // A key without a zone comes from the request, so the caller knows the name already.
    const isHidden = key.zone !== undefined && !this.may('read', key)
    const subject = { name: key.service, env: key.env, id: key.id }
    this.#operations.demand(operation, [isHidden ? this.#ofAll : toWrite(key)], subject)
  }

  /**
   * Throws if the caller has the right for no service at all. Such a caller would otherwise learn
   * that an id is unknown.
   */
  demandSome(operation: GuardedOperation, id: string): void {
    const may = operation === 'instances.list' ? 'read' : 'write'
    const { env } = this.#ofAll
    this.#operations.demand(operation, [{ ...this.#ofAll, may, below: 'some' }], { env, id })
  }
}
