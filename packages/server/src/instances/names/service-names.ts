/**
 * Finds services for the protocols in which one service has several names.
 *
 * @module
 */

import { foldName, isReserved, originalName } from '@rollcall/protocol'
import type { ServiceTable, ShownInstance } from '../table/entry.ts'
import type { PlaneCore } from '../plane-core.ts'
import type { InstanceRef, ServiceKey } from '../record/instance-key.ts'
import { refAtAddress, type OwnKind } from '../table/find.ts'
import { NameWaits } from './name-waits.ts'

/** The maximum number of services for `endingIn`. It limits the work for a DNS query. */
const BELOW_MAX = 64

/**
 * Returns the original form of a stored name in uppercase, so that names that differ only in case
 * compare as equal.
 */
export function inCapitals(stored: string): string {
  return originalName(stored).toUpperCase()
}

/**
 * Looks up services by their different names. The results may include services without a visible
 * instance, and are sorted with lowercase before uppercase.
 */
export class ServiceNames {
  readonly #core: PlaneCore
  readonly #waits: NameWaits

  constructor(core: PlaneCore) {
    this.#core = core
    this.#waits = new NameWaits(core)
  }

  /** The services of the env whose names differ at most in case. */
  inAnyCase({ env, service }: ServiceKey): ServiceKey[] {
    const isSame = ({ name }: ServiceTable): boolean =>
      name === service || inCapitals(name) === inCapitals(service)
    const found = [...this.#core.table.names.byName.of(service)]
    return keysOf(found.filter((one) => one.env === env && isSame(one)))
  }

  /** The services whose name and env are the same for DNS. */
  inAnySpelling(key: ServiceKey): ServiceKey[] {
    return keysOf(inEnv(this.#core.table.names.byName.of(key.service), key))
  }

  /**
   * Returns the services that have an instance with this alias. A reserved name never counts as an
   * alias.
   */
  withAlias(key: ServiceKey): ServiceKey[] {
    const found = inEnv(this.#core.table.names.byAlias.of(key.service), key)
    const isOfRegistry =
      found.length > 0 && this.inAnySpelling(key).some(({ service }) => isReserved(service))
    return isOfRegistry ? [] : keysOf(found)
  }

  /**
   * Returns the services whose name ends with a dot and the given name. Returns undefined if there
   * are more than `BELOW_MAX`.
   */
  endingIn(key: ServiceKey): ServiceKey[] | undefined {
    const found: ServiceTable[] = []
    for (const one of this.#core.table.names.byEnd.of(key.service)) {
      if (found.push(one) > BELOW_MAX) return undefined
    }
    return keysOf(inEnv(found, key))
  }

  /**
   * Finds a visible instance for a protocol without zones, ignoring the case of the service name.
   * Nodes of two zones may accept the same registration at once, so the zone of this node is
   * preferred.
   */
  instance(
    ref: Omit<InstanceRef, 'zone'>,
    among: (key: ServiceKey) => boolean = () => true,
  ): ShownInstance | undefined {
    const { table, options } = this.#core
    const rankOf = ({ zone, homeZone }: ShownInstance): string =>
      `${Number(homeZone !== undefined)}${Number(zone !== options.zone)}${zone}`
    for (const key of this.inAnyCase(ref).filter(among)) {
      const service = table.service(key)
      const own = service?.get(options.zone, ref.id)
      if (own?.isShown()) return own
      const found = [...(service?.shown(service.withRemotes(ref.id)) ?? [])]
      if (found.length > 0) return found.reduce((a, b) => (rankOf(b) < rankOf(a) ? b : a))
    }
    return undefined
  }

  /** See `refAtAddress`. */
  atAddress(ref: InstanceRef, kind: OwnKind): InstanceRef {
    return refAtAddress(this.#core, ref, kind)
  }

  /** See `NameWaits.listen`. */
  listen(name: string | undefined, wake: () => void): () => void {
    return this.#waits.listen(name, wake)
  }
}

function inEnv(services: Iterable<ServiceTable>, { env }: ServiceKey): ServiceTable[] {
  return [...services].filter((one) => one.env === env || foldName(one.env) === foldName(env))
}

function keysOf(services: ServiceTable[]): ServiceKey[] {
  if (services.length > 1) services.sort((a, b) => (a.name + a.env < b.name + b.env ? 1 : -1))
  return services.map(({ env, name }) => ({ env, service: name }))
}
