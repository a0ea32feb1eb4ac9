/**
 * The options of scheduled backups.
 *
 * @module
 */

import { durationMsOf } from '@rollcall/protocol'
import { limit, optionalPath, text } from '../field-notes.ts'

export const BACKUP_FIELDS = {
  backupDir: optionalPath({
    agreement: 'own',
    description:
      'Directory to which the node writes backups of the catalog, preferably on a different disk from `data`. Several nodes may share the directory.',
    placeholder: 'DIR',
    changing: 'The backups in the old directory stay, and are no longer deleted.',
  }),
  backupEvery: text({
    agreement: 'own',
    default: '6h',
    pattern: '^[1-9][0-9]{0,5}[smhd]$',
    description: 'Time between two backups in `backupDir`.',
    placeholder: 'INTERVAL',
    form: 'a whole number with one of the units s, m, h or d, such as 6h',
    changing:
      'A restore loses the changes since the last backup, which can be as old as this interval.',
  }),
  backupKeep: limit(28, {
    agreement: 'own',
    maximum: 10_000,
    description:
      'Number of its own backups that the node keeps in `backupDir`. It deletes older ones.',
    placeholder: 'COUNT',
    unit: 'files',
    raising: 'The backups use more disk space.',
    lowering:
      'A mistake has to be noticed sooner, while a backup from before the mistake still exists.',
  }),
}

/** Converts `backupEvery` to milliseconds. The value must have passed the schema. */
export function backupEveryMs({ backupEvery }: { readonly backupEvery: string }): number {
  return durationMsOf(backupEvery) ?? Number.NaN
}
