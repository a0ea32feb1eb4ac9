/**
 * Describes the nodes that run, but cannot work with this node because one of the two has a wrong
 * secret, zone or data folder. Without this, they would look like stopped nodes. Pure.
 *
 * @module
 */

import type { ClusterRecord } from '../records.ts'
import { mayHaveData, type Round } from '../reports.ts'
import { isOfOtherCluster } from './facts.ts'

export interface MisconfiguredNode {
  readonly cause: 'secret' | 'zone' | 'cluster'
  /** Undefined if the node does not reveal its id, and no known node has its address. */
  readonly id: string | undefined
  /** The cause and its remedy. */
  readonly message: string
}

export interface MisconfigurationFacts {
  readonly zone: string
  /** Undefined before this node has joined a cluster. */
  readonly record: ClusterRecord | undefined
  readonly round: Round
  /** The other nodes of the instance plane. */
  readonly others: readonly { readonly id: string; readonly address: string }[]
}

export function misconfiguredNodes(facts: MisconfigurationFacts): MisconfiguredNode[] {
  return [...withOtherSecret(facts), ...inOtherZone(facts), ...inOtherCluster(facts)]
}

function withOtherSecret({ record, round, others }: MisconfigurationFacts): MisconfiguredNode[] {
  return Array.from(round.rejecting, ([address, reason]) => {
    const id =
      record?.members?.find(({ http }) => http === address)?.name ??
      others.find((other) => other.address === address)?.id
    const node = id === undefined ? 'A node' : `The node "${id}"`
    const message = `${node} runs at ${address}, but cannot connect to this node: ${reason}. If only one node differs from the others, correct that node.`
    return { cause: 'secret', id, message }
  })
}

function inOtherZone({ zone, record, round }: MisconfigurationFacts): MisconfiguredNode[] {
  return round.ofOtherZones.flatMap((other) => {
    if (!record || other.identity?.token !== record.token) return []
    const message = `The node "${other.node}" belongs to the cluster of this node, but runs in site "${other.zone}" instead of "${zone}"; start all nodes of the cluster with the same --zone.`
    return { cause: 'zone', id: other.node, message }
  })
}

function inOtherCluster({ record, round }: MisconfigurationFacts): MisconfiguredNode[] {
  return round.reports.flatMap((other) => {
    if (!record || !isOfOtherCluster(other, { identity: record }) || !mayHaveData(other)) return []
    const message = `The node "${other.node}" at ${other.address} has the catalog of another cluster, so its keys and locks differ from those of this node. Check --data, --join and --peers of the node that was changed last. To separate two clusters that have met, change the cluster secret of one of them.`
    return { cause: 'cluster', id: other.node, message }
  })
}
