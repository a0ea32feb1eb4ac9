/**
 * Every metric of a node: name, unit, help. `docs/reference/metrics.md` is generated from it.
 *
 * Labels have few values, all known in advance. A service, an instance, a client or a URL is
 * never a label, since the number of series would grow with the registry. The only exception is
 * `peer`, the id of another node, and `group`, the name of a worker group, since there are few.
 *
 * @module
 */

import { AUDIT_AND_BACKUP_COUNTERS, AUDIT_AND_BACKUP_GAUGES } from './audit-backup-definitions.ts'
import { CHECK_COUNTERS, CHECK_GAUGES, SENTINEL_COUNTERS } from './check-definitions.ts'
import { CATALOG_COUNTERS, CATALOG_GAUGES, CATALOG_SPLIT_COUNTERS } from './catalog-definitions.ts'
import type { LabelledDefinition, MetricDefinition, SplitDefinition } from './definition.ts'
import { FILE_GAUGES, FILE_LABELLED_GAUGES } from './file-definitions.ts'
import { RISK_GAUGES } from './risk-definitions.ts'
import { DNS_COUNTERS, DNS_SPLIT_COUNTERS } from './dns-definitions.ts'

/** How a registration ended. `renewed`: its content was unchanged. */
export const REGISTER_OUTCOMES = ['created', 'changed', 'renewed', 'superseded'] as const
export type RegisterOutcome = (typeof REGISTER_OUTCOMES)[number]

export const RENEW_OUTCOMES = ['renewed', 'missing', 'superseded'] as const
export type RenewOutcome = (typeof RENEW_OUTCOMES)[number]

export const RESYNC_CAUSES = [
  'slow',
  'too_old',
  'other_node',
  'restored',
  'compacted',
  'moved_in',
] as const
export type ResyncCause = (typeof RESYNC_CAUSES)[number]

export const WRITE_OUTCOMES = ['written', 'failed'] as const
export type WriteOutcome = (typeof WRITE_OUTCOMES)[number]

/** The kinds of messages between nodes, by their names in the protocol. */
export const PEER_MESSAGES = [
  'batch',
  'ack',
  'forward',
  'forward-ack',
  'digest',
  'digest-answer',
  'buckets',
  'buckets-answer',
  'relay',
  'zone-follow',
  'zone-page',
  'zone-next',
  'zone-end',
  'zone-notes',
  'zone-write',
] as const
export type PeerMessageName = (typeof PEER_MESSAGES)[number]

/** Why a node rejects the connection of another node. */
export const PEER_REFUSALS = [
  'other_version',
  'secret_missing',
  'wrong_secret',
  'garbage',
  'too_big',
  'silent',
  'browser',
  'id_taken',
  'no_tls',
] as const
export type PeerRefusalName = (typeof PEER_REFUSALS)[number]

export const RECORD_REFUSALS = ['future', 'old', 'limit', 'malformed'] as const
export type RecordRefusal = (typeof RECORD_REFUSALS)[number]

export const SYNC_ENDS = ['equal', 'repaired', 'failed', 'unready'] as const
export type SyncEnd = (typeof SYNC_ENDS)[number]

export const GAUGES = {
  ...FILE_GAUGES,
  instances: {
    name: 'rollcall_instances',
    unit: 'instances',
    help: 'Instances that this node shows to readers.',
  },
  records: {
    name: 'rollcall_records',
    unit: 'records',
    help: 'Records on this node: visible, hidden and tombstones.',
  },
  tombstones: {
    name: 'rollcall_tombstones',
    unit: 'records',
    help: 'Records of cancelled and evicted instances.',
  },
  services: {
    name: 'rollcall_services',
    unit: 'services',
    help: 'Services with at least one visible instance, counted for each env.',
  },
  heldInstances: {
    name: 'rollcall_held_instances',
    unit: 'instances',
    help: 'Instances that protection keeps although their deadline has passed.',
  },
  protectedServices: {
    name: 'rollcall_protected_services',
    unit: 'services',
    help: 'Services under protection, counted for each env.',
  },
  revision: {
    name: 'rollcall_revision',
    unit: 'changes',
    help: 'Revision of the last visible change. Starts at zero when the process starts.',
  },
  watchers: {
    name: 'rollcall_watchers',
    unit: 'watchers',
    help: 'Open watch streams.',
  },
  longPolls: {
    name: 'rollcall_long_polls',
    unit: 'requests',
    help: 'Open long polls.',
  },
  warmStartBytes: {
    name: 'rollcall_warm_start_bytes',
    unit: 'bytes',
    help: 'Size of the last warm-start file that was written.',
  },
  members: {
    name: 'rollcall_members',
    unit: 'nodes',
    help: 'Members of the cluster, including this node and stopped nodes with a vote in the catalog, without replaced ones.',
  },
  membersAlive: {
    name: 'rollcall_members_alive',
    unit: 'nodes',
    help: 'Members of the cluster that send heartbeats to this node, including itself.',
  },
  minority: {
    name: 'rollcall_minority',
    unit: '0 or 1',
    help: '1 while this node hears fewer than half of the members, and therefore removes no instances for two hours.',
  },
  diskFree: {
    name: 'rollcall_disk_free_bytes',
    unit: 'bytes',
    help: 'Space that the node can still use on the disk of its data folder; 0 if it cannot be read.',
  },
  diskSize: {
    name: 'rollcall_disk_size_bytes',
    unit: 'bytes',
    help: 'Size of the disk of the data folder.',
  },
  eventLoopDelay: {
    name: 'rollcall_event_loop_delay_seconds',
    unit: 'seconds',
    help: 'Delay of timers in the event loop: 99th percentile since the last scrape.',
  },
  ...CATALOG_GAUGES,
  ...AUDIT_AND_BACKUP_GAUGES,
  ...CHECK_GAUGES,
} as const satisfies Record<string, MetricDefinition>

