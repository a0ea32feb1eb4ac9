/**
 * Reads the facts of the machine on which the agent runs.
 *
 * @module
 */

import { arch, availableParallelism, hostname, networkInterfaces, release, totalmem } from 'node:os'
import { oneLine } from '../plain-text.ts'
import type { InterfaceAddress, Interfaces } from './host-bridges.ts'
import { networkFacts, type NetworkFacts, type NetworkSources } from './network-facts.ts'

/** The registered facts of a machine. */
export interface MachineFacts extends NetworkFacts {
  readonly hostname: string
  /** All addresses, with those of host-only bridges last. If there are none, the loopback address. */
  readonly addresses: readonly string[]
  /** The addresses of host-only bridges, each with its prefix length, such as `172.17.0.1/16`. */
  readonly bridges: readonly string[]
  readonly cores: number
  readonly memoryBytes: number
  /** Such as `Debian GNU/Linux 12 (bookworm)`. */
  readonly os: string
  readonly kernel: string
  readonly arch: string
}

const LOOPBACK = '127.0.0.1'

/**
 * Reads the current facts. Some facts, such as the addresses, may change while the machine runs.
 */
export function readMachineFacts(
  osRelease: string | undefined,
  bridgesAmong: (interfaces: Interfaces) => readonly string[],
  sources: Omit<NetworkSources, 'bridgeNames'> = {},
): MachineFacts {
  const interfaces = networkInterfaces()
  const bridgeNames = bridgesAmong(interfaces)
  return {
    hostname: hostname(),
    ...machineAddresses(interfaces, bridgeNames),
    ...networkFacts(interfaces, { ...sources, bridgeNames }),
    cores: availableParallelism(),
    memoryBytes: totalmem(),
    os: osName(osRelease ?? '') ?? process.platform,
    kernel: release(),
    arch: arch(),
  }
}

/**
 * Orders the addresses of a machine, given the names of its host-only bridges. A machine whose only
 * addresses are on bridges has no host-only bridge, since its uplink may be a port of any of them.
 */
export function machineAddresses(
  interfaces: Interfaces,
  bridgeNames: readonly string[],
): Pick<MachineFacts, 'addresses' | 'bridges'> {
  const real = usableAddresses(interfaces, (name) => !bridgeNames.includes(name))
  const bridged = usableAddresses(interfaces, (name) => bridgeNames.includes(name)).filter(
    ({ address }) => !real.some((one) => one.address === address),
  )
  const addresses = [...new Set([...real, ...bridged].map(({ address }) => address))]
  return {
    addresses: addresses.length > 0 ? addresses : [LOOPBACK],
    bridges: real.length > 0 ? bridged.flatMap(({ cidr }) => cidr ?? []) : [],
  }
}

/**
 * Returns IPv4 first, and otherwise keeps the system's order. Omits link-local IPv6 addresses,
 * because a caller can use them only with the name of its own interface.
 */
function usableAddresses(
  interfaces: Interfaces,
  isWanted: (name: string) => boolean,
): InterfaceAddress[] {
  const usable = Object.entries(interfaces)
    .flatMap(([name, addresses = []]) => (isWanted(name) ? addresses : []))
    .filter(({ address, internal }) => !internal && !isLinkLocal(address))
  return ['IPv4', 'IPv6'].flatMap((wanted) => usable.filter(({ family }) => family === wanted))
}

/** Reads the display name from the text of `/etc/os-release`. */
export function osName(osRelease: string): string | undefined {
  const value = /^PRETTY_NAME=(.*)$/m.exec(osRelease)?.[1]?.trim()
  // The file has shell syntax: a value may have quotes and backslashes.
  const quoted = /^(["'])(.*)\1$/.exec(value ?? '')
  const name = oneLine(quoted?.[2]?.replaceAll(/\\(.)/g, '$1') ?? value ?? '')
  return name === '' ? undefined : name
}

function isLinkLocal(address: string): boolean {
  return /^fe[89ab]/i.test(address)
}
