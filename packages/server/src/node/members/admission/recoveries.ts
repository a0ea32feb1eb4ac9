/**
 * The cases of `decideAdmission` in which a recovered member meets the members that it has left out.
 *
 * @module
 */

import { join } from 'node:path'
import type { ContentChanges } from '../../../engines/etcd/index.ts'
import { MEMBER_FOLDER } from '../records.ts'
import type { NodeReport } from '../reports.ts'
import {
  idsOf,
  isOfOwnCluster,
  peersIn,
  refuse,
  type AdmissionFacts,
  type Verdict,
} from './facts.ts'

/** The cluster was recovered without the member of this node. */
export function missedRecovery(facts: AdmissionFacts): Verdict | undefined {
  const { own } = facts
  const isSuperseded = peersIn(facts).some((other) => {
    const isLater = own.data !== undefined && recoveredAtOf(other) > own.data.recoveredAtMs
    const isWithout = other.members.length > 0 && !other.members.includes(own.id)
    return isLater && isWithout && isOfOwnCluster(other, own)
  })
  return isSuperseded ? { kind: 'superseded' } : undefined
}

/**
 * The members that were believed lost continue the old catalog. They would give it up as soon as
 * they met this node, so an operator has to choose.
 */
export function divergedRecovery(facts: AdmissionFacts): Verdict | undefined {
  const { own, folder, missedChanges } = facts
  const names = idsOf(oldMajorityIn(facts)).join(', ')
  if (!own.data || names === '') return undefined
  const time = new Date(own.data.recoveredAtMs).toISOString()
  const { written, loss } = describeChanges(missedChanges)
  const sentences = [
    `The catalog of this node was recovered without ${names} at ${time}, but these nodes run and continue the old catalog.`,
    `The recovered catalog has all writes that it has accepted since then, and the old catalog has none of them.`,
    written,
    `To keep the recovered catalog, stop ${names}, start this node, and then start them again; ${loss}.`,
    `To keep the old catalog, move the folder "${join(folder, MEMBER_FOLDER)}" out of the data folder, and start this node again; that loses all writes to the recovered catalog since ${time}.`,
  ]
  return refuse(sentences.join(' '))
}

/** Returns the nodes that a recovery of this node has left out, if only they have a majority. */
export function oldMajorityIn(facts: AdmissionFacts): NodeReport[] {
  const { own } = facts
  const working = peersIn(facts).filter((other) => isOfOwnCluster(other, own) && other.hasLeader)
  if (working.some(({ node }) => own.members.includes(node))) return []
  const leftOut = working.filter(
    (other) =>
      other.member?.state === 'running' && recoveredAtOf(other) < (own.data?.recoveredAtMs ?? 0),
  )
  return idsOf(leftOut).length > 1 ? leftOut : []
}

function describeChanges(changes: ContentChanges | undefined): {
  readonly written: string
  readonly loss: string
} {
  const loss = 'that loses those changes, except in a backup that each of these nodes saves'
  if (!changes) {
    return {
      written: 'This node cannot tell whether the old catalog has changes that it lacks.',
      loss,
    }
  }
  if (changes.written + changes.deleted === 0) {
    return {
      written: 'So far, the old catalog has no changes that this node lacks.',
      loss: 'that loses nothing',
    }
  }
  const counts = changes.hasMore
    ? `more than ${changes.written}`
    : `${changes.written}, deleted: ${changes.deleted}`
  return {
    written: `The old catalog has changes that this node lacks (records written: ${counts}).`,
    loss,
  }
}

function recoveredAtOf({ member }: NodeReport): number {
  return member?.recoveredAt ?? 0
}
