/**
 * The metrics of DNS.
 *
 * @module
 */

import type { MetricDefinition, SplitDefinition } from './definition.ts'

export const DNS_COUNTERS = {
  dnsTruncated: {
    name: 'rollcall_dns_truncated_total',
    unit: 'responses',
    help: 'DNS responses that were too small for all their records.',
  },
} as const satisfies Record<string, MetricDefinition>

export const DNS_SPLIT_COUNTERS = {
  dnsQueries: {
    name: 'rollcall_dns_queries_total',
    unit: 'queries',
    help: 'DNS queries. invalid: FORMERR, NOTIMP or BADVERS; limited: above --dns-rate; ignored: not a query.',
    label: 'outcome',
    values: [
      'answered',
      'nodata',
      'nxdomain',
      'servfail',
      'refused',
      'invalid',
      'limited',
      'ignored',
    ],
  },
} as const satisfies Record<string, SplitDefinition>
