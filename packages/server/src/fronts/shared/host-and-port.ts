/**
 * The host and port of an instance, for the protocols that have only one of each: those of its first
 * address with a valid port, as in the SRV records of DNS.
 *
 * @module
 */

const ADDRESS = /^([^:]+):\/\/(?:\[(.*?)\]|([^:]+)):(\d+)/
const PORT_MAX = 0xff_ff

export interface HostAndPort {
  /** As it was written. */
  readonly scheme: string
  /** An IPv6 address has no brackets. */
  readonly host: string
  readonly port: number
}

/** Returns undefined for an address whose port does not exist. */
export function splitAddress(address: string): HostAndPort | undefined {
  const [, scheme, ipv6, name, port] = ADDRESS.exec(address) ?? []
  if (scheme === undefined || Number(port) > PORT_MAX) return undefined
  return { scheme, host: ipv6 ?? name ?? '', port: Number(port) }
}

/** Takes the addresses of an instance, or those of them that `OfferedAddresses` offers to a caller. */
export function hostAndPortOf(addresses: readonly string[]): HostAndPort | undefined {
  for (const address of addresses) {
    const parts = splitAddress(address)
    if (parts) return parts
  }
  return undefined
}
