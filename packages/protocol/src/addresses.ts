/**
 * Addresses: their hosts and ports, and which addresses of an instance a caller can use. A loopback
 * address works only on the machine of the instance; `docs/reference/services.md` has the rule.
 *
 * @module
 */

import { invalidArgument } from './errors.ts'
import { PORT_MAX } from './limits.ts'

/** The metadata key for the machine's real hostname, since the field `hostname` may be any name. */
export const MACHINE_METADATA_KEY = 'rollcall.machine'

const OCTET = '(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)'
const LOOPBACK_NAME_OR_IPV4 = new RegExp(`^(?:localhost|127(?:\\.${OCTET}){3})$`, 'i')
/** The IPv6 loopback addresses in URL form: `::1`, and 127.0.0.0/8 mapped to IPv6. */
const LOOPBACK_IPV6 = /^\[::(?:1|ffff:7f[0-9a-f]{2}:[0-9a-f]{1,4})\]$/
const HOST = /^[^:/]+:\/\/(?:[^/@]*@)?(\[[^\]]*\]|[^:/?#]*)/

/** Whether a host is 127.0.0.0/8, `::1` or `localhost`. IPv6 may be in brackets. */
export function isLoopback(host: string): boolean {
  if (!host.includes(':')) return LOOPBACK_NAME_OR_IPV4.test(host)
  const ip = /^\[?([0:][0-9a-f:.]*)(?:%[^\]]*)?\]?$/i.exec(host)?.[1]
  const url = `http://[${ip}]`
  return ip !== undefined && URL.canParse(url) && LOOPBACK_IPV6.test(new URL(url).hostname)
}

/** Whether a host is `0.0.0.0` or `::`, at which a server listens on all interfaces. */
export function isWildcard(host: string | undefined): boolean {
  return host === '0.0.0.0' || host === '::'
}

/** Whether the host of `scheme://host:port` is loopback. */
export function isLoopbackAddress(address: string): boolean {
  return isLoopback(HOST.exec(address)?.[1] ?? '')
}

/** The parts of an instance that say where it runs. */
export interface Whereabouts {
  readonly hostname: string
  readonly addresses: readonly string[]
  readonly tags: readonly string[]
  readonly metadata: Readonly<Record<string, string>>
}

/** Returns the hostname of the machine of an instance, if the instance states it reliably. */
export function statedMachine({ hostname, tags, metadata }: Whereabouts): string | undefined {
  const name = metadata[MACHINE_METADATA_KEY] ?? (tags.includes('agent') ? hostname : '')
  return name === '' ? undefined : name
}

/**
 * Omits the loopback addresses if the caller is known to be on another machine. `isElsewhere` is
 * called only for an instance with such addresses. Returns the same array if nothing is omitted.
 */
export function reachableAddresses(
  addresses: readonly string[],
  isElsewhere: () => boolean,
): readonly string[] {
  if (!addresses.some(isLoopbackAddress) || !isElsewhere()) return addresses
  return addresses.filter((address) => !isLoopbackAddress(address))
}

/** Other protocols allow any text as an address, so the scheme is optional, and there may be no port. */
const PORT = /^(?:[\w+.-]+:\/\/(?:[^/@]*@)?)?(?:\[[^\]]*\]|[^/:?#]*):(\d+)(?:[/?#]|$)/

/**
 * Throws `invalid_argument` for an address whose port is 0 or above 65535. It accepts the addresses
 * in `registered`, since a client may renew a stored instance by registering it again.
 */
export function checkPorts(addresses: readonly string[], registered: readonly string[] = []): void {
  for (const address of addresses) {
    const digits = PORT.exec(address)?.[1]
    if (digits === undefined || (Number(digits) > 0 && Number(digits) <= PORT_MAX)) continue
    if (registered.includes(address)) continue
    const message = `The address ${JSON.stringify(address)} has the port ${digits}; use a port from 1 to ${PORT_MAX}.`
    throw invalidArgument(message, { field: 'addresses' })
  }
}

const HOST_AND_PORT = /^(?:[\w.-]+|\[[\da-f:.]+\]):\d+$/i

type TlsFiles = Readonly<Partial<Record<'ca' | 'clientCert' | 'clientKey', unknown>>>

/**
 * Converts `HOST:PORT`, the form in which nodes name each other, to a URL. Adds `https://` if the
 * client has any TLS option, and otherwise `http://`. Returns any other text unchanged.
 */
export function serverUrl(text: string, tls: TlsFiles): string {
  const isPlain = (tls.ca ?? tls.clientCert ?? tls.clientKey) === undefined
  const url = `${isPlain ? 'http' : 'https'}://${text}`
  return HOST_AND_PORT.test(text) && URL.canParse(url) ? url : text
}

/** Puts an IPv6 address into brackets, as a URL has it. */
export function inBrackets(host: string): string {
  return host.includes(':') ? `[${host}]` : host
}

export function withoutBrackets(host: string): string {
  return host.replace(/^\[|\]$/g, '')
}

const ADDRESS = /^([^:]+):\/\/(?:\[(.*?)\]|([^:]+)):(\d+)/

export interface HostAndPort {
  /** The scheme as it was written in the address. */
  readonly scheme: string
  /** An IPv6 address has no brackets. */
  readonly host: string
  readonly port: number
}

/** Returns undefined for an address without a valid port. */
export function splitAddress(address: string): HostAndPort | undefined {
  const [, scheme, ipv6, name, port] = ADDRESS.exec(address) ?? []
  if (scheme === undefined || Number(port) > PORT_MAX) return undefined
  return { scheme, host: ipv6 ?? name ?? '', port: Number(port) }
}
