/**
 * The reasons to doubt that a backup is the right one.
 *
 * @module
 */

import type { BackupSummary } from './backup-reader.ts'
import { STALE_GENERATION } from './format.ts'

export interface RestoreWarnings {
  /** The backup has no data, and the restore deletes some; see `data-records.ts`. */
  readonly isEmptyOverData?: true
  /** The backup was taken without a majority, and may lack the last writes. */
  readonly isStale?: true
}

/** Calls `deletesData` only for an empty backup. */
export async function warningsOf(
  { header, records }: BackupSummary,
  deletesData: () => boolean | Promise<boolean>,
): Promise<RestoreWarnings> {
  return {
    ...(records === 0 && (await deletesData()) && { isEmptyOverData: true }),
    ...(header.generation === STALE_GENERATION && { isStale: true }),
  }
}
