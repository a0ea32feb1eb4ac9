/**
 * The input and the result of `decideAdmission`, and the terms that its cases share.
 *
 * @module
 */

import type { OwnMemberView } from '@rollcall/protocol'
import type { Config } from '../../../config/index.ts'
import type { ClusterIdentity, ContentChanges } from '../../../engines/etcd/index.ts'
import type { NodeReport } from '../reports.ts'

export interface OwnCluster {
  readonly id: string
  readonly identity: ClusterIdentity
  /** The nodes that have a member in this node's cluster. Empty if this node does not know them. */
  readonly members: readonly string[]
  /** Undefined if this node has no member with data. */
  readonly data: { readonly recoveredAtMs: number } | undefined
}

export interface AdmissionFacts {
  readonly own: OwnCluster
  /** The member of this node; undefined without `--raft`. */
  readonly member: OwnMemberView | undefined
  /** When this node started, in epoch milliseconds. */
  readonly startedAtMs: number
  readonly hasMajority: boolean
  readonly config: Pick<Config, 'zone' | 'join' | 'peers'>
  /** The data folder of the node. */
  readonly folder: string
  /** The addresses of the other nodes of its cluster, according to that folder. */
  readonly remembered: readonly string[]
  /** The nodes that have answered, in any zone and with any id. */
  readonly nodes: readonly NodeReport[]
  /** The addresses at which no node has answered. */
  readonly silent: readonly string[]
  /** What the members that a recovery has left out have changed without this node, if it is known. */
  readonly missedChanges?: ContentChanges | undefined
}

/** The report of a node that is in a cluster. */
export type ClusterReport = NodeReport & { readonly identity: ClusterIdentity }

export type Verdict =
  /** The node exits. */
  | { readonly kind: 'refuse'; readonly reason: string }
  /** The node keeps running, but does not connect to the address that has answered. */
  | { readonly kind: 'avoid'; readonly reason: string }
  /** The cluster was recovered without the member of this node, which has to join anew. */
  | { readonly kind: 'superseded'; readonly reason?: undefined }
  /** The node leaves its cluster for the other node's cluster. No node with a member stays behind. */
  | { readonly kind: 'follow'; readonly by: ClusterReport; readonly reason?: undefined }
  /** The node refuses writes, and if it is displaced also reads, until an operator has decided. */
  | { readonly kind: 'separate' | 'displaced'; readonly reason: string }

export function refuse(reason: string): Verdict {
  return { kind: 'refuse', reason }
}

/** Returns the nodes that could be peers of this node: those of its zone that have another id. */
export function peersIn({ nodes, own, config }: AdmissionFacts): NodeReport[] {
  return nodes.filter(({ node, zone }) => zone === config.zone && node !== own.id)
}

export function isOfOwnCluster(other: NodeReport, own: Pick<OwnCluster, 'identity'>): boolean {
  return other.identity?.token === own.identity.token
}

export function isOfOtherCluster(
  other: NodeReport,
  own: Pick<OwnCluster, 'identity'>,
): other is ClusterReport {
  return other.identity !== undefined && !isOfOwnCluster(other, own)
}

/** Whether one cluster was founded before another. Of two clusters, exactly one is the older. */
export function isOlder(one: ClusterIdentity, other: ClusterIdentity): boolean {
  return one.foundedAtMs === other.foundedAtMs
    ? one.token < other.token
    : one.foundedAtMs < other.foundedAtMs
}

/** Returns each id once, because a node may answer both at its name and at its IP address. */
export function idsOf(reports: readonly NodeReport[]): string[] {
  return [...new Set(reports.map(({ node }) => node))]
}
