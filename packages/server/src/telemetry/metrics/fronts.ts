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
    help: 'Requests that are queued because the node is overloaded.',
  }),
  connections: gauge({
    name: 'rollcall_connections',
    help: 'Open connections on the HTTP and Nacos ports, which count against limits.connectionsMax.',
  }),
  closedConnections: splitCounter({
    name: 'rollcall_connections_closed_total',
    unit: 'connections',
    help: 'Connections that the node closed because of a limit. displaced: to make room for a new connection or for data; refused: a new connection; slow: the client was slow to read an answer or to send a body.',
    label: 'cause',
    values: ['displaced', 'refused', 'slow'],
  }),
  unreadBytes: gauge({
    name: 'rollcall_unread_answers_bytes',
    help: 'Size of the large responses that clients have not read yet, as counted against limits.unreadMaxBytes.',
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
    help: 'Requests that were refused because of their credentials, their rights, or the origin of the browser page that sent them.',
  }),
  principalLimits: byLimit('gauge', {
    name: 'rollcall_principal_limit',
    unit: 'that of the limit',
    help: 'Each limit of a principal in the access file: instances, keyBytes, writesPerSecond or watchers. Also the share that the principal may use of each node-wide limit, such as sessions, if it uses any.',
  }),
  principalUse: byLimit('gauge', {
    name: 'rollcall_principal_use',
    unit: 'that of the limit',
    help: 'How much of a limit the principal uses. Watchers and writes (in the last whole second) are counted on this node only. Absent while the node is still counting the usage.',
  }),
  principalRefusals: byLimit('counter', {
    name: 'rollcall_principal_refusals_total',
    unit: 'calls',
    help: 'Calls that were refused because the principal had reached one of its limits, or its share of a node-wide limit.',
  }),
  nacosConnections: gauge({
    name: 'rollcall_nacos_connections',
    help: 'Open gRPC connections of Nacos clients.',
  }),
  nacosCloses: splitCounter({
    name: 'rollcall_nacos_closes_total',
    unit: 'connections',
    help: 'Closed gRPC connections. client: the client closed the connection or died; fault: the client violated the protocol or a limit; reset: the node closed the connection or told the client to reconnect, through no fault of the client.',
    label: 'cause',
    values: ['client', 'silent', 'fault', 'reset'],
  }),
  nacosPushes: splitCounter({
    name: 'rollcall_nacos_pushes_total',
    help: 'Pushes to Nacos clients. repeated: the client has not acknowledged the previous push in time.',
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
    help: 'DNS responses that were truncated because not all records fitted.',
  }),
}
