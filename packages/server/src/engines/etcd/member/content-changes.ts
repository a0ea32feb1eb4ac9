/**
 * Counts how the content of a catalog differs from an earlier revision. Comparing revisions is not
 * enough, since each start of a node increases the revision too.
 *
 * @module
 */

import { METHODS } from '../client/methods.ts'
import { decodeGeneration } from '../generation.ts'
import { Keyspace } from '../keyspace.ts'
import type { Ask } from './any-member.ts'

const COUNTED_MAX = 1_000

export interface ContentChanges {
  /** The number of records that were created or overwritten. */
  readonly written: number
  readonly deleted: number
  /** Whether more records were written than counted. Deleted records are then not counted. */
  readonly hasMore: boolean
}

/**
 * Only reads. Returns undefined if the content was replaced since that revision of the engine.
 * Rejects with an `EtcdFailure`, also if etcd has compacted the revision or never had it.
 */
export async function readChangesSince(
  ask: Ask,
  prefix: string,
  since: number,
): Promise<ContentChanges | undefined> {
  const keyspace = new Keyspace(prefix)
  const [active] = (await ask(METHODS.range, { key: keyspace.generation })).kvs
  if (!active) return undefined
  const generation = decodeGeneration(active)
  const revision = since - generation.base
  if (revision < generation.modRevision) return undefined
  const content = keyspace.below(generation.number, '')
  const before = await ask(METHODS.range, { ...content, revision, count_only: true })
  const newer = { min_mod_revision: revision + 1, keys_only: true, limit: COUNTED_MAX }
  // `count` includes the keys that the filter omits.
  const { kvs, more, count } = await ask(METHODS.range, { ...content, ...newer })
  const created = kvs.filter((record) => Number(record.create_revision) > revision).length
  const deleted = more ? 0 : Number(before.count) + created - Number(count)
  return { written: kvs.length, deleted, hasMore: more }
}
