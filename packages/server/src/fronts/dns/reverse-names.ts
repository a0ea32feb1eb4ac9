/**
 * Reverse lookups below `in-addr.arpa` and `ip6.arpa`, which map an address to a machine or a
 * service.
 *
 * Negative replies have no SOA. A resolver may forward any subtree of these domains, and rejects an
 * SOA from above that subtree.
 *
 * @module
 */

import ipaddr from 'ipaddr.js'
import type { Operations, ServiceKey } from '../../operations/index.ts'
import type { MachineNames } from './machine-names.ts'
import { fold, labelsOf } from './names.ts'
import { encodeRecord, hostRecord, parseHost, TYPES, type DnsHost } from './records.ts'
import type { LaterReply, Query, Reply } from './wire.ts'

const NO_DATA: Reply = { rcode: 'noerror' }
const REFUSED: Reply = { rcode: 'refused' }
const UNSURE: Reply = { rcode: 'servfail' }
/**
 * The node answers NXDOMAIN only for addresses in these ranges. For other addresses, a client
 * should ask its next server.
 */
const PRIVATE: ReadonlySet<string> = new Set(['private', 'carrierGradeNat', 'uniqueLocal'])
const FORMS = new Map([
  ['in-addr', { length: 4, label: /^(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)$/ }],
  ['ip6', { length: 32, label: /^[\da-f]$/ }],
])

export interface ReverseOptions {
  /** The domain of the names in the answers. */
  readonly domain: string
  readonly ttl: number
  readonly machines: MachineNames
}

export function isReverse(labels: readonly string[]): boolean {
  return labels.at(-1) === 'arpa' && FORMS.has(labels.at(-2) ?? '')
}

/**
 * Answers a reverse lookup with a single name, since programs use only the first: the name of the
 * machine with that address, or else the name of a service.
 */
export function answerReverse(
  { labels, type }: Query,
  operations: Operations,
  { domain, ttl, machines }: ReverseOptions,
): Reply | LaterReply {
  const host = hostIn(labels)
  if (host === 'above') return NO_DATA
  if (!host) return REFUSED
  const { catalog, instances, locations } = operations
  const replyOf = (names: readonly (readonly string[])[]): Reply | undefined => {
    const data = names.map((name) => [...name, domain].join('.')).find(isName)
    if (data === undefined) return undefined
    if (type !== TYPES.ptr && type !== TYPES.any) return NO_DATA
    return { rcode: 'noerror', answers: [[encodeRecord({ name: '.', type: 'PTR', ttl, data })]] }
  }
  const point = catalog.readNow()
  const { bytes } = hostRecord(host, ttl)
  // Check that the name resolves back to the address. The row may belong to a guest leaf, or the
  // machine's name may not have this address.
  const leadsBack = (head: readonly string[]): boolean => {
    const [records = []] = machines.machine(head, operations)?.[host.type] ?? []
    return records.some((one) => bytes.equals(one.bytes))
  }
  const heads = point ? catalog.machines.namesAt(host.text).map(labelsOf).filter(leadsBack) : []
  const later = async (): Promise<Reply> => {
    const keys = await locations.byAddress.servicesAt(host.text)
    const found = replyOf(serviceNames(keys, instances.place.env))
    if (found) return found
    if (!PRIVATE.has(ipaddr.parse(host.text).range())) return REFUSED
    const isSure = point && point.staleMs === undefined && instances.gapToPeers === undefined
    return isSure ? { rcode: 'nxdomain' } : UNSURE
  }
  return replyOf(heads.map((head) => [...head, 'node'])) ?? { later, now: UNSURE }
}

/**
 * Parses the address in a reverse name. Returns `above` for a network prefix, and undefined for
 * loopback and for labels that are not an address.
 */
function hostIn(labels: readonly string[]): DnsHost | 'above' | undefined {
  const form = FORMS.get(labels.at(-2) ?? '')
  const parts = labels.slice(0, -2).reverse()
  if (!form || parts.length > form.length) return undefined
  if (!parts.every((part) => form.label.test(part))) return undefined
  if (parts.length < form.length) return 'above'
  const text = form.length === 4 ? parts.join('.') : parts.join('').replace(/.{4}(?!$)/g, '$&:')
  const host = parseHost(text)
  return host && ipaddr.parse(host.text).range() !== 'loopback' ? host : undefined
}

/** Returns the DNS labels of services, starting with the services in the node's env. */
function serviceNames(keys: readonly ServiceKey[], ownEnv: string): string[][] {
  const orderOf = ({ env, service }: ServiceKey): string =>
    `${Number(env !== ownEnv)} ${service} ${env}`
  return keys
    .toSorted((a, b) => (orderOf(a) < orderOf(b) ? -1 : 1))
    .map(({ env, service }) => [
      ...labelsOf(service),
      'service',
      ...(env === ownEnv ? [] : [fold(env), 'env']),
    ])
}

function isName(text: string): boolean {
  return parseHost(text)?.type === 'cname'
}
