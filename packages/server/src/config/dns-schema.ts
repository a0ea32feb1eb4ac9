/**
 * The options of DNS.
 *
 * @module
 */

import { Type } from 'typebox'
import { limit, notes, type LimitNotes } from './field-notes.ts'
import { LISTEN_ADDRESS_FORM } from './listen-address.ts'

const DOMAINS_MAX = 16
/** Leaves room for the target of an SRV record with an IPv6 address. */
const DOMAIN = /^(?=.{1,128}$)[a-z\d-]{1,63}(\.[a-z\d-]{1,63})*$/

const RATE: LimitNotes & { readonly defaultText: string } = {
  description:
    'DNS queries that one IP address may send in a second, separately over UDP and TCP. A resolver that forwards for many machines is one address.',
  placeholder: 'COUNT',
  defaultText: '10000 for other machines, and no limit on loopback',
  unit: 'queries a second',
  raising: 'One client can use more of the CPU, and forged queries cause more traffic.',
  lowering: 'Queries of a busy resolver are dropped or refused.',
}

export const DNS_FIELDS = {
  dns: Type.Optional(
    Type.String({
      ...notes({
        description:
          'Address at which this node answers DNS queries for services and machines, over UDP and TCP. Queries carry no token, so any address other than loopback needs `access` or `insecure`.',
        placeholder: 'HOST:PORT',
        form: LISTEN_ADDRESS_FORM,
        defaultText: 'none',
        changing: 'Resolvers have to use the new address.',
      }),
    }),
  ),
  dnsDomain: Type.Array(Type.String(), {
    default: ['rollcall'],
    minItems: 1,
    maxItems: DOMAINS_MAX,
    ...notes({
      description: 'Domains of the names in DNS, such as `rollcall,consul`.',
      placeholder: 'DOMAIN,…',
      form: `a list, or a text separated by commas, of 1 to ${DOMAINS_MAX} domains, each at most 128 of a-z 0-9 - .`,
      defaultText: 'rollcall',
      changing: 'Queries for a removed domain are refused.',
    }),
  }),
  dnsTtl: limit(
    0,
    {
      description: 'Seconds for which resolvers may keep a DNS answer, also a negative one.',
      placeholder: 'SECONDS',
      unit: 'seconds',
      raising: 'Clients use an instance for that long after it has failed.',
      lowering: 'Resolvers send more queries.',
    },
    { minimum: 0, maximum: 86_400 },
  ),
  dnsRate: Type.Optional(Type.Integer({ minimum: 1, maximum: 10_000_000, ...RATE })),
}

/** Returns the domain in lower case and without outer dots; undefined if it is not valid. */
export function parseDomain(text: string): string | undefined {
  const domain = text.toLowerCase().replace(/^\.|\.$/g, '')
  return DOMAIN.test(domain) ? domain : undefined
}
