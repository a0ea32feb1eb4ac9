/**
 * Derives the host and port of an instance, for protocols that have these fields instead of a list
 * of addresses. Pure.
 *
 * @module
 */

import { isIP } from 'node:net'
import {
  isLoopback,
  HOST_NAME,
  splitAddress,
  type HostAndPort,
  type Whereabouts,
} from '@rollcall/protocol'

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
  if (addresses.length > 0) return offered.map(splitAddress).filter((place) => place !== undefined)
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
