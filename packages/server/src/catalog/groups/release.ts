/**
 * Which shards a member has released, according to its acknowledgement.
 *
 * @module
 */

import type { Ack, Assignment, Revocation } from './group-records.ts'

/** Returns the acknowledgement of one membership of a member. */
export function ackOf<Stored extends Ack>(
  acks: ReadonlyMap<string, Stored>,
  member: string,
  inc: number,
): Stored | undefined {
  const ack = acks.get(member)
  return ack?.inc === inc ? ack : undefined
}

/** Returns the revoked shards that the member has not released yet. */
export function unreleased(
  assignment: Assignment | undefined,
  ack: Ack | undefined,
): Map<string, Revocation> {
  const { generation: done = 0, report } = ack ?? {}
  const stopping = new Set(report?.stopping)
  const reported = report?.isLeaving ? Infinity : (report?.generation ?? 0)
  return new Map(
    [...(assignment?.revoking ?? [])].filter(
      ([shard, { since }]) => since > done && (since > reported || stopping.has(shard)),
    ),
  )
}
