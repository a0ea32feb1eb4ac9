/**
 * Refuses a change of the members after which the available voters would be no majority.
 *
 * etcd has a similar check, but counts a frozen member as available for five seconds, and removes
 * any member that it believes to be down. Its refusal also names no member.
 *
 * @module
 */

import { unavailable } from '../../../../catalog/engine/refusals.ts'
import type { EtcdMember } from '../../client/messages.ts'

/** Whether a member's etcd responds at this moment. */
export type IsAvailable = (member: EtcdMember) => Promise<boolean>

/** The new member counts as unavailable, so that its failure cannot stop the catalog. */
export async function assertMayGrow(
  voters: readonly EtcdMember[],
  isAvailable: IsAvailable,
): Promise<void> {
  // One of two is no majority, but a cluster must be able to get its second member.
  if (voters.length > 1) await assertMajority(voters, voters.length + 1, isAvailable)
}

/** `remaining` are the voters without the one that is removed. */
export function assertMayShrink(
  remaining: readonly EtcdMember[],
  isAvailable: IsAvailable,
): Promise<void> {
  return assertMajority(remaining, remaining.length, isAvailable)
}

async function assertMajority(
  voters: readonly EtcdMember[],
  total: number,
  isAvailable: IsAvailable,
): Promise<void> {
  const answers = await Promise.all(voters.map((voter) => isAvailable(voter)))
  const silent = voters.filter((_, at) => answers[at] !== true)
  if (voters.length - silent.length > total / 2) return
  const names = silent.map(({ name }) => `"${name}"`).join(', ')
  throw unavailable(
    `This change could leave the catalog without a majority, since these members do not respond: ${names}. If they are running, open their raft ports to this node; otherwise start them. "rollcall doctor" shows which nodes reach them.`,
    'unhealthy',
  )
}
