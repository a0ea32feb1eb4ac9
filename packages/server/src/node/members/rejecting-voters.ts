/**
 * Finds the voters of the catalog that are running, but have another cluster secret than this node.
 *
 * @module
 */

import type { EtcdMember } from '../../engines/etcd/index.ts'
import { isListening } from '../../http/members/rejection.ts'
import type { MisconfiguredNode } from './admission/misconfigured-nodes.ts'

/**
 * Returns the nodes in `rejecting` that run one of the voters in `members`. A new node with another
 * secret may have the address of a lost voter, so a node counts only if that voter's member is
 * listening.
 */
export async function rejectingVoters(
  rejecting: readonly MisconfiguredNode[],
  members: readonly EtcdMember[],
): Promise<readonly MisconfiguredNode[]> {
  const found = await Promise.all(
    rejecting.map(async (node) => {
      const { id } = node
      const voters = members.filter(({ name, isLearner }) => !isLearner && name === (id ?? name))
      const open = await Promise.all(voters.map(({ peerURLs: [url = ''] }) => isListening(url)))
      return open.includes(true) ? [node] : []
    }),
  )
  return found.flat()
}
