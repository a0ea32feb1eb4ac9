/**
 * All services with a record on this node.
 *
 * @module
 */

import { compareText, countOfFirst, getOrAdd, Listeners, removeFrom } from '@rollcall/runtime'
import { settingExceeded } from '@rollcall/protocol/errors'
import { serviceKeyText, type InstanceKey, type ServiceKey } from '../record/instance-key.ts'
import { ServiceTable, type Entry } from './entry.ts'
import { NameIndex, shownForeign, type Aliases } from '../names/name-index.ts'
import { isLive } from '../record/record.ts'

export class Table {
  readonly names: NameIndex
  readonly ownCountChanges = new Listeners<[service: ServiceTable, difference: number]>()
  /** By env, then by name. Two look-ups are cheaper than building a joined key. */
  readonly #envs = new Map<string, Map<string, ServiceTable>>()
  /** A cache for lists, which is never changed in place. Undefined before the first list. */
  #sorted: readonly ServiceTable[] | undefined
  /** The services that were added (true) or removed (false) since `#sorted` was built. */
  readonly #moved = new Map<ServiceTable, boolean>()

  constructor(aliases: Aliases) {
    this.names = new NameIndex(aliases)
  }

  service(key: ServiceKey): ServiceTable | undefined {
    return this.#envs.get(key.env)?.get(key.service)
  }

  find(key: InstanceKey): Entry | undefined {
    return this.service(key)?.get(key.zone, key.id)
  }

  /** Returns the entry of a key, or creates an empty one. `revision` is the current revision of the node. */
  take(key: InstanceKey, revision: number): Entry {
    return this.takeService(key, revision).take(key.zone, key.id)
  }

  takeService(key: ServiceKey, revision: number): ServiceTable {
    let service = this.service(key)
    if (!service) {
      service = new ServiceTable(key, revision)
      getOrAdd(this.#envs, key.env, () => new Map<string, ServiceTable>()).set(key.service, service)
      this.names.count(service, 1)
      if (this.#sorted) this.#moved.set(service, true)
    }
    return service
  }

  /** Removes an entry, and also its service if that was the last entry. */
  drop(entry: Entry): void {
    entry.service.drop(entry)
    this.dropIfEmpty(entry.service)
  }

  dropIfEmpty(service: ServiceTable): void {
    if (service.records > 0 || service.remotes) return
    removeFrom(this.#envs, service.env, service.name)
    this.names.count(service, -1)
    if (this.#sorted && !this.#moved.delete(service)) this.#moved.set(service, false)
  }

  /** Changes an entry, and updates the counts and the aliases of its service. */
  recount(entry: Entry, change: () => void): void {
    const { service } = entry
    const ownBefore = service.ownCount
    const foreignBefore = shownForeign(entry)
    service.count(entry, -1)
    change()
    service.count(entry, 1)
    this.names.follow(entry, foreignBefore)
    if (service.ownCount !== ownBefore)
      this.ownCountChanges.notify(service, service.ownCount - ownBefore)
  }

  /** The services with a name in all envs. */
  named(name: string): Iterable<ServiceTable> {
    return [...this.names.byName.of(name)].filter((service) => service.name === name)
  }

  *services(): Iterable<ServiceTable> {
    for (const services of this.#envs.values()) yield* services.values()
  }

  /** Returns the current services in a new array. Unlike a generator, it allocates nothing for each. */
  serviceArray(): ServiceTable[] {
    const all: ServiceTable[] = []
    for (const services of this.#envs.values()) services.forEach((service) => all.push(service))
    return all
  }

  *serviceKeys(): Iterable<ServiceKey> {
    for (const { env, name } of this.services()) yield { env, service: name }
  }

  *entries(): Generator<Entry, void> {
    for (const service of this.services()) yield* service.entries()
  }

  /** Services sorted by env and name, from the first key after `after`. */
  *inOrder(after = ''): Iterable<ServiceTable> {
    const sorted = this.#sort()
    const first = countOfFirst(sorted, (service) => sortKeyOf(service) <= after)
    for (let at = first; at < sorted.length; at += 1) {
      const service = sorted[at]
      if (service && this.service({ env: service.env, service: service.name }) === service) {
        yield service
      }
    }
  }

  /**
   * Returns the sorted list. New services are appended before sorting, since a list that is sorted
   * except for its end takes only one pass to sort.
   */
  #sort(): readonly ServiceTable[] {
    const moved = this.#moved
    if (this.#sorted && moved.size === 0) return this.#sorted
    const added = this.#sorted
      ? [...moved.keys()].filter((one) => moved.get(one))
      : this.serviceArray()
    this.#sorted = (this.#sorted ?? [])
      .filter((service) => !moved.has(service))
      .concat(added)
      .sort((left, right) => compareText(left.env, right.env) || compareText(left.name, right.name))
    moved.clear()
    return this.#sorted
  }
}

function sortKeyOf({ env, name }: ServiceTable): string {
  return serviceKeyText({ env, service: name })
}

/** Sorts in place, and keeps the order within an env. */
export function inEnvOrder<T extends { readonly env: string }>(items: T[]): T[] {
  return items.sort((left, right) => compareText(left.env, right.env))
}

interface Counted {
  readonly liveCount: number
  readonly options: { readonly limits: { readonly instancesMax: number } }
}

/** Throws `limit_exceeded` if the entry is not live, and no further instance fits. */
export function checkRoom(counted: Counted, found: Entry | undefined): void {
  if (!found || !isLive(found.record)) checkCount(counted, counted.liveCount + 1)
}

/** Throws `limit_exceeded` for more instances than a node may have. */
export function checkCount({ options }: Counted, actual: number): void {
  const limit = options.limits.instancesMax
  if (actual > limit)
    throw settingExceeded('limits.instancesMax', { what: 'instances', limit, actual })
}
