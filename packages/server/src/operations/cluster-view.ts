/**
 * The cluster as the APIs see it.
 *
 * @module
 */

import type { ZoneView } from '@rollcall/protocol'
import type { ClusterStatus, MemberStatus } from '../instances/index.ts'

export interface ClusterNode extends MemberStatus {
  /** Whether the node has a member of the catalog with a vote. */
  readonly hasVote?: boolean
  /** Whether the node still has a vote, although the instance plane no longer counts it. */
  readonly isStopped?: boolean
  /**
   * With `isStopped`: whether the node has announced its stop. If not, it may be running behind a
   * closed port.
   */
  readonly hasLeft?: boolean
}

export interface ClusterView {
  /** Whether the cluster has members besides this node. */
  readonly hasOthers: boolean
  status(): ClusterStatus
  /** All members, including this node, stopped voters and recently removed nodes. */
  members(): readonly ClusterNode[]
  /**
   * Removes a member, which may be this node. `left`: the member is alive and was asked to leave.
   * `dead`: the member was not reachable. Throws `member_not_found`.
   */
  removeMember(node: string): 'left' | 'dead'
  /** The other zones. */
  zones(): readonly ZoneView[]
  /**
   * Removes another zone. Throws `member_not_found`, or `not_empty` while nodes of the zone run.
   */
  removeZone(zone: string): void
}

/** The part of the cluster that clients need to choose a node, and to judge its answers. */
export interface ClusterHealth {
  readonly members: number
  readonly alive: number
  readonly isIsolated: boolean
  /** The ids of the members that this node does not reach. */
  readonly lost: readonly string[]
  readonly unreachableZones: readonly string[]
}

export function healthOf(cluster: ClusterView): ClusterHealth {
  const { members, alive, minority } = cluster.status()
  return {
    members,
    alive,
    isIsolated: minority,
    lost: cluster.members().flatMap(({ id, state }) => (state === 'lost' ? id : [])),
    unreachableZones: cluster.zones().flatMap(({ zone, reachable }) => (reachable ? [] : zone)),
  }
}
