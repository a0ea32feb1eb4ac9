/**
 * Describes the answer of a restore, with the same words in the command and the dashboard.
 *
 * @module
 */

import { groupedCountText } from '../text/words.ts'

/** The singular of each kind that the preview of a restore counts. */
export const DELETED_NOUNS = {
  keys: 'key',
  versions: 'version',
  leases: 'lease',
  sessions: 'session',
  candidates: 'lock or leader candidate',
  namespaces: 'namespace',
  resources: 'resource',
  templates: 'template',
  types: 'type description',
  persistentInstances: 'persistent instance',
  sentinelRules: 'Sentinel rule',
  sentinelMachines: 'Sentinel machine',
  groups: 'worker group',
  workers: 'worker',
  checkpoints: 'checkpoint',
} as const
export type DeletedKind = keyof typeof DELETED_NOUNS

/** The parts of `RestoreAnswer` that are described. */
interface Effects {
  readonly deleted?: Readonly<Record<DeletedKind, number>>
  readonly consulServices?: Readonly<Record<'kept' | 'restored' | 'skipped', number>>
}

/** Returns sentences about deletions and Consul's services. Nodes before 0.4.0 report neither. */
export function restoreEffects({ deleted, consulServices }: Effects): string[] {
  const { kept = 0, restored = 0, skipped = 0 } = consulServices ?? {}
  const services = `Services of Consul's agent API: ${kept} kept as they are, ${restored} from the backup added, ${skipped} from the backup left out.`
  return [
    ...(deleted ? [`The restore would delete ${deletedText(deleted)}.`] : []),
    ...(kept + restored + skipped > 0 ? [services] : []),
  ]
}

/** Completes the preview of a whole restore, which counts only deletions. */
export const RESTORE_REVERTS: string =
  'Every value that has changed since the backup would also return to its old state.'

export const STALE_BACKUP: string =
  'The backup is possibly stale: it was taken while the catalog had no majority, and may lack the last writes.'

const EMPTY_BACKUP =
  'The backup is empty, and replaces data. Nodes that have lost their disks write such backups; an older backup may have the data.'

/** Returns the reasons to doubt that the backup is the right one. */
export function restoreWarnings(
  answer: Readonly<Partial<Record<'isEmptyOverData' | 'isStale', boolean>>>,
): string[] {
  return [
    ...(answer.isEmptyOverData ? [EMPTY_BACKUP] : []),
    ...(answer.isStale ? [STALE_BACKUP] : []),
  ]
}

function deletedText(deleted: Readonly<Record<DeletedKind, number>>): string {
  const parts = Object.entries(DELETED_NOUNS).flatMap(([kind, noun]) => {
    const count = deleted[kind as DeletedKind]
    return count > 0 ? [groupedCountText(count, noun)] : []
  })
  return parts.length > 0 ? parts.join(', ') : 'nothing'
}
