/**
 * Derives the host and port of an instance, for protocols that have these fields instead of a list
 * of addresses. Pure.
 *
 * @module
 */

import { isIP } from 'node:net'
import { isLoopback, PORT_MAX, HOST_NAME, type Whereabouts } from '@rollcall/protocol'

const ADDRESS = /^([^:]+):\/\/(?:\[(.*?)\]|([^:]+)):(\d+)/

export interface HostAndPort {
  /** The scheme as it was written in the address. */
  readonly scheme: string
  /** An IPv6 address has no brackets. */
  readonly host: string
  readonly port: number
}

export type ListenPlace =
  | HostAndPort
  | { readonly scheme: ''; readonly host: string; readonly port?: never }

/**
 * Returns the host and port of each `offered` address of an instance, in order. For an instance
 * that has no address at all, such as a service that was registered without a port, it returns the
 * hostname.
 */
export function placesOf(
  { addresses, hostname }: Pick<Whereabouts, 'addresses' | 'hostname'>,
  offered: readonly string[] = addresses,
): ListenPlace[] {
  if (addresses.length > 0) return offered.flatMap((address) => splitAddress(address) ?? [])
  const isHost = HOST_NAME.test(hostname) || isIP(hostname) !== 0
  return isHost && !isLoopback(hostname) ? [{ scheme: '', host: hostname }] : []
}

/** Returns the host and port of the first address that has a port, for clients that need a port. */
export function hostAndPortOf(addresses: readonly string[]): HostAndPort | undefined {
  for (const address of addresses) {
    const parts = splitAddress(address)
    if (parts) return parts
  }
  return undefined
}

/** Returns undefined for an address without a valid port. */
function splitAddress(address: string): HostAndPort | undefined {
  const [, scheme, ipv6, name, port] = ADDRESS.exec(address) ?? []
  if (scheme === undefined || Number(port) > PORT_MAX) return undefined
  return { scheme, host: ipv6 ?? name ?? '', port: Number(port) }
}
