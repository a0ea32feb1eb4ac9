/**
 * Where an instance is, for the protocols that have a host and a port in place of addresses. Pure.
 *
 * @module
 */

import { isIP } from 'node:net'
import { isLoopback, PORT_MAX, HOST_NAME, type Whereabouts } from '@rollcall/protocol'

const ADDRESS = /^([^:]+):\/\/(?:\[(.*?)\]|([^:]+)):(\d+)/

export interface HostAndPort {
  /** As it was written. */
  readonly scheme: string
  /** An IPv6 address has no brackets. */
  readonly host: string
  readonly port: number
}

export type ListenPlace =
  | HostAndPort
  | { readonly scheme: ''; readonly host: string; readonly port?: never }

/**
 * Returns the places of the `offered` addresses of an instance, in their order. An instance that has no
 * address at all, like a service that was registered without a port, is at its hostname.
 */
export function placesOf(
  { addresses, hostname }: Pick<Whereabouts, 'addresses' | 'hostname'>,
  offered: readonly string[] = addresses,
): ListenPlace[] {
  if (addresses.length > 0) return offered.flatMap((address) => splitAddress(address) ?? [])
  const isHost = HOST_NAME.test(hostname) || isIP(hostname) !== 0
  return isHost && !isLoopback(hostname) ? [{ scheme: '', host: hostname }] : []
}

/** The first place with a port, for clients that need one. */
export function hostAndPortOf(addresses: readonly string[]): HostAndPort | undefined {
  for (const address of addresses) {
    const parts = splitAddress(address)
    if (parts) return parts
  }
  return undefined
}

/** Returns undefined for an address whose port does not exist. */
function splitAddress(address: string): HostAndPort | undefined {
  const [, scheme, ipv6, name, port] = ADDRESS.exec(address) ?? []
  if (scheme === undefined || Number(port) > PORT_MAX) return undefined
  return { scheme, host: ipv6 ?? name ?? '', port: Number(port) }
}
