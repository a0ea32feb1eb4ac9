/**
 * Decides which addresses a node may call on behalf of a registrant. Without this rule, the right
 * to register would let a client reach everything that the node can reach. The module is pure.
 *
 * @module
 */

import { isIP } from 'node:net'
import { isLoopback } from '@rollcall/protocol'
import ipaddr from 'ipaddr.js'
import { networksOf, type Networks } from './networks.ts'

/** Where a registration came from. Both fields are absent if it came through a proxy. */
export interface CallOrigin {
  readonly address?: string
  /**
   * The host name of the node that accepted the registration, if the client was on that node's
   * machine.
   */
  readonly machine?: string
}

/** The request that makes the node call an address. */
export interface CallCause {
  readonly request: 'registration' | 'heartbeat'
  /**
   * Where the request came from. Undefined if no node has recorded that. The rule is then as strict
   * as for a request through a proxy.
   */
  readonly origin: CallOrigin | undefined
}

export interface CallSettings {
  /** The networks of `--call-networks`. */
  readonly networks: readonly string[]
  readonly trustedProxies: readonly string[]
  readonly listensOnlyOnLoopback: boolean
  /** The host name of this machine. */
  readonly machine: string
  /** The IP addresses of this machine. */
  readonly ownAddresses: readonly string[]
  /** Where the nodes and their etcd listen. A host is an IP address or a name. */
  readonly registry: readonly { readonly host: string; readonly port: number }[]
}

const FORWARDING = /^(?:forwarded|via|x-real-ip|x-forwarded-.*)$/
/**
 * The addresses that a node never calls. They include IPv4 link-local addresses behind NAT64, and
 * metadata services in other ranges.
 */
const NEVER = networksOf([
  '0.0.0.0/8',
  '169.254.0.0/16',
  '224.0.0.0/4',
  '255.255.255.255',
  '100.100.100.200',
  'fe80::/10',
  'ff00::/8',
  '64:ff9b::a9fe:0/112',
  'fd00:ec2::254',
  // `::` and the obsolete form of IPv4 in IPv6. `refusal` exempts `::1`, which is loopback.
  '::/96',
])

/** Returns the address of a client, or undefined if its request has passed a proxy. */
export function directAddress(
  connected: string | undefined,
  headers: Readonly<Record<string, unknown>>,
): string | undefined {
  return Object.keys(headers).some((name) => FORWARDING.test(name)) ? undefined : connected
}

/**
 * Whether an address is a loopback IP address. Unlike `isLoopback`, it is false for the name
 * `localhost`, which may resolve to any address.
 */
export function isLoopbackIp(address: string): boolean {
  return isLoopback(plain(address) ?? '')
}

export class CallRule {
  readonly #settings: CallSettings
  readonly #networks: Networks<true>
  readonly #proxies: Networks<true>
  readonly #own: ReadonlySet<string | undefined>

  constructor(settings: CallSettings) {
    this.#settings = settings
    this.#networks = networksOf(settings.networks)
    this.#proxies = networksOf(settings.trustedProxies)
    this.#own = new Set([...settings.ownAddresses, '0.0.0.0', '::'].map(plain))
  }

  /** `direct` is the result of `directAddress`. */
  originOf(direct: string | undefined): CallOrigin {
    const address = plain(direct)
    if (address === undefined || this.#proxies.find(address)) return {}
    return this.#isHere(address) ? { address, machine: this.#settings.machine } : { address }
  }

  /**
   * Returns why this node must not call an address, or undefined if it may. Host names are refused.
   */
  refusal(cause: CallCause, address: string, port: number): string | undefined {
    const { origin = {} } = cause
    const ip = plain(address)
    if (ip === undefined) return `${address} is no IP address`
    if (!isLoopback(ip) && NEVER.find(ip)) {
      return `${ip} is a link-local, unspecified, multicast or metadata address, which --call-networks cannot allow`
    }
    if (this.#isRegistry(ip, port)) {
      return `port ${port} of ${ip} belongs to the registry or its etcd, which --call-networks cannot allow`
    }
    if (isLoopback(ip)) return this.#loopbackRefusal(cause, ip)
    if (this.#isOpenToAllNodes(origin, ip) || this.#isOwnFor(origin, ip)) return undefined
    return `${describeCause(cause, origin.address)}, and ${ip} is not in --call-networks`
  }

  /**
   * Whether only the nodes on the client's machine may call an address. That is true for loopback,
   * and for an address of this machine that is allowed only because the client is also on this
   * machine. Such an address may belong to a bridge, such as Docker's, and exist on other machines
   * as well.
   */
  isLocalCall(origin: CallOrigin, address: string): boolean {
    const ip = plain(address) ?? ''
    return isLoopback(ip) || (this.#isOwnFor(origin, ip) && !this.#isOpenToAllNodes(origin, ip))
  }

  #isOpenToAllNodes(origin: CallOrigin, ip: string): boolean {
    return ip === origin.address || this.#networks.find(ip) !== undefined
  }

  /** Whether both the client and the address are on this machine. */
  #isOwnFor(origin: CallOrigin, ip: string): boolean {
    return origin.machine === this.#settings.machine && this.#own.has(ip)
  }

  #loopbackRefusal(cause: CallCause, ip: string): string | undefined {
    const { machine, listensOnlyOnLoopback } = this.#settings
    if (cause.origin?.machine !== machine) {
      return `${describeCause(cause, 'another machine')}, and a node calls ${ip} only for its own machine, even with --call-networks`
    }
    if (listensOnlyOnLoopback || this.#networks.find(ip)) return undefined
    return `other machines can reach this node, and ${ip} is not in --call-networks`
  }

  /**
   * Whether an address and port belong to a node or its etcd. If a node listens on a host name, its
   * port is refused at every address, since the name may resolve to any address.
   */
  #isRegistry(ip: string, port: number): boolean {
    return this.#settings.registry.some((listener) => {
      if (listener.port !== port) return false
      const host = plain(listener.host === 'localhost' ? '127.0.0.1' : listener.host)
      return host === undefined || host === ip || (this.#isHere(host) && this.#isHere(ip))
    })
  }

  #isHere(ip: string): boolean {
    return this.#own.has(ip) || isLoopback(ip)
  }
}

/** Says where a request came from. `sender` names the client of a direct request. */
function describeCause({ request, origin }: CallCause, sender: string | undefined): string {
  if (!origin) return `the ${request} has no known origin yet`
  return `the ${request} came ${origin.address === undefined ? 'through a proxy' : `from ${sender}`}`
}

/**
 * Returns the canonical form of an IP address, with IPv4-mapped IPv6 addresses as IPv4. Returns
 * undefined for any other text.
 */
function plain(address: string | undefined): string | undefined {
  const version = isIP(address ?? '')
  if (address === undefined || version === 0) return undefined
  return version === 4 ? address : ipaddr.process(address.replace(/%.*/, '')).toString()
}
