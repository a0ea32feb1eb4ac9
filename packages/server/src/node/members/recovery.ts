/**
 * Decides whether a node may continue the catalog without the other members. Pure.
 *
 * @module
 */

import { RegistryError, type OwnMemberView } from '@rollcall/protocol'
import { toDetach } from './admission/duplicates.ts'
import type { NodeReport } from './reports.ts'
import type { MisconfiguredNode } from './admission/misconfigured-nodes.ts'

export interface RecoveryFacts {
  readonly id: string
  /** The data folder of the node. */
  readonly folder: string
  /** The URL scheme of this node, which the other nodes most likely share. Default: `http`. */
  readonly scheme?: string
  /** The member of this node; undefined without `--raft`. */
  readonly own: OwnMemberView | undefined
  /** Whether the catalog has just answered a read that needs a majority. */
  readonly hasMajority: boolean
  /** The nodes whose members have a vote. */
  readonly voters: readonly string[]
  /** The reports of the other nodes of this cluster. */
  readonly reports: readonly NodeReport[]
  /** The voters that run with another cluster secret, so that their writes are unknown. */
  readonly rejecting: readonly Pick<MisconfiguredNode, 'message'>[]
}

/**
 * The advice for a node that misses a majority. To that node, a closed port, a wrong secret and a
 * frozen process look like a lost machine, so the operator has to find the evidence for a recovery.
 */
export const WITHOUT_MAJORITY =
  'Run "rollcall doctor", and check that the other nodes run, have the same cluster secret, and have their HTTP and raft ports open. Only if you have confirmed that the machines or disks of at least half of the members are permanently gone, run "rollcall members recover" against a remaining member.'

/** Throws `precondition_failed` if a recovery cannot work, or would lose writes that still exist. */
export function assertMayRecover(facts: RecoveryFacts): void {
  const problem = problemOf(facts)
  if (problem !== undefined) throw new RegistryError('precondition_failed', problem)
}

function problemOf(facts: RecoveryFacts): string | undefined {
  const { id, scheme = 'http', own, hasMajority, voters, reports, rejecting } = facts
  if (hasMajority) {
    return 'The catalog has a majority and needs no recovery, which would lose writes. If a member does not answer, run "rollcall doctor", which says whether to open a port, or to start or remove the member.'
  }
  // No other member can have newer writes, since all others were removed earlier.
  if (own?.isLastCopy === true) return undefined
  const last = reports.find(({ member }) => member?.isLastCopy === true)
  if (last) {
    return `All members were removed from the catalog, and the node "${last.node}" has its last copy; recover there, with --server ${scheme}://${last.address}.`
  }
  if (!own || !isUp(own)) {
    const reason = own?.reason === undefined ? '' : ` ${own.reason}`
    return `The node "${id}" has no running member with a copy of the catalog; recover on a node that has one.${reason}`
  }
  if (!voters.includes(id)) {
    return `The member of "${id}" has not finished joining, so it may lack any part of the catalog; recover on a node whose member has a vote.`
  }
  if (rejecting.length > 0) {
    const causes = rejecting.map(({ message }) => message).join(' ')
    return `Other members of the catalog are not lost, and a recovery would discard their writes. If this node runs on a copy of a data folder, for a drill or for staging, leave the other nodes and the secrets as they are: stop this node, ${toDetach(facts.folder)}, and start it again. Otherwise: ${causes} If such a node does not belong to this cluster, stop it first.`
  }
  const up = reports.filter(({ member }) => member && isUp(member))
  const running = voters.filter((name) => name === id || up.some(({ node }) => node === name))
  if (running.length > voters.length / 2) {
    return `Most members of the catalog run (${running.join(', ')}), so it needs no recovery. Wait for their election, and check that they can reach each other's raft ports; "rollcall doctor" reports closed ports.`
  }
  const revisionOf = ({ member }: Pick<NodeReport, 'member'>): number => member?.revision ?? 0
  const [best] = up.toSorted((one, other) => revisionOf(other) - revisionOf(one))
  if (!best || revisionOf(best) <= revisionOf({ member: own })) return undefined
  return `The node "${best.node}" has newer writes (revision ${revisionOf(best)}, against ${own.revision ?? 0} here); recover there, with --server ${scheme}://${best.address}.`
}

function isUp({ state }: OwnMemberView): boolean {
  return state === 'starting' || state === 'running'
}
