/**
 * Tracks the instances that have rows in a list, each with the record that its rows were made from.
 * Records are immutable, so the same rows can be rebuilt when they must be removed.
 *
 * @module
 */

import {
  CONSUL_NODE_SERVICE,
  isLoopbackAddress,
  isReserved,
  needsDefaultKey,
  type WeightKeySource,
} from '@rollcall/protocol'
import type { Steps } from '@rollcall/runtime'
import { hasRegistration } from '../../../consul/index.ts'
import {
  hasAlias,
  inCapitals,
  toReadSome,
  type Operations,
  type ServiceKey,
  type ShownInstance,
} from '../../../operations/index.ts'
import type { Need } from '../../../security/index.ts'
import { weightKeySourcesOf } from '../../shared/weight-key-sources.ts'
import { addsWeights, LIST_KINDS, type Selection } from './list-forms.ts'
import { nodeNameOf, type AddedWeights } from './instance-rows.ts'
import { mentionsNode } from './mentions-node.ts'

export type LiveRecord = ShownInstance['record']

export interface MemberChange {
  readonly instance: ShownInstance
  /**
   * The instance's record when its service was read. Undefined if the list must no longer show the
   * instance.
   */
  readonly record: LiveRecord | undefined
}

/** What a list is made from. */
export interface ListSource {
  /** The operations of any caller that has the rights for which the list is built. */
  readonly operations: Operations
  readonly selection: Selection
  /** The stored name of the service, if the list is about one service. */
  readonly service: string | undefined
}

/**
 * Called periodically during the search for changes, with the number found so far. It may throw, or
 * return a promise to delay the search.
 */
export type Admit = (count: number) => Promise<void> | undefined

type Members = Map<ShownInstance, LiveRecord | undefined>

/** The measured memory use of each service and each member. */
const SERVICE_BYTES = 250
const MEMBER_BYTES = 50

export class ListMembers {
  readonly #byService = new Map<string, Members>()
  /** By service, for a list that adds weights. Instances that the list's filters omit count too. */
  readonly #keySources = new Map<string, ReadonlySet<WeightKeySource>>()
  #count = 0
  /** The list has all changes of the plane up to this revision. */
  #revision = -1

  get isNew(): boolean {
    return this.#revision < 0
  }

  get count(): number {
    return this.#count
  }

