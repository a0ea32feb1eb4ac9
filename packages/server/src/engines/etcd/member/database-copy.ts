/**
 * Prepares a member's database for a new single-member cluster, in which the data can be read. The
 * original member responds only with a majority, and exits when another member tells it that it was
 * removed.
 *
 * @module
 */

import { copyFile, mkdir, rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { unavailable } from '../../../catalog/engine/refusals.ts'
import { zeroValue } from './bolt-file.ts'
import { FILES } from './etcd-arguments.ts'

/**
 * Replaces the folder `to` with a member folder that contains only the database of the stopped
 * member in `from`.
 */
export async function copyDatabase(from: string, to: string): Promise<void> {
  const source = join(from, FILES.database)
  const copy = join(to, FILES.database)
  await rm(to, { recursive: true, force: true })
  await mkdir(dirname(copy), { recursive: true, mode: 0o700 })
  await copyFile(source, copy)
  // etcd skips all log entries up to this index, and the log of a new cluster starts at 1.
  if (await zeroValue(copy, 'meta', 'consistent_index')) return
  throw unavailable(`The database "${source}" is damaged.`, 'member_failed')
}
