/**
 * The options of DNS.
 *
 * @module
 */

import { isIP } from 'node:net'
import { Type } from 'typebox'
import { limit, list, optionalText, type LimitNotes } from '../field-notes.ts'
import { formatListenAddress, LISTEN_ADDRESS_FORM, parseListenAddress } from '../listen-address.ts'

/** The value of `dnsResolver` with which a node asks no other server. */
export const NO_RESOLVER = 'none'

const DOMAINS_MAX = 16
const RESOLVERS_MAX = 4
const DNS_PORT = 53
/** Leaves room for the target of an SRV record with an IPv6 address. */
const DOMAIN = /^(?=.{1,128}$)[a-z\d-]{1,63}(\.[a-z\d-]{1,63})*$/

const RATE: LimitNotes & { readonly defaultText: string } = {
  agreement: 'should',
  description:
    'Maximum DNS queries per second from one IP address, counted separately for UDP and TCP. A resolver that forwards for many machines counts as one address.',
  placeholder: 'COUNT',
  defaultText: '10000 for other machines, and no limit on loopback',
  unit: 'queries a second',
  raising: 'One client can use more of the CPU, and forged queries cause more traffic.',
  lowering: 'Queries of a busy resolver are dropped or refused.',
}

export const DNS_FIELDS = {
  dns: optionalText({
    agreement: 'must',
    comparesPresence: true,
    description:
      'Address at which this node answers DNS queries for services and machines, over UDP and TCP. Queries carry no token, so any address other than loopback needs `access` or `insecure`.',
    placeholder: 'HOST:PORT',
    form: LISTEN_ADDRESS_FORM,
    changing: 'Resolvers have to use the new address.',
  }),
  dnsDomain: list({
    agreement: 'must',
    default: ['rollcall'],
    minItems: 1,
    maxItems: DOMAINS_MAX,
    description: 'Domains under which the node answers DNS queries, such as `rollcall,consul`.',
    placeholder: 'DOMAIN,…',
    form: `a list or a comma-separated string of 1 to ${DOMAINS_MAX} domains, each at most 128 of a-z 0-9 - .`,
    defaultText: 'rollcall',
    changing: 'Queries for a removed domain are refused.',
  }),
  dnsTtl: limit(0, {
    agreement: 'should',
    minimum: 0,
    maximum: 86_400,
    description: 'Seconds for which resolvers may cache a DNS answer, including a negative answer.',
    placeholder: 'SECONDS',
    unit: 'seconds',
    raising: 'Clients use an instance for that long after it has failed.',
    lowering: 'Resolvers send more queries.',
  }),
  dnsRate: Type.Optional(Type.Integer({ minimum: 1, maximum: 10_000_000, ...RATE })),
  dnsAnswers: limit(100, {
    agreement: 'should',
    maximum: 4_096,
    description:
      'Maximum number of records in one DNS answer. If a name has more records, each query gets a new random subset.',
    placeholder: 'COUNT',
    unit: 'records',
    raising:
      'BIND rejects an answer with more than 100 records, unless its `max-records-per-type` is raised too.',
    lowering:
      'A load balancer sees only some instances of a larger service, and a different subset with each query.',
  }),
  dnsResolver: list({
    agreement: 'own',
    maxItems: RESOLVERS_MAX,
    description:
      'DNS servers that the node asks for the addresses of instances that have a host name. With `none`, it asks no server, and returns the host name as a CNAME.',
    placeholder: 'IP[:PORT],…',
    form: `none, or a list or a comma-separated string of at most ${RESOLVERS_MAX} IP addresses with an optional port, such as 10.0.0.2 or [fd00::2]:5353`,
    defaultText: 'the name servers of the machine',
    changing: 'Clients get the addresses that the new servers know.',
  }),
}

/** Returns the domain in lowercase and without outer dots; undefined if it is not valid. */
export function parseDomain(text: string): string | undefined {
  const domain = text.toLowerCase().replace(/^\.|\.$/g, '')
  return DOMAIN.test(domain) ? domain : undefined
}

/** Returns `IP:PORT` or `NO_RESOLVER`; undefined for any other text. */
export function parseResolver(text: string): string | undefined {
  if (text === NO_RESOLVER) return text
  const address = isIP(text) === 0 ? parseListenAddress(text) : { host: text, port: DNS_PORT }
  const isValid = address && address.port > 0 && isIP(address.host) !== 0 && !text.includes('%')
  return isValid ? formatListenAddress(address) : undefined
}
