/**
 * What the acknowledgement of a member says about its shards: which it has released, and which fail.
 *
 * @module
 */

import type { Ack, Assignment, Revocation, Report } from './group-records.ts'
import type { GroupEntry } from './group-table.ts'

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

/** Returns the last report of a member that is present. */
export function reportOf({ members, acks }: GroupEntry, member: string): Report | undefined {
  return ackOf(acks, member, members.get(member)?.inc ?? 0)?.report
}

/** Returns how many shards of a group fail. */
export function failingOf(group: GroupEntry): number {
  let failing = 0
  for (const member of group.acks.keys()) failing += reportOf(group, member)?.failing ?? 0
  return failing
}
