/**
 * The metrics of the files that a node reads again.
 *
 * @module
 */

import type { LabelledDefinition, MetricDefinition } from './definition.ts'

export const FILE_GAUGES = {
  optionsPending: {
    name: 'rollcall_options_awaiting_restart',
    unit: 'options',
    help: 'Options that the last reload found changed, and that only a restart applies.',
  },
} as const satisfies Record<string, MetricDefinition>

export const FILE_LABELLED_GAUGES = {
  certificateExpiry: {
    name: 'rollcall_tls_certificate_expiry_timestamp_seconds',
    unit: 'seconds',
    label: 'file',
    help: 'When the certificates in use expire, in Unix time: the first one of `tls-cert`, and the last one of `tls-client-ca`. Absent without the option.',
  },
  fileProblems: {
    name: 'rollcall_file_problems',
    unit: '0 or 1',
    label: 'file',
    help: '1 while the file of `access` or a file of `tls` is unusable, so that the node uses the last good version and could not start again. Absent without the option. `config` is the configuration file at the last reload.',
  },
} as const satisfies Record<string, LabelledDefinition>
