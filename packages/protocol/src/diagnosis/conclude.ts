/**
 * Applies all rules, and lets each cause absorb the effects that it explains.
 *
 * @module
 */

import { CHECKS, type CheckName } from '../cluster/checks.ts'
import type { Diagnosis, Finding, UnexaminedNode } from '../cluster/diagnosis.ts'
import type { NodeObservations } from '../cluster/observations.ts'
import { brokenLinkCauses, brokenLinksOf, stalledReplicationCauses } from './broken-links.ts'
import {
  catalogCauses,
  emptyVoterCauses,
  emptyVoters,
  unreadyCauses,
  unusedVoteCauses,
  withCatalogEffects,
} from './catalog-state.ts'
import type { Cause } from './cause.ts'
import { ClusterFacts, type Link } from './cluster-facts.ts'
import { clockCauses } from './different-clocks.ts'
import {
  differentEtcdCauses,
  differentInstanceCauses,
  fullNodeCauses,
  isFull,
} from './different-data.ts'
import { optionCauses } from './different-options.ts'
import { durabilityNotes } from './durability.ts'
import { earlierReleaseCauses } from './earlier-releases.ts'
import { mistakeCauses } from './mistakes.ts'
import { groupsBy } from './phrases.ts'
import { refusedClientCauses } from './refused-clients.ts'
import { clustersOf, strangerCauses } from './separate-clusters.ts'
import { silentNodeCauses } from './silent-nodes.ts'

export interface Evidence {
  /** Only the first report of each process counts. */
  readonly observations: readonly NodeObservations[]
  /** The diagnoses of nodes of earlier releases, which contain messages but no observations. */
  readonly sentences?: readonly Diagnosis[]
  /**
   * The nodes without a report whose port accepts connections from the collector of the reports.
   */
  readonly listening?: readonly string[]
  readonly unexamined?: readonly UnexaminedNode[]
}

export interface Conclusions {
  /** The completed checks, once for each node. */
  readonly checks: CheckName[]
  readonly risks: Finding[]
  readonly notes: string[]
  /** The nodes that have answered the collector of the reports or any node. */
  readonly running: string[]
}

export function conclude(evidence: Evidence): Conclusions {
  const { sentences = [], listening = [], unexamined = [] } = evidence
  const reports = groupsBy(evidence.observations, processOf).map(([first]) => first)
  const answering = sentences.map(({ node }) => node)
  const clusters = clustersOf(reports)
  const facts = clusters.map((cluster) => new ClusterFacts(cluster, { answering, listening }))
  const running = [...new Set([...answering, ...facts.flatMap((one) => one.running)])]
  const causes = [
    ...strangerCauses(clusters),
    ...facts.flatMap(causesIn),
    ...sentences.flatMap((diagnosis) => earlierReleaseCauses(diagnosis, running)),
  ]
  const notes = [
    ...reports.flatMap((report) => report.notes),
    ...causes.filter(({ isNote }) => isNote === true).map(({ message }) => message),
    ...unexamined.map(({ node, reason }) => `${node} was not examined: ${reason}`),
  ]
  return {
    checks: [...reports, ...sentences].flatMap(({ checks }) => checks),
    risks: merged(causes.filter(({ isNote }) => isNote !== true)),
    notes: [...new Set(notes)],
    running,
  }
}

function processOf({ zone, node, url, startedAt }: NodeObservations): string {
  return JSON.stringify([zone, node, url, startedAt])
}

function causesIn(facts: ClusterFacts): Cause[] {
  const { reports } = facts
  const broken = brokenLinksOf(facts)
  const full = reports.filter(isFull).map(({ node }) => node)
  const stalled = stalledReplicationCauses(broken, facts)
  const isReplicating = stalled.length === 0 && broken.every(({ port }) => port !== 'http')
  return [
    ...reports.flatMap(({ node, risks }) => risks.map((risk) => ({ ...risk, nodes: [node] }))),
    ...connectionCauses(broken, facts),
    ...stalled,
    ...unreadyCauses(facts),
    ...unusedVoteCauses(facts),
    ...clockCauses(facts),
    ...fullNodeCauses(facts),
    ...(isReplicating ? differentInstanceCauses(facts, full) : []),
    ...differentEtcdCauses(facts),
    ...optionCauses(reports, full.length > 0 ? ['limits.instancesMax'] : []),
    ...refusedClientCauses(facts),
    ...durabilityNotes(facts),
  ]
}

/**
 * Returns why nodes do not reach each other, and the state of their catalog. A node without a
 * majority has only a guess at the reason, so a known cause replaces that guess.
 */
function connectionCauses(broken: readonly Link[], facts: ClusterFacts): Cause[] {
  const causes = [
    ...mistakeCauses(facts),
    ...brokenLinkCauses(broken, facts),
    ...silentNodeCauses(facts),
    ...emptyVoterCauses(facts),
  ]
  const risks = causes.filter(({ isNote }) => isNote !== true)
  const main =
    risks.findLast(({ check, affects = [] }) => [check, ...affects].includes('etcd')) ??
    risks.at(-1)
  if (!main) return [...causes, ...catalogCauses(facts.reports, facts)]
  const cutOff = facts.reports.filter((report) => isCutOff(report, broken, facts))
  const others = facts.reports.filter((report) => !cutOff.includes(report))
  return [
    ...causes.map((cause) =>
      cause.message === main.message ? withCatalogEffects(cause, cutOff, facts) : cause,
    ),
    ...catalogCauses(others, facts),
  ]
}

/** Whether a failed link, a wrong option or the silence of voters keeps a node from the other members. */
function isCutOff(
  { node, catalog, mistakes }: NodeObservations,
  broken: readonly Link[],
  facts: ClusterFacts,
): boolean {
  const { voters, running } = facts
  // Nodes create their catalog only when all of them reach each other.
  if (catalog.member === 'empty' && voters.length === 0) return true
  if (facts.isMistaken(node) && mistakes.length > 0) return true
  const empty = emptyVoters(facts)
  const voting = voters.filter((id) => running.includes(id) && !empty.includes(id))
  if (voters.length > 0 && 2 * voting.length <= voters.length) return true
  return broken.some(({ from, to, port }) => port === 'raft' && (from === node || to === node))
}

/** Joins the equal sentences of several nodes, and sorts the findings by their check. */
function merged(causes: readonly Cause[]): Finding[] {
  return groupsBy(causes, ({ check, message }) => `${check} ${message}`)
    .map((equal) => {
      const { check, message, affects = [] } = equal[0]
      return {
        check,
        message,
        nodes: equal.flatMap(({ nodes = [] }) => nodes),
        affects: [...affects],
      }
    })
    .sort((a, b) => CHECKS.indexOf(a.check) - CHECKS.indexOf(b.check))
}