/** Gauges with a value for each peer or worker group. Those that were removed have none. */
export const LABELLED_GAUGES = {
  peerOutbox: {
    name: 'rollcall_peer_outbox_records',
    unit: 'records',
    label: 'peer',
    help: 'Records that are queued for the peer.',
  },
  peerLag: {
    name: 'rollcall_peer_lag_seconds',
    unit: 'seconds',
    label: 'peer',
    help: 'Age of the oldest record that is queued for the peer. For a lost peer, the time since its last heartbeat.',
  },
  zoneReachable: {
    name: 'rollcall_zone_reachable',
    unit: 'zones',
    label: 'zone',
    help: '1 while this node receives the changes of the other zone, otherwise 0.',
  },
  zoneLag: {
    name: 'rollcall_zone_lag_seconds',
    unit: 'seconds',
    label: 'zone',
    help: 'This node has all changes of the other zone that are older than this. Up to 3 is normal.',
  },
  zoneInstances: {
    name: 'rollcall_zone_instances',
    unit: 'instances',
    label: 'zone',
    help: 'Instances of the other zone that this node shows.',
  },
  peerSilence: {
    name: 'rollcall_peer_silence_seconds',
    unit: 'seconds',
    label: 'peer',
    help: 'Time since the last heartbeat of the peer; absent before the first one. After 5 seconds the peer counts as lost.',
  },
  groupMembers: {
    name: 'rollcall_group_members',
    unit: 'members',
    label: 'group',
    help: 'Members of the worker group.',
  },
  groupDesiredMembers: {
    name: 'rollcall_group_desired_members',
    unit: 'members',
    label: 'group',
    help: 'Members that the worker group should have; only for groups with `elastic`.',
  },
  groupUnassigned: {
    name: 'rollcall_group_unassigned_shards',
    unit: 'shards',
    label: 'group',
    help: 'Shards of the worker group on which no member works.',
  },
  groupFailing: {
    name: 'rollcall_group_failing_shards',
    unit: 'shards',
    label: 'group',
    help: 'Shards of the worker group on which the work fails and is retried. `rollcall group get GROUP` shows the errors.',
  },
  ...FILE_LABELLED_GAUGES,
  ...RISK_GAUGES,
} as const satisfies Record<string, LabelledDefinition>

