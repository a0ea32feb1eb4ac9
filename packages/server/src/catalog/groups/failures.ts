/**
 * The failing shards of a group, as its members have reported them.
 *
 * @module
 */

import type { Report } from './group-records.ts'
import type { GroupEntry } from './group-table.ts'
import { ackOf } from './release.ts'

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
