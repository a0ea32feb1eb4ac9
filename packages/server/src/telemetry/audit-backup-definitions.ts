/**
 * The metrics of the audit log and of scheduled backups.
 *
 * @module
 */

import type { MetricDefinition } from './definition.ts'

export const AUDIT_AND_BACKUP_GAUGES = {
  auditUnwritten: {
    name: 'rollcall_audit_unwritten_lines',
    unit: 'lines',
    help: 'Lines that wait in memory because the audit log cannot be written.',
  },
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
    help: 'Lines that are missing in the audit log, because it could not be written, or not fast enough. Starts at the number that the last stop or crash of the node has lost.',
  },
  backupFailures: {
    name: 'rollcall_backup_failures_total',
    unit: 'backups',
    help: 'Scheduled backups that failed.',
  },
} as const satisfies Record<string, MetricDefinition>
