/**
 * What Rollcall adds to a registration: an id if it has none, and metadata.
 *
 * @module
 */

import { isLoopbackAddress, LIMITS, MACHINE_METADATA_KEY } from '@rollcall/protocol'
import type { Body } from '../registrar/registrar-state.ts'

/** Adds a metadata pair, unless the metadata would then exceed the limits of earlier releases. */
export function withOwnMetadata(body: Body, key: string, value: string): Body {
  const metadata = { [key]: value, ...body.metadata }
  const pairs = Object.entries(metadata)
  const bytes = Buffer.byteLength(pairs.flat().join(''))
  const fits =
    pairs.length <= LIMITS.portableMetadataMaxPairs && bytes <= LIMITS.portableMetadataMaxBytes
  return fits ? { ...body, metadata } : body
}

/** If the instance has a loopback address, adds the machine's hostname to its metadata. */
export function withMachine(body: Body, machine: string | undefined): Body {
  const isNeeded = machine !== undefined && body.addresses.some(isLoopbackAddress)
  return isNeeded ? withOwnMetadata(body, MACHINE_METADATA_KEY, machine) : body
}

/**
 * Returns the default ids: `HOSTNAME:PORT`, and the fallback `HOSTNAME:HOST:PORT` in case another
 * address has the same port. Both stay the same after a restart.
 */
export function idsWithPort(hostname: string, address: string, port?: number): [string, string] {
  const id = idOfAddress(address)
  return [`${hostname}:${port ?? id.slice(id.lastIndexOf(':') + 1)}`, `${hostname}:${id}`]
}

/** Returns `HOST:PORT`. */
export function idOfAddress(address: string): string {
  const [, host = '', port] = /\/\/\[?([^/]*?)\]?:(\d+)(?:\/|$)/.exec(address) ?? []
  return `${host.replace('%', '-')}:${port}`
}
