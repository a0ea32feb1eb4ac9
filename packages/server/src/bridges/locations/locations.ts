/**
 * Selects the addresses of an instance that a node offers to a caller. Loopback addresses are
 * omitted for a caller on another machine. `docs/reference/services.md` has the rule.
 *
 * @module
 */

import { hostname } from 'node:os'
import {
  isLoopback,
  isLoopbackAddress,
  MACHINE_SERVICE,
  reachableAddresses,
  statedMachine,
  unlessCode,
  type HostAndPort,
  type Whereabouts,
} from '@rollcall/protocol'
import {
  silentLog,
  stepwise,
  type Clock,
  type Later,
  type Logger,
  type Steps,
} from '@rollcall/runtime'
import { networkAddresses } from '@rollcall/runtime/system'
import {
  hostKey,
  unofferedAddresses,
  type InstancePlane,
  type ServiceKey,
  type ShownInstance,
} from '../../instances/index.ts'
import { AddressIndex, ipsOf, type IndexedInstances, type SecondFamilyOf } from './address-index.ts'
import { placesOf, type ListenPlace } from './host-and-port.ts'
import { HostAddresses, type Resolve } from './host-addresses.ts'

export interface MachineAddresses {
  readonly hostname: string
  /** IP addresses. */
  readonly addresses: readonly string[]
}

interface Placed {
  readonly id: string
  readonly facts: Whereabouts
}

export interface LocationsOptions {
  readonly instances: Pick<InstancePlane, 'agents' | 'elsewhere' | 'instance'> & IndexedInstances
  readonly clock: Clock
  readonly log?: Logger
  /** The resolver of the node. */
  readonly resolve?: Resolve | undefined
  readonly secondFamilyOf?: SecondFamilyOf
  /** The machine of the node. Default: as the system reports it. */
  readonly ownMachine?: (() => MachineAddresses) | undefined
}

const REMEMBER_MS = 1_000
/** A name that no env has, so `elsewhere` returns all envs. */
const NO_ENV = ''

/** Selects addresses for callers. It caches the addresses of machines for one second. */
export class Locations {
  readonly hostAddresses: HostAddresses
  readonly byAddress: AddressIndex
  readonly #options: LocationsOptions
  /** The addresses by hostname. The value is undefined if no machine has that name. */
  readonly #machines = new Map<string, readonly string[] | undefined>()
  #own: MachineAddresses | undefined
  #untilMs = 0

  constructor(options: LocationsOptions) {
    const { instances, clock, resolve, secondFamilyOf, log = silentLog } = options
    this.#options = options
    this.hostAddresses = new HostAddresses({ resolve, clock, log })
    this.byAddress = new AddressIndex(instances, clock, (one) => ipsOf(one, secondFamilyOf))
  }

  /** Returns the addresses of an instance for a caller with this IP address, in their order. */
  offered(instance: Placed, caller: string | undefined): readonly string[] {
    return reachableAddresses(instance.facts.addresses, () => this.#isElsewhere(instance, caller))
  }

  /** Returns the addresses of a machine that its running agent does not offer to callers. */
  unofferedOn(machine: string): string[] {
    return this.#options.instances.agents.named(hostKey(machine)).flatMap((one) => one.unoffered)
  }

  /** Returns a number that changes whenever a result of `unofferedOn` does. */
  offersVersion(): number {
    return this.#options.instances.agents.offersVersion
  }

  /** Returns the visible instances of a service that have this address, whatever their ids. */
  instancesAt(
    key: ServiceKey,
    { host, port }: Omit<HostAndPort, 'scheme'>,
  ): Later<ShownInstance[]> {
    const { instances, clock } = this.#options
    return stepwise(
      clock,
      withPlace(
        instances.snapshot(key).instances,
        (place) => place.host === host && place.port === port,
      ),
    )
  }

  #isElsewhere(instance: Placed, caller: string | undefined): boolean {
    const own = this.#ownMachine()
    const ip = caller?.replace(/^::ffff:(?=.*\.)/i, '') ?? ''
    const isWithNode = isLoopback(ip) || own.addresses.includes(ip)
    const name = machineNameOf(instance)
    if (name === own.hostname) return !isWithNode
    const addresses = this.#addressesOf(name)
    // A machine without a network has registered 127.0.0.1, which identifies no caller.
    if (addresses) return isLoopback(ip) || !addresses.includes(ip)
    if (statedMachine(instance.facts) !== undefined) return true
    // The machine is unknown, but the other addresses work from everywhere.
    return !isWithNode && !instance.facts.addresses.every(isLoopbackAddress)
  }

  #ownMachine(): MachineAddresses {
    const { clock, ownMachine = thisMachine } = this.#options
    const nowMs = clock.monotonicMs()
    if (this.#own && nowMs < this.#untilMs) return this.#own
    this.#untilMs = nowMs + REMEMBER_MS
    this.#machines.clear()
    return (this.#own = ownMachine())
  }

  #addressesOf(id: string): readonly string[] | undefined {
    if (this.#machines.has(id)) return this.#machines.get(id)
    const { instances } = this.#options
    let found: string[] | undefined
    for (const { env, zones } of instances.elsewhere({ env: NO_ENV, service: MACHINE_SERVICE })) {
      for (const zone of zones) {
        const key = { env, zone, service: MACHINE_SERVICE, id }
        const facts = unlessCode('any', () => instances.instance(key).instance.record.content)
        if (facts) found = [...(found ?? []), ...hostsOfMachine(facts.metadata)]
      }
    }
    this.#machines.set(id, found)
    return found
  }
}

/**
 * Returns the probable name of the machine on which an instance runs. Many clients send that name
 * as the instance id.
 */
export function machineNameOf({ id, facts }: Placed): string {
  return statedMachine(facts) ?? (facts.hostname === '' ? id : facts.hostname)
}

/**
 * Reads the IP addresses of a machine: `addresses` from Rollcall's agent, and `ip` from lodastack's
 * agent. The addresses that the agent does not offer to callers come last.
 */
export function hostsOfMachine(facts: Readonly<Record<string, string>>): string[] {
  const all = `${facts['addresses'] ?? ''},${facts['ip'] ?? ''}`.split(/[\s,]+/).filter(Boolean)
  const unoffered = unofferedAddresses(facts)
  return all.sort((a, b) => Number(unoffered.includes(a)) - Number(unoffered.includes(b)))
}

function* withPlace(
  instances: Iterable<ShownInstance>,
  fits: (place: ListenPlace) => boolean,
): Steps<ShownInstance[]> {
  const found: ShownInstance[] = []
  for (const instance of instances) {
    if (placesOf(instance.record.content).some(fits)) found.push(instance)
    yield 1
  }
  return found
}

function thisMachine(): MachineAddresses {
  return { hostname: hostname(), addresses: networkAddresses().map(({ address }) => address) }
}
