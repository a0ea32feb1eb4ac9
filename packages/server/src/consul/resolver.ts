/**
 * Finds the registrations that a caller means. An id is resolved among the registrations that the
 * caller may write, so two teams on one machine can use the same id. The caller is refused only if
 * none of those registrations has the id.
 *
 * @module
 */

import { invalidArgument, RegistryError, signerOf } from '@rollcall/protocol'
import { registrantOf } from '../instances/index.ts'
import {
  isOfAgent,
  isService,
  meantByOther,
  ownedBy,
  UNIQUE_IDS,
  type LocalId,
  type Finder,
  type Meant,
} from './ids.ts'
import type { SharedState } from './parts.ts'
import { inBoth, type IndexedRegistration, type RegistrationIndex } from './registration-index.ts'
import type { Agent } from './registration.ts'
import { ServiceRights, type CallerOperations, type GuardedOperation } from './service-rights.ts'

/** An id on a node that the caller names. Without an id: all registrations of the node. */
export interface OnNode extends Partial<Pick<LocalId, 'by' | 'id'>> {
  readonly node: string
}

export type AskedRegistrations = LocalId | OnNode

export class Resolver {
  readonly rights: ServiceRights
  readonly writable: Finder
  readonly #index: RegistrationIndex
  readonly #siblings: SharedState['siblings']
  readonly #operations: CallerOperations

  constructor({ index, siblings }: SharedState, operations: CallerOperations) {
    this.rights = new ServiceRights(operations)
    this.#index = index
    this.#siblings = siblings
    this.#operations = operations
    this.writable = { index, among: ({ key }) => this.rights.may('write', key) }
  }

  /** Returns the registration that a read means. Throws if the id is ambiguous. */
  find(asked: LocalId): IndexedRegistration | undefined {
    this.rights.demandSome('instances.list', asked.id)
    const own = this.#meant(this.writable, asked)
    const meant = own === 'unknown' ? this.#meant(this.#readable, asked) : own
    if (meant === 'ambiguous') throw ambiguous()
    return typeof meant === 'string' ? undefined : meant
  }

  /** The readable registrations of an agent. Those that the caller may write come last. */
  ofAgent({ name }: Agent): IndexedRegistration[] {
    this.rights.demandSome('instances.list', '')
    const all = this.#onNode({ node: name }).filter(isOfAgent).filter(this.#readable.among)
    const { among } = this.writable
    return [...all.filter((one) => !among(one)), ...all.filter(among)]
  }

  /**
   * Returns a service on a node that the caller may write: the service with this id, or any service
   * if `id` is omitted.
   */
  firstOn(node: string, id?: string): IndexedRegistration | undefined {
    const all =
      id === undefined ? this.#index.find('node', node) : this.#onNode({ node, by: 'id', id })
    for (const one of all) if (isService(one) && this.writable.among(one)) return one
    return undefined
  }

  /**
   * Returns the registration that describes a node to the caller: the node's own registration, or
   * else its oldest service.
   */
  describing(node: string): IndexedRegistration | undefined {
    const rankOf = (one: IndexedRegistration): number =>
      isService(one) ? one.instance.record.content.registeredAtMs : 0
    const all = this.#onNode({ node }).filter(this.#readable.among)
    return all.sort((left, right) => rankOf(left) - rankOf(right))[0]
  }

  /**
   * Returns the registration that has this check on a node. It prefers a registration that the
   * caller may write.
   */
  withCheck(node: string, id: string): IndexedRegistration | undefined {
    const all = this.#onNode({ node, by: 'check', id })
    return all.find(this.writable.among) ?? all.find(this.#readable.among)
  }

  /** Returns the targets of a write. Throws if the id is ambiguous, or the caller may write none of them. */
  toWrite(operation: GuardedOperation, target: AskedRegistrations): IndexedRegistration[] {
    if ('node' in target) return this.#toWriteOnNode(operation, target)
    const meant = this.meantToWrite(operation, target)
    if (meant === 'ambiguous') throw ambiguous()
    if (typeof meant === 'string') return []
    const isAlive = meant.instance.record.content.status !== 'down'
    if (target.by === 'id' && meant.registration.isContested === true && isAlive) throw ambiguous()
    return [meant]
  }

  /** Whether the caller is a replica, and the targets of its write are its live siblings. */
  areSiblings(found: readonly IndexedRegistration[], target: AskedRegistrations): boolean {
    if ('node' in target) return false
    const { principal } = this.#operations.caller
    return found.some((one) => this.#siblings.protects(one, target.agent, principal))
  }

  /**
   * Resolves an id for a write. Throws `not_ready` if this node may not have received the instance
   * yet.
   */
  meantToWrite(operation: GuardedOperation, asked: LocalId): Meant {
    this.rights.demandSome(operation, asked.id)
    const meant = this.#meant(this.writable, asked)
    if (meant !== 'unknown') return meant
    const ofOthers = this.#meant({ index: this.#index, among: () => true }, asked)
    if (typeof ofOthers !== 'string') this.rights.demand(operation, ofOthers.key)
    return meant
  }

  get #readable(): Finder {
    return { index: this.#index, among: ({ key }) => this.rights.may('read', key) }
  }

  #toWriteOnNode(operation: GuardedOperation, target: OnNode): IndexedRegistration[] {
    this.rights.demandSome(operation, target.id ?? target.node)
    const all = this.#onNode(target)
    if (all.length === 0) this.#checkComplete()
    const own = all.filter(this.writable.among)
    if (own.length === 0 && all[0]) this.rights.demand(operation, all[0].key)
    return own
  }

  #onNode({ node, by, id = '' }: OnNode): IndexedRegistration[] {
    const all = this.#index.find('node', node)
    return by === undefined ? [...all] : inBoth(all, this.#index.find(by, id))
  }

  /** If several registrations of the agent have the id, those of the caller's own principal come first. */
  #meant(finder: Finder, asked: LocalId): Meant {
    const owned = ownedBy(finder, asked)
    const isOwn = ({ instance }: IndexedRegistration): boolean =>
      signerOf(registrantOf(instance.record.content).principal ?? '').principal ===
      this.#operations.caller.principal
    const [first, second] = owned.length > 1 && owned.some(isOwn) ? owned.filter(isOwn) : owned
    if (first) return second ? 'ambiguous' : first
    this.#checkComplete()
    return meantByOther(finder, asked)
  }

  #checkComplete(): void {
    if (this.#operations.instances.gapToPeers === undefined) return
    const message =
      'This node may lack instances that other nodes have; retry, or ask another node.'
    throw new RegistryError('not_ready', message)
  }
}

function ambiguous(): RegistryError {
  return invalidArgument(
    `Several instances have or had this id, and the address of the caller does not select one. ${UNIQUE_IDS} An operator can name the Node in /v1/catalog/deregister, or use "rollcall drain" and "rollcall cancel".`,
  )
}
