/**
 * The metrics of requests, watches and DNS queries.
 *
 * @module
 */

import { RESYNC_REASONS } from '@rollcall/protocol'
import { httpObserver } from './http-observer.ts'
import { byLimit, counter, gauge, splitCounter } from './kinds.ts'

export const FRONT_METRICS = {
  http: httpObserver,
  queuedRequests: gauge({
    name: 'rollcall_queued_requests',
    help: 'Requests that wait for their turn, because the node has more work than time.',
  }),
  connections: gauge({
    name: 'rollcall_connections',
    help: 'Open connections at the ports for HTTP and for Nacos, which count against limits.connectionsMax.',
  }),
  closedConnections: splitCounter({
    name: 'rollcall_connections_closed_total',
    unit: 'connections',
    help: 'Connections that a limit has closed. displaced: to make room for a new connection or for data; refused: a new connection; slow: the client was slow to read an answer or to send a body.',
    label: 'cause',
    values: ['displaced', 'refused', 'slow'],
  }),
  unreadBytes: gauge({
    name: 'rollcall_unread_answers_bytes',
    help: 'Long answers that clients have not read yet, as they count against limits.unreadMaxBytes.',
  }),
  watchers: gauge({
    name: 'rollcall_watchers',
    help: 'Open watch streams.',
  }),
  kvWatchers: gauge({
    name: 'rollcall_kv_watchers',
    help: 'Open watch streams that watch keys.',
  }),
  nsWatchers: gauge({
    name: 'rollcall_ns_watchers',
    help: 'Open watch streams that watch namespaces.',
  }),
  longPolls: gauge({
    name: 'rollcall_long_polls',
    unit: 'requests',
    help: 'Open long polls.',
  }),
  cachedAnswers: gauge({
    name: 'rollcall_cached_answers_bytes',
    help: 'Memory of the encoded answers that readers and waiters of all protocols share.',
  }),
  watcherResyncs: splitCounter({
    name: 'rollcall_watcher_resyncs_total',
    help: 'Watchers that had to start over from a snapshot.',
    label: 'reason',
    values: RESYNC_REASONS,
  }),
  accessRefusals: counter({
    name: 'rollcall_access_refusals_total',
    unit: 'requests',
    help: 'Requests that were refused because of their credentials, their rights, or the site of their page.',
  }),
  principalLimits: byLimit('gauge', {
    name: 'rollcall_principal_limit',
    unit: 'that of the limit',
    help: 'Each limit of a principal in the access file: instances, keyBytes, writesPerSecond or watchers. Also each share of a limit of the node that it uses, such as sessions.',
  }),
  principalUse: byLimit('gauge', {
    name: 'rollcall_principal_use',
    unit: 'that of the limit',
    help: 'How much of a limit is in use. Writes of the last whole second and watchers are those of this node. Absent while the node counts.',
  }),
  principalRefusals: byLimit('counter', {
    name: 'rollcall_principal_refusals_total',
    unit: 'calls',
    help: 'Calls that a limit or a share of a principal has refused.',
  }),
  nacosConnections: gauge({
    name: 'rollcall_nacos_connections',
    help: 'Open gRPC connections of Nacos clients.',
  }),
  nacosCloses: splitCounter({
    name: 'rollcall_nacos_closes_total',
    unit: 'connections',
    help: 'Closed gRPC connections. client: closed or died; fault: broke the protocol or a limit; reset: the node sent it away.',
    label: 'cause',
    values: ['client', 'silent', 'fault', 'reset'],
  }),
  nacosPushes: splitCounter({
    name: 'rollcall_nacos_pushes_total',
    help: 'Pushes to Nacos clients. repeated: the client has not acknowledged the last one in time.',
    label: 'kind',
    values: ['sent', 'repeated'],
  }),
  dnsQueries: splitCounter({
    name: 'rollcall_dns_queries_total',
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
  }),
  dnsTruncated: counter({
    name: 'rollcall_dns_truncated_total',
    unit: 'responses',
    help: 'DNS responses that were too small for all their records.',
  }),
}
