/**
 * Decides what a node does when other nodes have a different catalog than its own. Pure.
 *
 * That happens after a recovery, when a first node has lost its disk and founded a cluster again
 * before it met the others, and when `--peers` connects two clusters.
 *
 * @module
 */

import type { ClusterIdentity } from '../../../engines/etcd/index.ts'
import { mayHaveData, type NodeReport } from '../reports.ts'

export interface OwnCluster {
  readonly id: string
  readonly identity: ClusterIdentity
  /** The nodes that have a member in this node's cluster. Empty if this node does not know them. */
  readonly members: readonly string[]
  /** Undefined if this node has no member with data. */
  readonly data: { readonly recoveredAtMs: number } | undefined
}

export type RivalDecision = { readonly reason?: string } &
  /** The cluster was recovered without the member of this node, which has to join anew. */
  (
    | { readonly kind: 'superseded'; readonly by: NodeReport }
    /**
     * The node leaves its cluster for the other node's cluster. No node with a member stays behind.
     */
    | { readonly kind: 'follow'; readonly by: NodeReport & { readonly identity: ClusterIdentity } }
    /** The node refuses writes, and if it is displaced also reads, until an operator has decided. */
    | { readonly kind: 'separate' | 'displaced'; readonly by: NodeReport; readonly reason: string }
  )

/** Returns undefined if the catalog of this node is the valid one. */
export function judgeRivals(
  own: OwnCluster,
  reports: readonly NodeReport[],
): RivalDecision | undefined {
  const recovered = reports.find((other) => supersedes(other, own))
  if (recovered) return { kind: 'superseded', by: recovered }
  const rivals = reports.filter((other) => isOfOtherCluster(other, own))
  const successor = rivals.find((other) => other.hasLeader && mayFollow(own, { other, reports }))
  if (successor) return { kind: 'follow', by: successor }
  const by = rivals.find((other) => yieldsTo(own, { other, reports }))
  if (!by) return undefined
  return isClaimed(own, by)
    ? { kind: 'displaced', by, reason: displaced(by) }
    : { kind: 'separate', by, reason: separate(by) }
}

type Rival = NodeReport & { readonly identity: ClusterIdentity }

export function isOfOtherCluster(
  other: NodeReport,
  own: Pick<OwnCluster, 'identity'>,
): other is Rival {
  return other.identity !== undefined && other.identity.token !== own.identity.token
}

/**
 * Whether the other cluster has a member for this node, or for another member of this node's
 * cluster.
 */
function isClaimed(own: OwnCluster, other: NodeReport): boolean {
  const isFirst = !own.members.includes(other.node)
  return isFirst && [own.id, ...own.members].some((name) => other.members.includes(name))
}

interface Meeting {
  readonly other: Rival
  readonly reports: readonly NodeReport[]
}

/**
 * Whether this node's catalog must give way to the rival's. If the age of the clusters decides, at
 * most one of two nodes yields, even if both clusters were founded in the same millisecond.
 */
function yieldsTo(own: OwnCluster, { other, reports }: Meeting): boolean {
  // A node without data of its own only repeats what it remembers.
  if (!mayHaveData(other)) return false
  if (own.members.includes(other.node) && !other.members.includes(own.id)) return false
  const holders = [...(own.data ? [own.id] : []), ...holdersOf(own, reports)]
  // A mistake on a single node can make two clusters meet, so a majority yields only to another
  // majority.
  if (isMajority(holders, own)) {
    const isOwed = isClaimed({ ...own, members: holders }, other)
    const isFirst = !own.members.includes(other.node)
    return isFirst && isOwed && isMajority(holdersOf(other, reports), other)
  }
  if (isClaimed(own, other)) return true
  const { token, foundedAtMs } = own.identity
  const { identity } = other
  return identity.foundedAtMs === foundedAtMs
    ? identity.token < token
    : identity.foundedAtMs < foundedAtMs
}

/** Returns the other nodes that store the catalog of a cluster. */
function holdersOf(
  { identity }: Pick<OwnCluster, 'identity'>,
  reports: readonly NodeReport[],
): string[] {
  const holders = reports.filter(
    (one) => one.identity?.token === identity.token && mayHaveData(one),
  )
  return holders.map(({ node }) => node)
}

/**
 * Whether the holders are a majority of the members. A single member does not count, because it may
 * have founded its cluster by mistake.
 */
function isMajority(holders: readonly string[], { members }: Pick<OwnCluster, 'members'>): boolean {
  const count = members.filter((name) => holders.includes(name)).length
  return count > 1 && count > members.length / 2
}

function supersedes(other: NodeReport, { id, identity, data }: OwnCluster): boolean {
  const isLater = data !== undefined && (other.member?.recoveredAt ?? 0) > data.recoveredAtMs
  const isWithout = other.members.length > 0 && !other.members.includes(id)
  return isLater && isWithout && other.identity?.token === identity.token
}

function mayFollow(own: OwnCluster, { other, reports }: Meeting): boolean {
  if (own.members.length === 0) return false
  const others = own.members.filter((name) => name !== own.id)
  if (own.data) return others.length === 0 && other.members.includes(own.id)
  const hasLeft = (name: string): boolean =>
    reports.some(
      (one) => one.node === name && (isOfOtherCluster(one, own) || one.member?.state === 'empty'),
    )
  return others.every(hasLeft)
}

function displaced({ node, address }: NodeReport): string {
  return `This node has a different catalog from "${node}", whose cluster it belongs to, so it answers no reads or writes. Start the other members of that cluster; if this node is the only member of its own, it then joins them by itself. Otherwise ${toJoin(address)} If the catalog of "${node}" is the obsolete one, stop that node, and restart this one.`
}

function separate({ node, address }: NodeReport): string {
  return `This node and "${node}" have founded separate clusters, and the cluster of this node accepts no writes because it is the younger one. To join the other cluster, ${toJoin(address)} To keep both, start the nodes without --peers, and remove "${node}" with "rollcall members remove".`
}

function toJoin(address: string): string {
  return `save what you need with "rollcall backup", stop this node, delete its data folder, and start it with --join ${address}.`
}
