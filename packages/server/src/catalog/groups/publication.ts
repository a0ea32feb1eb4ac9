/**
 * The commit that publishes a plan of a group.
 *
 * @module
 */

import type { Commit, Operation } from '../engine.ts'
import { unchanged } from '../engine/commit-parts.ts'
import { encodeJson } from '../engine/json-value.ts'
import { groupPublicationKey, groupPartKey } from '../key-schema.ts'
import { GROUP_LIMITS } from '../limits.ts'
import { encodeAssignment, NEW, type Assignment, type PublicationRecord } from './group-records.ts'
import type { GroupEntry } from './group-table.ts'
import { put } from './group-writes.ts'
import type { GroupPlan } from './plan.ts'

export interface Publication extends Pick<GroupPlan, 'changed'> {
  /** The shards whose checkpoints are deleted. */
  readonly forgotten?: readonly string[]
  readonly atMs: number
  readonly desired: PublicationRecord['desired']
  readonly admitted: PublicationRecord['admitted']
}

/**
 * The maximum size of the assignments in one commit. The rest of the commit's limit is left for
 * keys and the publication record.
 */
const ASSIGNMENTS_BYTES = 1_024 * 1_024
/** Checkpoints that one commit deletes. */
const FORGOTTEN_AT_ONCE = 1_000

/**
 * Builds the commit for a publication. The commit succeeds only if no other coordinator has
 * published in the meantime. A large plan is written only in part, since each assignment is valid
 * without the others; the next plan contains the rest.
 */
export function publicationOf(
  name: string,
  { assignments, acks, published: last }: GroupEntry,
  { changed, forgotten = [], atMs, desired, admitted }: Publication,
): Commit {
  const operations: Operation[] = forgotten
    .slice(0, FORGOTTEN_AT_ONCE)
    .map((shard) => ({ kind: 'delete', key: groupPartKey(name, 'checkpoint', shard) }))
  const written: Assignment[] = []
  let bytes = 0
  for (const [member, assignment] of changed) {
    const key = groupPartKey(name, 'assignment', member)
    const value = assignment && encodeAssignment(assignment)
    bytes += value?.length ?? 0
    const isWritten = value !== undefined && (written.length === 0 || bytes <= ASSIGNMENTS_BYTES)
    if (isWritten && assignment) {
      written.push(assignment)
      operations.push(put(key, value))
    }
    const endedInc = assignments.get(member)?.inc
    if (endedInc === undefined || endedInc === assignment?.inc) continue
    // The ended membership's shards may be granted in this commit, so its assignment must not
    // remain.
    if (!isWritten) operations.push({ kind: 'delete', key })
    // The member may confirm that it has stopped while this commit is in flight.
    if ((acks.get(member)?.inc ?? endedInc) === endedInc) {
      operations.push({ kind: 'delete', key: groupPartKey(name, 'ack', member) })
    }
  }
  const generation = (last?.generation ?? 0) + 1
  const change = { generation, atMs, ...tally(written, generation) }
  const recent = [change, ...(last?.recent ?? [])].slice(0, GROUP_LIMITS.recent)
  const record: PublicationRecord = { generation, recent, desired, admitted }
  const key = groupPublicationKey(name)
  return {
    compares: [unchanged(key, last?.revision ?? 0)],
    then: [put(key, encodeJson(record)), ...operations],
  }
}

function tally(written: readonly Assignment[], generation: number) {
  let granted = 0
  let revoked = 0
  for (const { shards, revoking } of written) {
    for (const { token } of shards.values()) if (token === NEW) granted += 1
    for (const { since } of revoking.values()) if (since === generation) revoked += 1
  }
  return { granted, revoked }
}