  get heldBytes(): number {
    return (
      SERVICE_BYTES * (this.#byService.size + this.#keySources.size) + MEMBER_BYTES * this.#count
    )
  }

  /** Returns the weights that the rows need after the last call of `changesIn`. */
  weightsFor(selection: Selection): AddedWeights {
    if (!addsWeights(selection)) return 'none'
    const sources = [...this.#keySources.values()].flatMap((ofService) => Array.from(ofService))
    return needsDefaultKey(new Set(sources)) ? 'all' : 'registered'
  }

  recordOf(instance: ShownInstance): LiveRecord | undefined {
    return this.#byService.get(instance.service.name)?.get(instance)
  }

  has(instance: ShownInstance): boolean {
    return this.#byService.get(instance.service.name)?.has(instance) === true
  }

  /** Adds or updates a member. `record` is undefined for a member without rows. */
  set(instance: ShownInstance, record: LiveRecord | undefined): void {
    const { name } = instance.service
    const members: Members = this.#byService.get(name) ?? new Map()
    if (!members.has(instance)) this.#count += 1
    this.#byService.set(name, members.set(instance, record))
  }

  delete(instance: ShownInstance): void {
    const { name } = instance.service
    const members = this.#byService.get(name)
    if (members?.delete(instance) === true) this.#count -= 1
    if (members?.size === 0) this.#byService.delete(name)
  }

  /** Returns the changes since the last call. */
  *changesIn(source: ListSource, admit: Admit): Steps<MemberChange[]> {
    const { instances: plane } = source.operations
    const { path, name, scope } = source.selection
    const mayHaveRows = LIST_KINDS[path].names === 'node' ? mayBeOn(name.toLowerCase()) : () => true
    const since = this.#revision
    const services = this.#servicesToRead(source)
    this.#revision = plane.revision
    const changes: MemberChange[] = []
    for (const service of services) {
      yield admit(changes.length) ?? 1
      if (service === undefined) continue
      const key = { env: plane.place.env, service }
      const isHidden = isReserved(service) && service !== CONSUL_NODE_SERVICE
      const revision = isHidden ? undefined : plane.revisionOf(key)
      const members = this.#byService.get(service)
      const isKnown = members !== undefined || this.#keySources.has(service)
      // A service that was dropped and created again may have no revision yet.
      if (revision === undefined || revision === 0 ? !isKnown : revision <= since) continue
      // Each service is read at one moment, so a list never lacks both an instance and its successor.
      const view = revision === undefined ? undefined : plane.snapshot(key, scope)
      const instances = instancesOf(source, key, [...(view?.instances ?? [])])
      const isOtherSite = (view?.chosenAt ?? 0) > since
      const records = instances.map(({ record }) => record)
      if (addsWeights(source.selection)) yield* this.#noteKeySources(service, records)
      let stayed = 0
      for (let at = 0; at < instances.length; at += 1) {
        const instance = instances[at] as ShownInstance
        const isMember = members?.has(instance) === true
        stayed += Number(isMember)
        if (isOtherSite || instance.revision > since) {
          const record = records[at] as LiveRecord
          if (isMember || mayHaveRows(instance, record)) changes.push({ instance, record })
        }
        if (at % 64 === 63) yield admit(changes.length) ?? 64
      }
      yield instances.length % 64
      if (members && stayed < members.size) yield* addGone(changes, members.keys(), instances)
    }
    return changes
  }

  *#noteKeySources(service: string, records: readonly LiveRecord[]): Steps {
    const sources = yield* weightKeySourcesOf(records)
    if (sources.size > 0) this.#keySources.set(service, sources)
    else this.#keySources.delete(service)
  }

  /**
   * Returns the services that may have changed, and undefined for each service that a scan has
   * skipped. For a new list, this also checks the caller's right to read the list.
   */
  #servicesToRead({ operations, service }: ListSource): Iterable<string | undefined> {
    const { instances } = operations
    const namesOf = (keys: Iterable<ServiceKey>): string[] =>
      [...keys].filter(({ env }) => env === instances.place.env).map((key) => key.service)
    if (service !== undefined) {
      const known = [...this.#byService.keys(), ...this.#keySources.keys()]
      return new Set([...known, ...namesOf(named(operations, service))])
    }
    const changed = this.isNew ? undefined : instances.changedSince(this.#revision)
    if (changed) return new Set(namesOf(changed))
    operations.demand('instances.serviceKeys', [toList(operations)])
    return this.#allServices(instances.place.env, instances.serviceKeys().withGaps)
  }

  *#allServices(env: string, keys: Iterable<ServiceKey | undefined>): Iterable<string | undefined> {
    yield* this.#byService.keys()
    for (const key of keys) {
      yield key?.env === env && !this.#byService.has(key.service) ? key.service : undefined
    }
  }
}

/** Returns the services that have this name or alias. Throws `forbidden` and `unauthenticated`. */
export function named({ instances }: Operations, service: string): ServiceKey[] {
  const key = { env: instances.place.env, service }
  // Services of other protocols are stored in lowercase.
  if (instances.readable(key.env)?.(service.toLowerCase()) === false) instances.revisionOf(key)
  const { names } = instances
  return names.inAnyCase(key).concat(names.withAlias(key))
}

/** The right that a list of all services needs. */
export function toList({ instances }: Operations): Need {
  return { ...toReadSome('services'), env: instances.place.env }
}

/**
 * Whether an instance has loopback addresses, which are not offered to callers on other machines.
 * As in Consul, a Consul registration always shows all its addresses.
 */
export function isLocal({ content }: LiveRecord): boolean {
  return !hasRegistration(content) && content.addresses.some(isLoopbackAddress)
}

function instancesOf(
  { service: asked }: ListSource,
  key: ServiceKey,
  all: ShownInstance[],
): ShownInstance[] {
  const isWhole = asked === undefined || inCapitals(asked) === inCapitals(key.service)
  return isWhole ? all : all.filter((one) => hasAlias(one, asked))
}

/**
 * Returns a test of whether an instance may have a row in the list of the Consul node with this
 * lowercase name. The node of an instance with loopback addresses depends on the caller.
 */
function mayBeOn(node: string): (instance: ShownInstance, record: LiveRecord) => boolean {
  const mentions = mentionsNode(node)
  return (instance, record) =>
    mentions(instance.id, record.content) &&
    (isLocal(record) || nodeNameOf(instance, record) === node)
}

function* addGone(
  changes: MemberChange[],
  members: Iterable<ShownInstance>,
  instances: readonly ShownInstance[],
): Steps {
  const present = new Set<ShownInstance>()
  for (const instance of instances) {
    present.add(instance)
    yield 1
  }
  for (const instance of members) {
    if (!present.has(instance)) changes.push({ instance, record: undefined })
    yield 1
  }
}
