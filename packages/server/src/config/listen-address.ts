/**
 * Addresses in the configuration: `HOST:PORT` of a node, and the origin of a page.
 *
 * @module
 */

import { isIPv4, isIPv6 } from 'node:net'
import { inBrackets, PORT_MAX } from '@rollcall/protocol'

/** Describes what `parseOrigin` accepts, for messages. */
export const ORIGIN_FORM =
  'http://HOST, https://HOST or either with a port, without a path, such as https://registry.example.org'

export interface ListenAddress {
  /** An IP address or a host name; an IPv6 address without its brackets. */
  readonly host: string
  /** The port. 0 lets the operating system choose. */
  readonly port: number
}

/** Describes what `parseListenAddress` accepts, for messages. */
export const LISTEN_ADDRESS_FORM =
  'HOST:PORT with a port from 0 to 65535 and an IPv6 address in brackets, such as 127.0.0.1:7070 or [::1]:7070'

const HOST_NAME_MAX_LENGTH = 253
const LABEL = /^[A-Za-z0-9_]([A-Za-z0-9_-]{0,61}[A-Za-z0-9_])?$/

/** Reads `HOST:PORT`; undefined when the text is not of that form. */
export function parseListenAddress(text: string): ListenAddress | undefined {
  const parts = /^(?:\[(?<v6>[^[\]]+)\]|(?<name>[^:[\]]+)):(?<port>\d{1,5})$/.exec(text)?.groups
  if (parts === undefined) return undefined
  const port = Number(parts['port'])
  if (port > PORT_MAX) return undefined
  const { v6, name } = parts
  if (v6 !== undefined) return isIPv6(v6) ? { host: v6, port } : undefined
  if (name !== undefined && isHost(name)) return { host: name, port }
  return undefined
}

/** Describes what `parsePeerAddress` accepts, for messages. */
export const PEER_ADDRESS_FORM =
  'HOST:PORT with a port from 1 to 65535 and an IPv6 address in brackets, such as 10.0.0.5:7070'

/** Normalizes the address of another node; undefined when no node can listen there. */
export function parsePeerAddress(text: string): string | undefined {
  const address = parseListenAddress(text)
  return address === undefined || address.port === 0 ? undefined : formatListenAddress(address)
}

/** The inverse of `parseListenAddress`. */
export function formatListenAddress({ host, port }: ListenAddress): string {
  return `${inBrackets(host)}:${port}`
}

function isHost(name: string): boolean {
  if (isIPv4(name)) return true
  if (name.length > HOST_NAME_MAX_LENGTH) return false
  const labels = name.split('.')
  // A host name with digits as its last label is a mistyped IPv4 address, such as `127.0.0.256`.
  return labels.every((label) => LABEL.test(label)) && !/^\d+$/.test(labels.at(-1) ?? '')
}

/** Normalizes an origin to the form that browsers send; undefined when the text is not an origin. */
export function parseOrigin(text: string): string | undefined {
  if (!/^https?:\/\/[^/?#@\s]+\/?$/i.test(text) || !URL.canParse(text)) return undefined
  return new URL(text).origin
}
