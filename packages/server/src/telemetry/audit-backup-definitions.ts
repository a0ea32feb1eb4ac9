/**
 * The metrics of the audit log and of scheduled backups.
 *
 * @module
 */

import type { MetricDefinition } from './definition.ts'

export const BACKUP_GAUGES = {
  backupLastSuccess: {
    name: 'rollcall_backup_last_success_timestamp_seconds',
    unit: 'seconds',
    help: 'Time of the newest verified backup of this node in --backup-dir, also from before its start. 0 if there is none.',
  },
  backupInterval: {
    name: 'rollcall_backup_interval_seconds',
    unit: 'seconds',
    help: 'The value of --backup-every. 0 on a node without --backup-dir.',
  },
} as const satisfies Record<string, MetricDefinition>

export const AUDIT_AND_BACKUP_COUNTERS = {
  accessRefusals: {
    name: 'rollcall_access_refusals_total',
    unit: 'requests',
    help: 'Requests that were refused because of their credentials, their rights, or the site of their page.',
  },
  auditDropped: {
    name: 'rollcall_audit_dropped_total',
    unit: 'lines',
    help: 'Lines that are missing in the audit log, because it could not be written, or not fast enough.',
  },
  backupFailures: {
    name: 'rollcall_backup_failures_total',
    unit: 'backups',
    help: 'Scheduled backups that failed.',
  },
} as const satisfies Record<string, MetricDefinition>
