/**
 * Reads where an instance listens, and compares host names. Pure.
 *
 * @module
 */

import { foldName, isAgentListener, isLoopback, isWildcard, splitAddress } from '@rollcall/protocol'
import { normalIp } from '@rollcall/runtime/normal-ip'
import { unofferedAddresses } from '../machines/reported-addresses.ts'
import type { Facts } from '../record/facts.ts'

export interface Endpoint {
  /** `local` is a loopback or wildcard address, which every machine has. */
  readonly kind: 'ip' | 'name' | 'local'
  /** An IP address is in its normal form. */
  readonly host: string
  readonly port: number
}

/** Reads the IP address that a protocol registers beside a host name, from the fact `foreign`. */
export type ForeignIpOf = (foreign: string) => string | undefined

/** For an agent's listener, the result includes the addresses that are not offered to callers. */
export function endpointsOf(facts: Facts, foreignIpOf: ForeignIpOf | undefined): Endpoint[] {
  const endpoints: Endpoint[] = []
  for (const address of facts.addresses) {
    const parts = splitAddress(address)
    if (!parts) continue
    const endpoint = endpointAt(parts.host, parts.port)
    endpoints.push(endpoint)
    const ip = endpoint.kind === 'name' ? foreignIpOf?.(facts.foreign) : undefined
    if (ip !== undefined) endpoints.push(endpointAt(ip, parts.port))
  }
  const [first] = endpoints
  if (!first || !isAgentListener(facts)) return endpoints
  for (const ip of unofferedAddresses(facts.metadata)) endpoints.push(endpointAt(ip, first.port))
  return endpoints
}

/** Returns the addresses to which the sockets of an agent's listener are bound. */
export function boundHostsOf({ metadata }: Facts): string[] {
  return metadata['bind']?.split(',').map((host) => normalIp(host) ?? host) ?? []
}

function endpointAt(text: string, port: number): Endpoint {
  const ip = normalIp(text)
  const host = ip ?? text.toLowerCase()
  if (isLoopback(host) || isWildcard(host)) return { kind: 'local', host, port }
  return { kind: ip === undefined ? 'name' : 'ip', host, port }
}

/** Whether two hosts on one machine, at least one of them `local`, can lead to the same socket. */
export function isSameLocalHost(left: string, right: string): boolean {
  if (left === right || isWildcard(left) || isWildcard(right)) return true
  return [left, right].includes('localhost') && isLoopback(left) && isLoopback(right)
}

/** Returns the first label of a host name, which is equal for all names that `isSameHostName` accepts. */
export function firstLabelOf(name: string): string {
  const end = name.indexOf('.')
  return foldName(end < 0 ? name : name.slice(0, end))
}

/** Whether two names differ at most in spelling, or in that only one of them has a domain. */
export function isSameHostName(left: string, right: string): boolean {
  const domains = [domainOf(left), domainOf(right)]
  const isSameDomain = domains[0] === domains[1] || domains.includes('')
  return left !== '' && isSameDomain && firstLabelOf(left) === firstLabelOf(right)
}

function domainOf(name: string): string {
  return foldName(name.replace(/\.$/, '').split('.').slice(1).join('.'))
}
