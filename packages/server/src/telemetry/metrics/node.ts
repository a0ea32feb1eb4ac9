/**
 * The metrics of the node itself: its disk, memory, files, audit log, backups and risks.
 *
 * @module
 */

import { counter, gauge, labelledGauge, splitCounter } from './kinds.ts'

export const NODE_METRICS = {
  diskFree: gauge({
    name: 'rollcall_disk_free_bytes',
    help: 'Space that the node can still use on the disk of its data folder; 0 if it cannot be read.',
  }),
  diskSize: gauge({
    name: 'rollcall_disk_size_bytes',
    help: 'Size of the disk of the data folder.',
  }),
  memoryLive: gauge({
    name: 'rollcall_memory_live_bytes',
    help: 'Objects and buffers that were live after the last full garbage collection.',
  }),
  memoryStored: gauge({
    name: 'rollcall_memory_stored_bytes',
    help: 'Live memory without the working memory: the stored data and the program itself. The node compares this with its limit before it accepts a write.',
  }),
  memoryWorking: labelledGauge({
    name: 'rollcall_memory_working_bytes',
    label: 'part',
    help: 'Estimated memory that is not stored data, such as cached answers and connections. A node that is short of memory frees it.',
  }),
  memoryLimit: gauge({
    name: 'rollcall_memory_limit_bytes',
    help: 'Memory limit of the node: the heap limit, or the part of the memory of the container or machine that is allotted to the node, whichever is less.',
  }),
  memoryFull: labelledGauge({
    name: 'rollcall_memory_full',
    unit: '0 or 1',
    label: 'growth',
    help: '1 while the node refuses new `data`, `leases` or `instances`, because it or another node lacks the memory.',
  }),
  memoryRefusals: splitCounter({
    name: 'rollcall_memory_refusals_total',
    unit: 'writes',
    help: 'Writes that the node refused for lack of memory.',
    label: 'growth',
    values: ['data', 'leases', 'instances'],
  }),
  eventLoopDelay: gauge({
    name: 'rollcall_event_loop_delay_seconds',
    help: 'Delay of timers in the event loop: 99th percentile since the last scrape.',
  }),
  optionsPending: gauge({
    name: 'rollcall_options_awaiting_restart',
    unit: 'options',
    help: 'Options that had changed at the last reload, but take effect only after a restart.',
  }),
  certificateExpiry: labelledGauge({
    name: 'rollcall_tls_certificate_expiry_timestamp_seconds',
    label: 'file',
    help: 'When the certificates in use expire, in Unix time: the earliest expiry in `tls-cert`, and the latest expiry in `tls-client-ca`. Absent without the option.',
  }),
  tokenExpiry: labelledGauge({
    name: 'rollcall_token_expiry_timestamp_seconds',
    label: 'principal',
    help: 'The earliest expiry date among the tokens of a principal in the access file, in Unix time. Only for the 100 principals with the earliest dates.',
  }),
  fileProblems: labelledGauge({
    name: 'rollcall_file_problems',
    unit: '0 or 1',
    label: 'file',
    help: '1 while the file of `access` or a file of `tls` is unusable, so that the node uses the last good version and could not start again. Absent without the option. `config` is the configuration file at the last reload.',
  }),
  auditUnwritten: gauge({
    name: 'rollcall_audit_unwritten_lines',
    help: 'Lines that wait in memory because the audit log cannot be written.',
  }),
  auditDropped: counter({
    name: 'rollcall_audit_dropped_total',
    unit: 'lines',
    help: 'Lines that are missing in the audit log, because it could not be written, or not fast enough. Starts at the number of lines that were lost when the node last stopped or crashed.',
  }),
  backupLastSuccess: gauge({
    name: 'rollcall_backup_last_success_timestamp_seconds',
    help: 'Time of the newest verified backup of this node in --backup-dir, including backups from before the node started. 0 if there is none.',
  }),
  backupInterval: gauge({
    name: 'rollcall_backup_interval_seconds',
    help: 'The value of --backup-every. 0 on a node without --backup-dir.',
  }),
  backupLostRecords: labelledGauge({
    name: 'rollcall_backup_lost_records',
    label: 'file',
    help: 'Present only while the catalog has lost its data. `file` is the last backup that has the data, and the value is the number of records in that backup.',
  }),
  backupFailures: counter({
    name: 'rollcall_backup_failures_total',
    unit: 'backups',
    help: 'Scheduled backups that failed.',
  }),
  risks: labelledGauge({
    name: 'rollcall_risks',
    label: 'check',
    help: 'Risks that `rollcall doctor` reports for this node and its cluster, by the name of the check.',
  }),
}
