/**
 * The metrics of the catalog: name, unit, help.
 *
 * @module
 */

import type { HistogramDefinition, MetricDefinition, SplitDefinition } from './definition.ts'

/** Error codes of rejected commits; any further code counts as `other`. */
export const COMMIT_REFUSALS = [
  'limit_exceeded',
  'invalid_argument',
  'lease_not_found',
  'unavailable',
  'engine_full',
  'generation_changed',
  'outcome_unknown',
  'shutting_down',
  'other',
] as const
export type CommitRefusal = (typeof COMMIT_REFUSALS)[number]

/** Why the view was built. */
export const VIEW_BUILDS = ['start', 'restored', 'compacted'] as const
export type ViewBuild = (typeof VIEW_BUILDS)[number]

export const CATALOG_GAUGES = {
  catalogRevision: {
    name: 'rollcall_catalog_revision',
    unit: 'revisions',
    help: 'Newest revision of the catalog that this node knows.',
  },
  catalogViewLag: {
    name: 'rollcall_catalog_view_lag_revisions',
    unit: 'revisions',
    help: 'Revisions that the view of this node has not applied yet.',
  },
  catalogStale: {
    name: 'rollcall_catalog_stale_seconds',
    unit: 'seconds',
    help: 'Time since the view last received changes from the engine; 0 while it follows the engine.',
  },
  catalogBroken: {
    name: 'rollcall_catalog_broken',
    unit: '0 or 1',
    help: '1 while the catalog cannot be written or read. Service discovery keeps working.',
  },
  catalogKeys: {
    name: 'rollcall_catalog_keys',
    unit: 'keys',
    help: 'Keys that clients wrote.',
  },
  catalogLeases: {
    name: 'rollcall_catalog_leases',
    unit: 'leases',
    help: 'Live leases.',
  },
  catalogBytes: {
    name: 'rollcall_catalog_bytes',
    unit: 'bytes',
    help: 'Disk space that the catalog uses.',
  },
  memberConfigured: {
    name: 'rollcall_member_configured',
    unit: '0 or 1',
    help: '1 on a node with `--raft`, whose etcd should run.',
  },
  memberRunning: {
    name: 'rollcall_member_running',
    unit: '0 or 1',
    help: '1 while the etcd of this node serves requests. 0 on a node without `--raft`, as all metrics of the member.',
  },
  memberRestarts: {
    name: 'rollcall_member_restarts',
    unit: 'restarts',
    help: 'Restarts of the etcd of this node after it ended, since the start of the node.',
  },
  memberBytes: {
    name: 'rollcall_member_database_bytes',
    unit: 'bytes',
    help: 'Size of the database of the etcd of this node.',
  },
  memberQuota: {
    name: 'rollcall_member_quota_bytes',
    unit: 'bytes',
    help: 'Maximum size of that database. Beyond it, the catalog rejects writes.',
  },
  memberAlarms: {
    name: 'rollcall_member_alarms',
    unit: 'alarms',
    help: 'Alarms of all members of the catalog: for a full database, or for damaged data.',
  },
  kvWatchers: {
    name: 'rollcall_kv_watchers',
    unit: 'watchers',
    help: 'Open watch streams that watch keys.',
  },
  nsWatchers: {
    name: 'rollcall_ns_watchers',
    unit: 'watchers',
    help: 'Open watch streams that watch namespaces.',
  },
  machinesHeldBack: {
    name: 'rollcall_machines_held_back',
    unit: 'machines',
    help: 'Machines that are absent for long enough, but not marked dead because too many are absent at once.',
  },
} as const satisfies Record<string, MetricDefinition>

export const CATALOG_COUNTERS = {
  catalogBehind: {
    name: 'rollcall_catalog_behind_total',
    unit: 'writes',
    help: 'Writes that were acknowledged before the view of this node contained them.',
  },
  catalogWatchBreaks: {
    name: 'rollcall_catalog_watch_breaks_total',
    unit: 'breaks',
    help: 'Interruptions after which the view followed the engine again.',
  },
  leasesExpired: {
    name: 'rollcall_leases_expired_total',
    unit: 'leases',
    help: 'Leases that expired because no client kept them alive.',
  },
} as const satisfies Record<string, MetricDefinition>

export const CATALOG_SPLIT_COUNTERS = {
  catalogRefusals: {
    name: 'rollcall_catalog_refusals_total',
    unit: 'commits',
    help: 'Commits that the engine rejected, or whose outcome is unknown.',
    label: 'code',
    values: COMMIT_REFUSALS,
  },
  catalogViews: {
    name: 'rollcall_catalog_views_total',
    unit: 'views',
    help: 'Views that were built from the whole catalog.',
    label: 'why',
    values: VIEW_BUILDS,
  },
} as const satisfies Record<string, SplitDefinition>

export const CATALOG_HISTOGRAMS = {
  commitSeconds: {
    name: 'rollcall_catalog_commit_seconds',
    unit: 'seconds',
    help: 'Duration of a commit of the catalog, until it is on disk.',
    buckets: [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
  },
  commitGroup: {
    name: 'rollcall_catalog_group_commits',
    unit: 'commits',
    help: 'Commits that were written to disk together.',
    buckets: [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1_024],
  },
} as const satisfies Record<string, HistogramDefinition>
