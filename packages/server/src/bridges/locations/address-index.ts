/**
 * Finds the services that have an instance at an IP address. It is derived from the instances, and
 * costs nothing before its first use.
 *
 * @module
 */

import { isReserved, zoneAndIdOf } from '@rollcall/protocol'
import { Slices, SharedRun, type Clock } from '@rollcall/runtime'
import { normalIp } from '@rollcall/runtime/normal-ip'
import {
  serviceKeyText,
  type InstancePlane,
  type ServiceKey,
  type ShownInstance,
} from '../../instances/index.ts'
import { placesOf } from './host-and-port.ts'

export type IndexedInstances = Pick<
  InstancePlane,
  'serviceKeys' | 'subscribeAll' | 'snapshot' | 'resume'
>

/** Returns the address that an instance has in the other IP family, where its protocol states one. */
export type SecondFamilyOf = (content: ShownInstance['record']['content']) => string | undefined

type AddressesOf = (instance: ShownInstance) => string[]

interface Followed {
  readonly key: ServiceKey
  token: string | undefined
  /**
   * The addresses of each instance that has any, by `zoneAndIdOf`. An instance that returns after
   * its tombstone was dropped has a new entry, but the same zone and id.
   */
  readonly ips: Map<string, readonly string[]>
}

/**
 * When this many services have changed, the index catches up without waiting for a query, so that
 * it forgets the services that no longer exist.
 */
const CHANGED_MAX = 5_000

export class AddressIndex {
  readonly #instances: IndexedInstances
  readonly #clock: Clock
  readonly #addressesOf: AddressesOf
  /**
   * The number of instances of each service at each address. Several instances of a service may
   * share an address.
   */
  readonly #byIp = new Map<string, Map<ServiceKey, number>>()
  readonly #services = new Map<string, Followed>()
  #changed: Map<string, ServiceKey> | undefined
  readonly #passes = new SharedRun(() => this.#catchUp())

  /** `addressesOf` returns IP addresses in their normal form. */
  constructor(instances: IndexedInstances, clock: Clock, addressesOf: AddressesOf) {
    this.#addressesOf = addressesOf
    this.#instances = instances
    this.#clock = clock
  }

  /**
   * Returns the services at an address, except the registry's own services. The result reflects all
   * changes made before the call.
   */
  async servicesAt(ip: string): Promise<ServiceKey[]> {
    return (await this.current())(ip)
  }

  /** Like `servicesAt`, for many addresses. */
  async current(): Promise<(ip: string) => ServiceKey[]> {
    await this.#passes.request()
    return (ip) => [...(this.#byIp.get(normalIp(ip) ?? '')?.keys() ?? [])]
  }

  async #catchUp(): Promise<void> {
    const changed = this.#changed?.values() ?? this.#begin()
    this.#changed = new Map()
    const slices = new Slices(this.#clock)
    for (const { env, service } of changed) {
      if (slices.isOver()) await slices.pause()
      if (isReserved(env) || isReserved(service)) continue
      const key = { env, service }
      const id = serviceKeyText(key)
      const followed = this.#services.get(id) ?? { key, token: undefined, ips: new Map() }
      for (const [place, instance] of this.#changesOf(followed)) {
        this.#put(followed, place, instance ? this.#addressesOf(instance) : [])
        if (slices.isOver()) await slices.pause()
      }
      if (followed.ips.size > 0) this.#services.set(id, followed)
      else this.#services.delete(id)
    }
  }

  #begin(): Iterable<ServiceKey> {
    this.#instances.subscribeAll((key) => {
      this.#changed?.set(serviceKeyText(key), key)
      if (this.#changed?.size === CHANGED_MAX) void this.current()
    })
    return this.#instances.serviceKeys()
  }

  /**
   * Yields the zone and id of each instance that may have changed, with the instance if it is
   * visible.
   */
  *#changesOf(followed: Followed): Iterable<readonly [string, ShownInstance | undefined]> {
    const { key, token, ips } = followed
    const snapshot = this.#instances.snapshot(key)
    const resumed = token === undefined ? undefined : this.#instances.resume(key, token)
    followed.token = snapshot.token
    if (resumed?.kind === 'changes') {
      for (const entry of resumed.changes.changed.keys()) {
        yield [zoneAndIdOf(entry), entry.isShown() ? entry : undefined]
      }
      return
    }
    for (const place of ips.keys()) yield [place, undefined]
    for (const instance of snapshot.instances) yield [zoneAndIdOf(instance), instance]
  }

  #put({ key, ips }: Followed, place: string, after: readonly string[]): void {
    for (const ip of ips.get(place) ?? []) this.#count(ip, key, -1)
    for (const ip of after) this.#count(ip, key, 1)
    // An array that has grown has room for 17 items. A copy has no spare room.
    if (after.length > 0) ips.set(place, after.slice())
    else ips.delete(place)
  }

  #count(ip: string, key: ServiceKey, by: 1 | -1): void {
    const counts = this.#byIp.get(ip) ?? new Map<ServiceKey, number>()
    const count = (counts.get(key) ?? 0) + by
    if (count > 0) this.#byIp.set(ip, counts.set(key, count))
    else if (counts.delete(key) && counts.size === 0) this.#byIp.delete(ip)
  }
}

/** Returns the IP addresses of an instance, in their normal form. */
export function ipsOf(
  { record: { content } }: ShownInstance,
  secondFamilyOf?: SecondFamilyOf,
): string[] {
  const hosts = [...placesOf(content).map(({ host }) => host), secondFamilyOf?.(content) ?? '']
  return hosts.flatMap((host) => normalIp(host) ?? [])
}
