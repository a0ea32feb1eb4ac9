/**
 * The metrics of the catalog plane, of its engine, and of the etcd of this node.
 *
 * @module
 */

import { counter, gauge, histogram, splitCounter } from './kinds.ts'

export const CATALOG_METRICS = {
  catalogRevision: gauge({
    name: 'rollcall_catalog_revision',
    unit: 'revisions',
    help: 'Newest revision of the catalog that this node knows.',
  }),
  catalogViewLag: gauge({
    name: 'rollcall_catalog_view_lag_revisions',
    help: 'Revisions that the view of this node has not applied yet.',
  }),
  catalogStale: gauge({
    name: 'rollcall_catalog_stale_seconds',
    help: 'Time since the view last received changes from the engine; 0 while it follows the engine.',
  }),
  catalogBroken: gauge({
    name: 'rollcall_catalog_broken',
    unit: '0 or 1',
    help: '1 while the catalog cannot be written or read. Service discovery keeps working.',
  }),
  catalogKeys: gauge({
    name: 'rollcall_catalog_keys',
    help: 'Keys that clients wrote.',
  }),
  catalogLeases: gauge({
    name: 'rollcall_catalog_leases',
    help: 'Live leases.',
  }),
  catalogBytes: gauge({
    name: 'rollcall_catalog_bytes',
    help: 'Disk space that the catalog uses.',
  }),
  memberConfigured: gauge({
    name: 'rollcall_member_configured',
    unit: '0 or 1',
    help: '1 on a node with `--raft`, whose etcd should run.',
  }),
  memberRunning: gauge({
    name: 'rollcall_member_running',
    unit: '0 or 1',
    help: '1 while the etcd of this node serves requests. On a node without `--raft`, this and all other metrics of the etcd member are 0.',
  }),
  memberRestarts: gauge({
    name: 'rollcall_member_restarts',
    help: 'Restarts of the etcd of this node after it exited, counted since the node started.',
  }),
  memberBytes: gauge({
    name: 'rollcall_member_database_bytes',
    help: 'Size of the database of the etcd of this node.',
  }),
  memberMemory: gauge({
    name: 'rollcall_member_memory_bytes',
    help: 'Memory of the etcd of this node, without its mapped database file, which the system can evict.',
  }),
  memberMemoryLimit: gauge({
    name: 'rollcall_member_memory_limit_bytes',
    help: 'The part of the memory of the container or machine that is allotted to the etcd of this node.',
  }),
  memberQuota: gauge({
    name: 'rollcall_member_quota_bytes',
    help: 'Maximum size of the database of the etcd of this node. Beyond it, the catalog rejects writes.',
  }),
  memberDamaged: gauge({
    name: 'rollcall_member_damaged',
    unit: '0 or 1',
    help: '1 if this node has stopped its etcd, because its database differs from the majority of the members.',
  }),
  memberDisputed: gauge({
    name: 'rollcall_member_disputed',
    unit: '0 or 1',
    help: '1 if the database of the etcd of this node differs from another member, and no majority shows which is damaged.',
  }),
  memberVerified: gauge({
    name: 'rollcall_member_verified_timestamp_seconds',
    help: 'When the database of the etcd of this node last agreed with a majority of the members; 0 if it has not since the node started.',
  }),
  memberAlarms: gauge({
    name: 'rollcall_member_alarms',
    help: 'Alarms of all members of the catalog. etcd raises one when a database is full.',
  }),
  catalogRefusals: splitCounter({
    name: 'rollcall_catalog_refusals_total',
    unit: 'commits',
    help: 'Commits that the engine rejected, or whose outcome is unknown.',
    label: 'code',
    // Any further error code counts as `other`.
    values: [
      'limit_exceeded',
      'invalid_argument',
      'lease_not_found',
      'unavailable',
      'engine_full',
      'generation_changed',
      'outcome_unknown',
      'shutting_down',
      'other',
    ],
  }),
  catalogViews: splitCounter({
    name: 'rollcall_catalog_views_total',
    help: 'Times that this node built its view (its in-memory copy of the catalog) by reading the whole catalog.',
    label: 'why',
    values: ['start', 'restored', 'compacted'],
  }),
  catalogBehind: counter({
    name: 'rollcall_catalog_behind_total',
    unit: 'writes',
    help: 'Writes that were acknowledged before the view of this node contained them.',
  }),
  catalogWatchBreaks: counter({
    name: 'rollcall_catalog_watch_breaks_total',
    help: 'Times that the watch on the storage engine, which keeps the view current, was interrupted. The node then starts the watch again.',
  }),
  leasesExpired: counter({
    name: 'rollcall_leases_expired_total',
    unit: 'leases',
    help: 'Leases that expired because no client kept them alive.',
  }),
  leaseExpiryLag: gauge({
    name: 'rollcall_lease_expiry_lag_seconds',
    help: 'The longest time for which a lease in etcd has been waiting for this node to check whether it has expired. One node checks all leases; the others report 0.',
  }),
  commitSeconds: histogram({
    name: 'rollcall_catalog_commit_seconds',
    help: 'Duration of a commit of the catalog, until it is on disk.',
    buckets: [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
  }),
  commitGroup: histogram({
    name: 'rollcall_catalog_group_commits',
    help: 'Commits that were written to disk together.',
    buckets: [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1_024],
  }),
}
