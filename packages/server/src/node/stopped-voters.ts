/**
 * Shows the nodes that were stopped, but whose catalog members still have a vote.
 *
 * The instance plane forgets a node that stops, so that the remaining nodes are not isolated. The
 * catalog still needs that node for its majority, so operators must see that it is missing.
 *
 * @module
 */

import type { ClusterNode, ClusterView } from '../operations/cluster-view.ts'

export interface VoterSource {
  /** The id of this node. */
  readonly node: string
  readonly zone: string
  /** The ids of the nodes whose members have a vote. */
  readonly voters: () => readonly string[]
}

/**
 * Adds the stopped voters to the list and the count of members. They do not affect whether the node
 * is isolated.
 */
export function withStoppedVoters(plane: ClusterView, voting: VoterSource): ClusterView {
  const members = (): ClusterNode[] => membersOf(plane.members(), voting)
  return {
    get hasOthers() {
      return plane.hasOthers
    },
    status: () => {
      const status = plane.status()
      const stopped = members().filter(({ isStopped }) => isStopped)
      return { ...status, members: status.members + stopped.length }
    },
    members,
    removeMember: (node) => plane.removeMember(node),
    zones: () => plane.zones(),
    removeZone: (zone) => {
      plane.removeZone(zone)
    },
  }
}

function membersOf(known: readonly ClusterNode[], voting: VoterSource): ClusterNode[] {
  // A member has no name before its first start.
  const voters = voting.voters().filter((id) => id !== '')
  // A node that starts has not registered itself yet.
  const forgotten = voters
    .filter((id) => id !== voting.node && !known.some((member) => member.id === id))
    .map((id) => forgottenMember(id, voting.zone))
  return [...known, ...forgotten]
    .map((member) => (voters.includes(member.id) ? asVoter(member) : member))
    .toSorted((left, right) => (left.id < right.id ? -1 : 1))
}

function asVoter(member: ClusterNode): ClusterNode {
  const isCounted = member.state !== 'removed' && member.replacedBy === undefined
  const hasLeft = member.state === 'removed' && member.address !== ''
  return { ...member, hasVote: true, isStopped: !isCounted && !member.self, hasLeft }
}

/**
 * Describes a voter whose tombstone has expired, or that this node has not met since it started.
 */
function forgottenMember(id: string, zone: string): ClusterNode {
  return {
    id,
    address: '',
    scheme: 'http',
    zone,
    incarnation: 0,
    self: false,
    state: 'removed',
    replacedBy: undefined,
    lastHeardMs: undefined,
    outbox: 0,
    lag: 0,
    digestEqual: undefined,
    clockOffsetMs: undefined,
  }
}
