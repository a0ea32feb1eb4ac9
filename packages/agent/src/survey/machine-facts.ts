/**
 * Reads the facts of the machine on which the agent runs.
 *
 * @module
 */

import {
  arch,
  availableParallelism,
  hostname,
  networkInterfaces,
  release,
  totalmem,
  type NetworkInterfaceInfo,
} from 'node:os'
import { oneLine } from '../plain-text.ts'

/** The registered facts of a machine. */
export interface MachineFacts {
  readonly hostname: string
  /**
   * The addresses that other machines can use, IPv4 first. If there are none, the loopback address.
   */
  readonly addresses: readonly string[]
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
export function readMachineFacts(osRelease: string | undefined): MachineFacts {
  return {
    hostname: hostname(),
    addresses: reachableAddresses(Object.values(networkInterfaces()).flatMap((all) => all ?? [])),
    cores: availableParallelism(),
    memoryBytes: totalmem(),
    os: osName(osRelease ?? '') ?? process.platform,
    kernel: release(),
    arch: arch(),
  }
}

/**
 * Returns the addresses that other machines can use: IPv4 first, and otherwise in the system's
 * order, which lists the first network card before bridges. Omits link-local IPv6 addresses,
 * because a caller can use them only with the name of its own interface.
 */
export function reachableAddresses(
  interfaces: readonly Pick<NetworkInterfaceInfo, 'address' | 'family' | 'internal'>[],
): string[] {
  const usable = interfaces.filter(({ address, internal }) => !internal && !isLinkLocal(address))
  const ofFamily = (wanted: string) =>
    usable.filter(({ family }) => family === wanted).map(({ address }) => address)
  const addresses = [...new Set([...ofFamily('IPv4'), ...ofFamily('IPv6')])]
  return addresses.length > 0 ? addresses : [LOOPBACK]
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
