/**
 * The metrics of the cluster: its members, replication, and other zones.
 *
 * @module
 */

import { counter, gauge, labelledGauge, splitCounter } from './kinds.ts'

const MESSAGE_KINDS = [
  'batch',
  'ack',
  'forward',
  'forward-ack',
  'digest',
  'digest-answer',
  'buckets',
  'buckets-answer',
  'copy',
  'copy-page',
  'relay',
  'zone-follow',
  'zone-page',
  'zone-next',
  'zone-end',
  'zone-notes',
  'zone-write',
] as const

export const CLUSTER_METRICS = {
  members: gauge({
    name: 'rollcall_members',
    unit: 'nodes',
    help: 'Members of the cluster, including this node and stopped nodes with a vote in the catalog. Excludes lost members whose address now belongs to another node.',
  }),
  membersAlive: gauge({
    name: 'rollcall_members_alive',
    unit: 'nodes',
    help: 'Members of the cluster that send heartbeats to this node, including itself.',
  }),
  minority: gauge({
    name: 'rollcall_minority',
    unit: '0 or 1',
    help: '1 while this node hears fewer than half of the members, and therefore removes no instances for two hours.',
  }),
  peerOutbox: labelledGauge({
    name: 'rollcall_peer_outbox_records',
    label: 'peer',
    help: 'Records that are queued for the peer.',
  }),
  peerLag: labelledGauge({
    name: 'rollcall_peer_lag_seconds',
    label: 'peer',
    help: 'Age of the oldest change that the peer has not acknowledged. For a lost peer, the time since its last heartbeat.',
  }),
  peerSilence: labelledGauge({
    name: 'rollcall_peer_silence_seconds',
    label: 'peer',
    help: 'Time since the last heartbeat of the peer; absent before the first one. After 5 seconds the peer counts as lost.',
  }),
  peerMessagesSent: splitCounter({
    name: 'rollcall_peer_messages_sent_total',
    unit: 'messages',
    help: 'Messages to peers. relay: on behalf of a node that cannot reach the peer.',
    label: 'kind',
    values: MESSAGE_KINDS,
  }),
  peerMessagesReceived: splitCounter({
    name: 'rollcall_peer_messages_received_total',
    unit: 'messages',
    help: 'Messages from peers.',
    label: 'kind',
    values: MESSAGE_KINDS,
  }),
  peerRefusals: splitCounter({
    name: 'rollcall_peer_refusals_total',
    unit: 'channels',
    help: 'Connections from other nodes that this node rejected.',
    label: 'reason',
    values: [
      'other_version',
      'secret_missing',
      'wrong_secret',
      'garbage',
      'too_big',
      'silent',
      'browser',
      'id_taken',
      'no_tls',
    ],
  }),
  peerRecordsSent: counter({
    name: 'rollcall_peer_records_sent_total',
    unit: 'records',
    help: 'Records that were sent to peers, including repeats.',
  }),
  peerRecordsMerged: counter({
    name: 'rollcall_peer_records_merged_total',
    unit: 'records',
    help: 'Records from peers that changed the table of this node.',
  }),
  peerRecordsRefused: splitCounter({
    name: 'rollcall_peer_records_refused_total',
    unit: 'records',
    help: 'Records from peers that were rejected. future: the timestamp is more than a day ahead of the clock of this node; old: no node has confirmed the record recently.',
    label: 'reason',
    values: ['future', 'old', 'limit', 'malformed'],
  }),
  peerRenewalsForwarded: counter({
    name: 'rollcall_peer_renewals_forwarded_total',
    unit: 'renewals',
    help: 'Renewals that this node forwarded to the home of their instance.',
  }),
  peerRenewalsDelivered: counter({
    name: 'rollcall_peer_renewals_delivered_total',
    unit: 'renewals',
    help: 'Renewals that other nodes forwarded to this node.',
  }),
  peerSyncs: splitCounter({
    name: 'rollcall_peer_syncs_total',
    help: 'Comparisons of the whole table with a peer. repaired: differences were found and sent; failed: the peer was lost or did not answer.',
    label: 'outcome',
    values: ['equal', 'repaired', 'failed', 'unready'],
  }),
  peerOutboxOverflows: counter({
    name: 'rollcall_peer_outbox_overflows_total',
    unit: 'outboxes',
    help: 'Outboxes (queues of records for a peer) that were dropped because they were full. The node synchronizes with the peer instead.',
  }),
  zoneReachable: labelledGauge({
    name: 'rollcall_zone_reachable',
    unit: 'zones',
    label: 'zone',
    help: '1 while this node receives the changes of the other site, otherwise 0.',
  }),
  zoneLag: labelledGauge({
    name: 'rollcall_zone_lag_seconds',
    label: 'zone',
    help: 'Replication lag: this node has all changes of the other site that are older than this. Up to 3 seconds is normal.',
  }),
  zoneInstances: labelledGauge({
    name: 'rollcall_zone_instances',
    label: 'zone',
    help: 'Instances of the other site that this node shows.',
  }),
  zoneMessagesSent: counter({
    name: 'rollcall_zone_messages_sent_total',
    unit: 'messages',
    help: 'Messages to nodes of other sites.',
  }),
  zoneBytesSent: counter({
    name: 'rollcall_zone_sent_bytes_total',
    help: 'Size of the messages to nodes of other sites.',
  }),
}
