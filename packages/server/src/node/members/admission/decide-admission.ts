/**
 * Decides whether a node that has been in a cluster may work with the nodes that it finds. Pure.
 * `founding.ts` decides for a node that has no cluster to join.
 *
 * @module
 */

import { copiedFolder, duplicateId, duplicateMember, possibleCopy } from './duplicates.ts'
import type { AdmissionFacts, Verdict } from './facts.ts'
import { outrankedCatalog, replacedCluster } from './other-catalogs.ts'
import { divergedRecovery, missedRecovery } from './recoveries.ts'
import {
  joinsOtherZone,
  listsOtherCluster,
  reachesOtherCluster,
  wrongZone,
} from './wrong-options.ts'

/**
 * When a node decides:
 *
 * - `start`: before it opens its port, so that no other node is affected yet.
 * - `contact`: before it connects to an address that it could not check at its start.
 * - `running`: before it starts its member, and then every second.
 */
export type Moment = 'start' | 'contact' | 'running'

type Case = (facts: AdmissionFacts) => Verdict | undefined

/** The first case that applies decides. A copy comes first, since any other advice would mislead. */
const CASES: readonly (readonly [Moment, Case])[] = [
  ['start', possibleCopy],
  ['start', copiedFolder],
  ['start', duplicateId],
  ['start', wrongZone],
  ['start', joinsOtherZone],
  ['start', (facts) => listsOtherCluster(facts, 'join')],
  ['start', (facts) => listsOtherCluster(facts, 'peers')],
  ['start', divergedRecovery],
  ['contact', duplicateMember],
  ['contact', reachesOtherCluster],
  ['running', missedRecovery],
  ['running', replacedCluster],
  ['running', outrankedCatalog],
]

/** Returns undefined if the node may go on. */
export function decideAdmission(moment: Moment, facts: AdmissionFacts): Verdict | undefined {
  for (const [when, decide] of CASES) {
    const verdict = when === moment ? decide(facts) : undefined
    if (verdict) return verdict
  }
  return undefined
}

/**
 * Whether a node must check a seed before it connects to it. A copied folder remembers the addresses
 * of its original cluster. And a cluster of one member can stop another such cluster by connecting.
 */
export function needsCheck(seed: string, { own, config, remembered }: AdmissionFacts): boolean {
  if (config.peers.includes(seed)) return false
  if (!config.join.includes(seed)) return true
  return own.members.length === 1 && !remembered.includes(seed)
}
