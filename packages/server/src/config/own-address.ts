/**
 * Finds a node in its own `join` list, so that nodes that listen on all interfaces can share one
 * configuration.
 *
 * @module
 */

import { isIP } from 'node:net'
import { isWildcard } from '@rollcall/protocol'
import { parseListenAddress, type ListenAddress } from './listen-address.ts'

export interface OwnAddressFacts {
  readonly id: string
  readonly http: ListenAddress
  readonly join: readonly string[]
  /** Returns the IP addresses of the machine, without those of loopback. */
  readonly machineAddresses: () => readonly string[]
}

/**
 * Returns the entry of `join` that names this node, if the node listens on all interfaces and
 * exactly one entry names it. It does not resolve host names: the name of a new container may not
 * be known yet, or may still lead to its predecessor.
 */
export function ownAddress({
  id,
  http,
  join,
  machineAddresses,
}: OwnAddressFacts): string | undefined {
  if (!isWildcard(http.host)) return undefined
  const own = join.filter((entry) => {
    const address = parseListenAddress(entry)
    if (address?.port !== http.port) return false
    const host = address.host.toLowerCase()
    return isIP(host) === 0 ? isSameName(host, id.toLowerCase()) : machineAddresses().includes(host)
  })
  return own.length === 1 ? own[0] : undefined
}

/** Compares two host names, either of which may lack its domain. */
function isSameName(left: string, right: string): boolean {
  return `${left}.`.startsWith(`${right}.`) || right.startsWith(`${left}.`)
}
