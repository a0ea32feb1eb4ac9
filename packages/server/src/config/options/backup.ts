/**
 * The options of scheduled backups.
 *
 * @module
 */

import { durationMsOf } from '@rollcall/protocol'
import { limit, optionalPath, text } from '../field-notes.ts'

export const BACKUP_FIELDS = {
  backupDir: optionalPath({
    description:
      'Directory to which the node writes backups of the catalog, best on another disk than `data`. Nodes may share it.',
    placeholder: 'DIR',
    changing: 'The backups in the old directory stay, and are no longer deleted.',
  }),
  backupEvery: text({
    default: '6h',
    pattern: '^[1-9][0-9]{0,5}[smhd]$',
    description: 'Time between two backups in `backupDir`.',
    placeholder: 'INTERVAL',
    form: 'a whole number with one of the units s, m, h or d, such as 6h',
    changing: 'A restore loses the changes of up to this time.',
  }),
  backupKeep: limit(28, {
    maximum: 10_000,
    description: 'Backups of this node that stay in `backupDir`. The node deletes older ones.',
    placeholder: 'COUNT',
    unit: 'files',
    raising: 'The backups use more disk space.',
    lowering: 'A mistake has to be noticed sooner, while a backup from before it exists.',
  }),
}

/** Converts `backupEvery` to milliseconds. The value must have passed the schema. */
export function backupEveryMs({ backupEvery }: { readonly backupEvery: string }): number {
  return durationMsOf(backupEvery) ?? Number.NaN
}
