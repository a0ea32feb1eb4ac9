/**
 * Prepares a member's database for a new single-member cluster. The original member responds only
 * with a majority, and exits if it was removed.
 *
 * @module
 */

import { copyFile, mkdir, readdir, rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { Clock } from '@rollcall/runtime'
import { unavailable } from '../../../catalog/engine/refusals.ts'
import { METHODS } from '../client/methods.ts'
import { AnyMember } from './any-member.ts'
import { emptyBucket, zeroValue } from './bolt-file.ts'
import { COPY_SNAPSHOT_ENTRIES, FILES } from './etcd-arguments.ts'

const UNUSED_KEY = { key: Buffer.from('!unused') }

/**
 * Calls `use` with a temporary member folder, which contains only the database of the stopped member
 * in `folder`.
 */
export async function withDatabaseCopy(
  folder: string,
  use: (copy: string) => Promise<void>,
): Promise<void> {
  const copy = `${folder}.copy`
  try {
    await copyDatabase(folder, copy)
    await use(copy)
  } finally {
    await rm(copy, { recursive: true, force: true })
  }
}

/**
 * Makes the member at `url`, which runs the copy in `folder`, take a snapshot. After its next start,
 * it then sends new members its database instead of its log, which lacks the copied content.
 */
export async function forceSnapshot(url: string, folder: string, clock: Clock): Promise<void> {
  using member = new AnyMember([url], clock)
  // etcd writes a snapshot in the background, so the further entries give it time to finish.
  for (let entries = 0; entries < 3 * COPY_SNAPSHOT_ENTRIES; entries += 1) {
    // This request adds an entry to the log, and changes nothing.
    await member.ask(METHODS.txn, { compare: [], success: [{ request_delete_range: UNUSED_KEY }] })
  }
  const files = await readdir(dirname(join(folder, FILES.database)))
  if (files.some((file) => file.endsWith('.snap'))) return
  throw unavailable(
    `etcd has written no snapshot to "${folder}"; check that disk.`,
    'member_failed',
  )
}

async function copyDatabase(from: string, to: string): Promise<void> {
  const source = join(from, FILES.database)
  const copy = join(to, FILES.database)
  await rm(to, { recursive: true, force: true })
  await mkdir(dirname(copy), { recursive: true, mode: 0o700 })
  await copyFile(source, copy)
  // At its second start, the new cluster would find the old members and their alarms.
  for (const bucket of ['members', 'alarm']) await emptyBucket(copy, bucket)
  // etcd skips all log entries up to this index, and the log of a new cluster starts at 1.
  if (await zeroValue(copy, 'meta', 'consistent_index')) return
  throw unavailable(`The database "${source}" is damaged.`, 'member_failed')
}
