/**
 * Decides which addresses of a listener, or of the machine, the agent offers to callers. The other
 * addresses still lead to the listener, so the nodes get them too. Does no I/O.
 *
 * @module
 */

import { isLoopback, LIMITS } from '@rollcall/protocol'
import type { MachineFacts } from './survey/machine-facts.ts'
import { separateNetworks } from './survey/network-facts.ts'

/** IP addresses, in the order of the machine or of the sockets. */
export interface OfferedHosts {
  readonly offered: readonly string[]
  /**
   * The addresses that callers do not get. Omits host-only bridges, since the nodes know them from
   * the machine's instance.
   */
  readonly unoffered: readonly string[]
}

/** The addresses of the machine itself, and which of them the agent offers to callers. */
export interface MachineOffer extends OfferedHosts {
  /** The addresses that identify the machine, whether they are offered or not. */
  readonly all: readonly string[]
  /** The offered networks, if there are several and `--networks` is not set. */
  readonly severalNetworks: readonly string[]
  /** True if `--networks` is set, and chooses none of the machine's addresses. */
  readonly isUnmatched: boolean
}

const ANY_IPV4 = '0.0.0.0'
const ANY_IPV6 = '::'
const LINK_LOCAL = /^(?:169\.254\.|fe[89ab][\da-f]:)/i
const NETWORKS_MAX = 4

/**
 * Returns the hosts at which sockets are reachable: their bound addresses, or the machine's
 * addresses for a socket that is bound to all. Assumes that `::` includes IPv4, which is the
 * default. The kernel's socket table does not show that setting.
 */
export function hostsOf(bound: readonly string[], machine: MachineFacts): OfferedHosts {
  const { addresses, bridges, temporary } = machine
  const chosen = machine.chosen && new Set(machine.chosen)
  const ipv4 = addresses.filter((address) => !address.includes(':'))
  const hosts = bound.flatMap((address) => {
    if (address === ANY_IPV6) return addresses
    if (address === ANY_IPV4) return ipv4.length > 0 ? ipv4 : ['127.0.0.1']
    return [address]
  })
  const isBridge = (host: string): boolean => bridges.some((one) => one.startsWith(`${host}/`))
  const real = omitting([...new Set(hosts)], isBridge)
  const exclusions = [
    (host: string): boolean => chosen?.has(host) === false,
    (host: string): boolean => LINK_LOCAL.test(host),
    (host: string): boolean => temporary.includes(host),
  ]
  const offered = exclusions.reduce(omitting, real).slice(0, LIMITS.addressesMax)
  const unoffered = real.slice(0, LIMITS.addressesMax).filter((host) => !offered.includes(host))
  return { offered, unoffered }
}

/** Omits the excluded hosts, unless other machines could use none of the remaining hosts. */
function omitting(
  hosts: readonly string[],
  isExcluded: (host: string) => boolean,
): readonly string[] {
  const kept = hosts.filter((host) => isLoopback(host) || !isExcluded(host))
  return kept.every((host) => isLoopback(host)) ? hosts : kept
}

/** Returns the machine's offered addresses: those of a listener that is bound to all addresses. */
export function machineOffer(machine: MachineFacts): MachineOffer {
  const { addresses, assigned, chosen } = machine
  const { offered, unoffered } = hostsOf([ANY_IPV6], machine)
  const inUse = assigned.filter(({ address }) => offered.includes(address))
  const networks = chosen ? [] : separateNetworks(inUse, NETWORKS_MAX)
  return {
    offered,
    unoffered,
    all: addresses.filter((address, at) => at < LIMITS.addressesMax || offered.includes(address)),
    severalNetworks: networks.length > 1 ? networks : [],
    isUnmatched: chosen?.some((address) => addresses.includes(address)) === false,
  }
}
