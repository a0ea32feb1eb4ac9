/**
 * The cases of `decideAdmission` in which another process has the member or the id of this node. A
 * copied folder differs from a moved folder only in that its original still runs.
 *
 * @module
 */

import type { NodeReport } from '../reports.ts'
import {
  isOfOtherCluster,
  isOfOwnCluster,
  refuse,
  type AdmissionFacts,
  type Verdict,
} from './facts.ts'

type CopyFacts = Pick<AdmissionFacts, 'member' | 'folder' | 'nodes'>

/**
 * A node of another site has the id of this member, and one of the two does not know its cluster id.
 * Their tokens differ, but a new `--etcd-prefix` also gives an original another token than its copy.
 */
export function possibleCopy(facts: AdmissionFacts): Verdict | undefined {
  const { own, config, member, folder } = facts
  const isDoubtful = (other: NodeReport): boolean =>
    other.zone !== config.zone &&
    isOfOtherCluster(other, own) &&
    (other.member?.clusterId === undefined || member?.clusterId === undefined)
  const others = withOwnMember(facts)
  const [first] = others
  if (!first || !others.every(isDoubtful)) return undefined
  return refuse(
    `The data folder "${folder}" has the same member id as the running node "${first.node}" of site "${first.zone}" at ${first.address}. If the folder is a copy for a drill or for staging, ${toDetach(folder)}. If it is not a copy, the ids are equal by chance: start this node without --peers until both nodes run release 0.9.0 or later and show "catalog.member.clusterId" in GET /registry/v1/cluster.`,
  )
}

/** Another node runs the member of this folder, whatever the ids and the zones of the two nodes. */
export function copiedFolder(facts: CopyFacts): Verdict | undefined {
  const [original] = withOwnMember(facts)
  if (!original) return undefined
  return refuse(
    `The data folder "${facts.folder}" is a copy of the data folder of the running node "${original.node}" at ${original.address}, and one member cannot run twice. To use the copy for a drill or for staging, ${toDetach(facts.folder)}. To add a node to that cluster, start it with an empty folder. If this node is to take the place of the running node, stop that node first.`,
  )
}

/** Another node of this cluster has the id of this node. */
export function duplicateId({ own, config, folder, nodes }: AdmissionFacts): Verdict | undefined {
  const first = nodes.find(
    (other) => other.node === own.id && other.zone === config.zone && isOfOwnCluster(other, own),
  )
  if (!first) return undefined
  const forCopy = own.data ? toDetach(folder) : 'use an empty folder instead'
  return refuse(
    `Another node named "${own.id}" already runs at ${first.address}. If this node belongs to that cluster, choose another id for it with --id. If its data folder is a copy for a drill or for staging, ${forCopy}.`,
  )
}

/**
 * A running node finds that its member runs twice. It exits if only the other node has a majority.
 * If both or neither have one, it exits if it has started later.
 */
export function duplicateMember(facts: AdmissionFacts): Verdict | undefined {
  const { own, member, hasMajority, startedAtMs } = facts
  // The port of this node is open by now, so one of the answers may be its own.
  const other = withOwnMember(facts).find(
    (one) => one.node !== own.id || one.member?.url !== member?.url,
  )
  if (!other) return undefined
  const isCopy = other.hasLeader === hasMajority ? other.startedAtMs < startedAtMs : other.hasLeader
  if (isCopy) return copiedFolder({ ...facts, nodes: [other] })
  const reason = `The node "${other.node}" at ${other.address} runs the same member as this node, so one of the two data folders is a copy; stop the node with the copy.`
  return { kind: 'avoid', reason }
}

/** Returns the advice that separates a copied folder from its cluster. */
export function toDetach(folder: string): string {
  return `run "rollcall members detach --data ${folder}"`
}

/**
 * The member id alone proves nothing. etcd derives it from the raft address and the second of the
 * join, and two Kubernetes clusters may use the same addresses.
 */
function withOwnMember({ member, nodes }: CopyFacts): NodeReport[] {
  const { memberId, clusterId } = member ?? {}
  if (memberId === undefined) return []
  return nodes.filter(
    ({ member: other }) => other?.memberId === memberId && mayBeEqual(other.clusterId, clusterId),
  )
}

function mayBeEqual(one: string | undefined, other: string | undefined): boolean {
  return one === undefined || other === undefined || one === other
}
