/**
 * Applies the checks of a restore to a file, without an engine.
 *
 * @module
 */

import { BackupReader } from './backup-reader.ts'

export interface BackupContent {
  readonly revision: number
  /** Epoch milliseconds. */
  readonly createdMs: number
  readonly keys: number
  /** Those of the keys that are data; see `data-records.ts`. */
  readonly records: number
}

/** Rejects with `invalid_backup`. */
export async function checkBackup(chunks: AsyncIterable<Uint8Array>): Promise<BackupContent> {
  const reader = new BackupReader()
  let keys = 0
  for await (const chunk of chunks) keys += Array.from(reader.take(chunk)).length
  const { header, records } = reader.finish()
  return { revision: header.revision, createdMs: header.createdAt, keys, records }
}
