/**
 * IP networks, and the address of a client behind proxies. `ipaddr.js` does the arithmetic.
 *
 * @module
 */

import { isIP } from 'node:net'
import ipaddr from 'ipaddr.js'

const MAPPED = '::ffff:'
/** Bounds the memory for addresses that a proxy reports. */
const REMEMBERED_MAX = 65_536

/** Returns `ADDRESS/BITS` for a network or a single address, with the host bits cleared. */
export function parseNetwork(text: string): string | undefined {
  const [, address = '', length] = /^([^/%]+)(?:\/(\d{1,3}))?$/.exec(text) ?? []
  const version = isIP(address)
  const bitsMax = version === 4 ? 32 : 128
  const bits = Number(length ?? bitsMax)
  if (version === 0 || bits > bitsMax) return undefined
  const kind = version === 4 ? ipaddr.IPv4 : ipaddr.IPv6
  return `${kind.networkAddressFromCIDR(`${address}/${bits}`).toString()}/${bits}`
}

/**
 * Maps IP networks to values, and finds the value of the smallest network that contains an address.
 */
export class Networks<Value> {
  readonly #entries: readonly (readonly [ReturnType<typeof ipaddr.parseCIDR>, Value])[]
  readonly #remembered = new Map<string, Value | undefined>()

  /** The keys have the form `ADDRESS/BITS`. */
  constructor(entries: Iterable<readonly [string, Value]>) {
    const parsed = [...entries].map(([text, value]) => [ipaddr.parseCIDR(text), value] as const)
    this.#entries = parsed.sort(([[, a]], [[, b]]) => b - a)
  }

  find(address: string | undefined): Value | undefined {
    if (address === undefined || this.#entries.length === 0) return undefined
    if (!this.#remembered.has(address)) {
      if (this.#remembered.size === REMEMBERED_MAX) this.#remembered.clear()
      const ip = ipaddr.process(address.replace(/%.*/, ''))
      const found = this.#entries.find(
        ([range]) => range[0].kind() === ip.kind() && ip.match(range),
      )
      this.#remembered.set(address, found?.[1])
    }
    return this.#remembered.get(address)
  }
}

/** Builds a set from networks and single addresses. Any other text is skipped. */
export function networksOf(texts: readonly string[]): Networks<true> {
  const networks = texts.flatMap((text) => parseNetwork(text) ?? [])
  return new Networks(networks.map((network) => [network, true] as const))
}

/**
 * Returns the address of a client. It reads `X-Forwarded-For` from the end and stops at the first
 * address that is not a trusted proxy, since a client can forge the entries before that. Returns
 * undefined if a trusted proxy has added an entry that is not an address.
 */
export function clientAddress(
  connected: string | undefined,
  forwardedFor: string | undefined,
  proxies: Networks<true>,
): string | undefined {
  if (forwardedFor === undefined) return unmapped(connected)
  return wayOf(connected, forwardedFor, proxies).at(-1)
}

/**
 * Returns the address of the client's machine if a trusted proxy has named the client; undefined
 * for other clients. A client on loopback is on the machine of the proxy that it called.
 */
export function forwardedMachine(
  connected: string | undefined,
  forwardedFor: string,
  proxies: Networks<true>,
): string | undefined {
  const way = wayOf(connected, forwardedFor, proxies)
  if (way.length === 1) return undefined
  const at = way.findLastIndex((address) => address !== '127.0.0.1' && address !== '::1')
  return way.at(at)
}

/** Returns the addresses from the connection back to the client. */
function wayOf(
  connected: string | undefined,
  forwardedFor: string,
  proxies: Networks<true>,
): (string | undefined)[] {
  let address = unmapped(connected)
  const way = [address]
  let end = forwardedFor.length
  while (end > 0 && proxies.find(address)) {
    const comma = forwardedFor.lastIndexOf(',', end - 1)
    // Some proxies add the port.
    const hop = forwardedFor
      .slice(comma + 1, end)
      .trim()
      .replace(/^\[(.*)\](?::\d+)?$|^([\d.]+):\d+$/, '$1$2')
    address = isIP(hop) === 0 ? undefined : unmapped(hop)
    way.push(address)
    end = comma
  }
  return way
}

/**
 * Converts an IPv4-mapped address to IPv4. A socket that listens on `::` reports IPv4 clients in
 * that form.
 */
function unmapped(address: string | undefined): string | undefined {
  const isMapped = address?.startsWith(MAPPED) === true && address.includes('.')
  return isMapped ? address.slice(MAPPED.length) : address
}
