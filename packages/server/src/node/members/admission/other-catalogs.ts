/**
 * The cases of `decideAdmission` in which a running node meets the catalog of another cluster.
 *
 * That happens when a first node has lost its disk and founded a cluster again before it met the
 * others, and when `--peers` connects two clusters.
 *
 * @module
 */

import { mayHaveData, type NodeReport } from '../reports.ts'
import {
  isOfOtherCluster,
  isOlder,
  peersIn,
  type AdmissionFacts,
  type ClusterReport,
  type OwnCluster,
  type Verdict,
} from './facts.ts'

/** A working cluster has taken the place of this node's cluster, in which no other member remains. */
export function replacedCluster(facts: AdmissionFacts): Verdict | undefined {
  const { own } = facts
  const reports = peersIn(facts)
  const by = reports
    .filter((other) => isOfOtherCluster(other, own))
    .find((other) => other.hasLeader && mayFollow(own, { other, reports }))
  return by && { kind: 'follow', by }
}

/** The catalog of another cluster takes precedence over the catalog of this node. */
export function outrankedCatalog(facts: AdmissionFacts): Verdict | undefined {
  const { own } = facts
  const reports = peersIn(facts)
  const by = reports
    .filter((other) => isOfOtherCluster(other, own))
    .find((other) => yieldsTo(own, { other, reports }))
  if (!by) return undefined
  return isClaimed(own, by)
    ? { kind: 'displaced', reason: displaced(by) }
    : { kind: 'separate', reason: separate(by) }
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
  readonly other: ClusterReport
  readonly reports: readonly NodeReport[]
}

/** Whether this node's catalog must give way to the other node's catalog. */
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
  return isClaimed(own, other) || isOlder(other.identity, own.identity)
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

/**
 * Returns the advice on how to join the cluster at `address`. It never says to delete the data
 * folder, which may have the only copy of a catalog that cannot be backed up.
 */
function toJoin(address: string): string {
  return `save what you need with "rollcall backup", stop this node, move its data folder to another place, and start the node with --join ${address}. Keep the old folder, which may have the only copy of its catalog.`
}
