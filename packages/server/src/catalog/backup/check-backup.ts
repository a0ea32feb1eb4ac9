/**
 * Applies the checks of a restore to a file, without an engine.
 *
 * @module
 */

import { BackupReader } from './backup-reader.ts'

/** Returns the number of keys. Rejects with `invalid_backup`. */
export async function checkBackup(chunks: AsyncIterable<Uint8Array>): Promise<number> {
  const reader = new BackupReader()
  let count = 0
  for await (const chunk of chunks) count += Array.from(reader.take(chunk)).length
  reader.finish()
  return count
}
