/**
 * Finds the facts that decide which addresses of a machine are offered to callers.
 *
 * @module
 */

import { isLoopback } from '@rollcall/protocol'
import type { Interfaces } from './host-bridges.ts'
import { networkTestOf, withoutLabel, type NetworkChoice } from './network-choice.ts'
import { decodeAddress } from './proc-net.ts'

/** An address of a network interface. */
export interface AssignedAddress {
  readonly address: string
  /** The address with its prefix length. */
  readonly cidr: string
  readonly interfaceName: string
}

export interface NetworkFacts {
  /** The addresses of all interfaces, except for loopback addresses and host-only bridges. */
  readonly assigned: readonly AssignedAddress[]
  /** Those that `--networks` chooses. Undefined without that option. */
  readonly chosen: readonly string[] | undefined
  /**
   * The IPv6 addresses that are temporary (replaced about once a day), or that have failed
   * duplicate address detection.
   */
  readonly temporary: readonly string[]
}

export interface NetworkSources {
  readonly bridgeNames: readonly string[]
  readonly choice?: NetworkChoice | undefined
  /** The text of `/proc/net/if_inet6`. */
  readonly ipv6Table?: string | undefined
}

const IFA_F_TEMPORARY = 0x01
const IFA_F_DADFAILED = 0x08
/** The address, the index of the interface, the prefix length, the scope and the flags. */
const IPV6_ROW = /^([\da-f]{32}) +\S+ +\S+ +\S+ +([\da-f]+) /gm

/**
 * Lists the machine's addresses, and applies `--networks`. Host-only bridges are removed first, so
 * 172.16.0.0/12 never chooses `docker0`, whose address no caller can use.
 */
export function networkFacts(interfaces: Interfaces, sources: NetworkSources): NetworkFacts {
  const { bridgeNames, choice, ipv6Table = '' } = sources
  const assigned = Object.entries(interfaces)
    .filter(([name]) => !bridgeNames.includes(name))
    .flatMap(([interfaceName, addresses = []]) =>
      addresses.map(({ address, cidr }) => ({ address, cidr: cidr ?? address, interfaceName })),
    )
    .filter(({ address }) => !isLoopback(address))
  const chosen = choice && assigned.filter((one) => choice(one.address, one.interfaceName))
  return {
    assigned,
    chosen: chosen?.map(({ address }) => address),
    temporary: [...ipv6Table.matchAll(IPV6_ROW)]
      .filter(([, , flags]) => (Number(`0x${flags}`) & (IFA_F_TEMPORARY | IFA_F_DADFAILED)) !== 0)
      .map(([, hex = '']) => decodeAddress(hex, 'BE')),
  }
}

/**
 * Returns an address with its prefix length for each separate network, at most `max`. The IPv6
 * addresses and the floating /32 addresses of an interface do not count beside its IPv4 networks.
 */
export function separateNetworks(assigned: readonly AssignedAddress[], max: number): string[] {
  const subnets = assigned.filter(({ cidr }) => !cidr.includes(':') && !cidr.endsWith('/32'))
  const counted = new Set(subnets.map(({ interfaceName }) => withoutLabel(interfaceName)))
  const candidates = [...subnets]
  for (const one of assigned) {
    const name = withoutLabel(one.interfaceName)
    if (!counted.has(name)) candidates.push(one)
    counted.add(name)
  }
  const networks: AssignedAddress[] = []
  for (const one of candidates) {
    if (networks.length === max) break
    if (!networks.some((other) => contains(other, one) || contains(one, other))) networks.push(one)
  }
  return networks.map(({ cidr }) => cidr)
}

function contains({ cidr }: AssignedAddress, { address }: AssignedAddress): boolean {
  return networkTestOf(cidr)?.(address) === true
}
