/**
 * The metrics of the risks that `doctor` finds.
 *
 * @module
 */

import type { LabelledDefinition } from './definition.ts'

export const RISK_GAUGES = {
  risks: {
    name: 'rollcall_risks',
    unit: 'risks',
    label: 'check',
    help: 'Risks that `rollcall doctor` reports for this node and its cluster, by the name of the check.',
  },
  backupLostRecords: {
    name: 'rollcall_backup_lost_records',
    unit: 'records',
    label: 'file',
    help: 'Present while the catalog has lost its data: `file` is the last backup with that data, and has so many records.',
  },
} as const satisfies Record<string, LabelledDefinition>