export const COUNTERS = {
  cancels: {
    name: 'rollcall_cancels_total',
    unit: 'instances',
    help: 'Instances that a request to this node cancelled.',
  },
  evictions: {
    name: 'rollcall_evictions_total',
    unit: 'instances',
    help: 'Instances that this node evicted because their deadline had passed.',
  },
  hidden: {
    name: 'rollcall_hidden_total',
    unit: 'instances',
    help: 'Instances that this node hid because it lost their home node.',
  },
  claims: {
    name: 'rollcall_claims_total',
    unit: 'instances',
    help: 'Instances that this node took over as their home.',
  },
  changes: {
    name: 'rollcall_changes_total',
    unit: 'changes',
    help: 'Visible changes that were sent to watchers and long polls.',
  },
  stallSeconds: {
    name: 'rollcall_stall_seconds_total',
    unit: 'seconds',
    help: 'Time for which this process was blocked or suspended. Deadlines were extended by it.',
  },
  selfFences: {
    name: 'rollcall_self_fences_total',
    unit: 'stalls',
    help: 'Stalls after which this node took a new incarnation, because they were too long.',
  },
  peerRecordsSent: {
    name: 'rollcall_peer_records_sent_total',
    unit: 'records',
    help: 'Records that were sent to peers, including repeats.',
  },
  peerRecordsMerged: {
    name: 'rollcall_peer_records_merged_total',
    unit: 'records',
    help: 'Records of peers that changed the table of this node.',
  },
  peerRenewalsForwarded: {
    name: 'rollcall_peer_renewals_forwarded_total',
    unit: 'renewals',
    help: 'Renewals that this node forwarded to the home of their instance.',
  },
  peerRenewalsDelivered: {
    name: 'rollcall_peer_renewals_delivered_total',
    unit: 'renewals',
    help: 'Renewals that other nodes forwarded to this node.',
  },
  peerOutboxOverflows: {
    name: 'rollcall_peer_outbox_overflows_total',
    unit: 'outboxes',
    help: 'Outboxes that were full and were dropped. The node synchronizes with the peer instead.',
  },
  zoneMessagesSent: {
    name: 'rollcall_zone_messages_sent_total',
    unit: 'messages',
    help: 'Messages to nodes of other zones.',
  },
  zoneBytesSent: {
    name: 'rollcall_zone_sent_bytes_total',
    unit: 'bytes',
    help: 'Size of the messages to nodes of other zones.',
  },
  ...CATALOG_COUNTERS,
  ...SENTINEL_COUNTERS,
  ...AUDIT_AND_BACKUP_COUNTERS,
  ...DNS_COUNTERS,
} as const satisfies Record<string, MetricDefinition>

export const SPLIT_COUNTERS = {
  registrations: {
    name: 'rollcall_registrations_total',
    unit: 'requests',
    help: 'Registrations. renewed: the content was unchanged; superseded: rejected, because a newer process owns the instance.',
    label: 'outcome',
    values: REGISTER_OUTCOMES,
  },
  renewals: {
    name: 'rollcall_renewals_total',
    unit: 'renewals',
    help: 'Renewals; each one in a bulk request counts. missing: the client has to register again.',
    label: 'outcome',
    values: RENEW_OUTCOMES,
  },
  watcherResyncs: {
    name: 'rollcall_watcher_resyncs_total',
    unit: 'resyncs',
    help: 'Watchers that had to start over from a snapshot.',
    label: 'reason',
    values: RESYNC_CAUSES,
  },
  warmStartWrites: {
    name: 'rollcall_warm_start_writes_total',
    unit: 'writes',
    help: 'Writes of the warm-start file.',
    label: 'outcome',
    values: WRITE_OUTCOMES,
  },
  peerMessagesSent: {
    name: 'rollcall_peer_messages_sent_total',
    unit: 'messages',
    help: 'Messages to peers. relay: on behalf of a node that cannot reach the peer.',
    label: 'kind',
    values: PEER_MESSAGES,
  },
  peerMessagesReceived: {
    name: 'rollcall_peer_messages_received_total',
    unit: 'messages',
    help: 'Messages from peers.',
    label: 'kind',
    values: PEER_MESSAGES,
  },
  peerRefusals: {
    name: 'rollcall_peer_refusals_total',
    unit: 'channels',
    help: 'Connections of other nodes that this node rejected.',
    label: 'reason',
    values: PEER_REFUSALS,
  },
  peerRecordsRefused: {
    name: 'rollcall_peer_records_refused_total',
    unit: 'records',
    help: 'Records of peers that were rejected. future: the timestamp is more than a day ahead of the clock of this node; old: no node has confirmed the record recently.',
    label: 'reason',
    values: RECORD_REFUSALS,
  },
  peerSyncs: {
    name: 'rollcall_peer_syncs_total',
    unit: 'syncs',
    help: 'Comparisons of the whole table with a peer. repaired: differences were found and sent; failed: the peer was lost or did not answer.',
    label: 'outcome',
    values: SYNC_ENDS,
  },
  ...CATALOG_SPLIT_COUNTERS,
  ...DNS_SPLIT_COUNTERS,
  ...CHECK_COUNTERS,
} as const satisfies Record<string, SplitDefinition>

export const HTTP_REQUESTS = {
  name: 'rollcall_http_requests_total',
  unit: 'requests',
  help: 'Answered requests. route: the pattern, or unmatched.',
  labels: ['method', 'route', 'status'],
} as const

export const HTTP_DURATIONS = {
  name: 'rollcall_http_request_duration_seconds',
  unit: 'seconds',
  help: 'Time from the first byte of a request to the last byte of its response. Excludes streams and long polls.',
  labels: ['method', 'route'],
  buckets: [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
} as const
