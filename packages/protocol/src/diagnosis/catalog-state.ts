/**
 * Describes the nodes that cannot use the catalog, have no copy of it, or are not ready.
 *
 * @module
 */

import type { CheckName } from '../cluster/checks.ts'
import type { NodeObservations } from '../cluster/observations.ts'
import { onceLasting, type Cause } from './cause.ts'
import type { ClusterFacts } from './cluster-facts.ts'
import { groupsBy, listed, withVerb } from './phrases.ts'

/** Longer than a healthy node needs to start and to join. */
export const START_GRACE_MS = 30_000

/**
 * Extends the cause that cuts some nodes off from the etcd members with its effects on the catalog.
 */
export function withCatalogEffects(
  cause: Cause,
  cutOff: readonly NodeObservations[],
  facts: ClusterFacts,
): Cause {
  const failing = cutOff
    .filter(({ catalog }) => catalog.problem !== undefined)
    .map(({ node }) => node)
  const absent = cutOff.filter((report) => absenceOf(report) !== undefined).map(({ node }) => node)
  const hasCopies = facts.nodes.some((id) => facts.hasCopy(id))
  const effects = [
    ...(failing.length > 0 ? [`The catalog accepts no writes at ${listed(failing)}.`] : []),
    ...(absent.length > 0 && hasCopies ? [`${absenceText(absent, facts)}.`] : []),
  ]
  const affects = new Set<CheckName>(cause.affects)
  if (failing.length > 0) affects.add('catalog')
  if (absent.length > 0 && cause.check !== 'etcd') affects.add('etcd')
  return { ...cause, affects: [...affects], message: [cause.message, ...effects].join(' ') }
}

/** Reports the catalog problems that nodes state themselves, where no other cause explains them. */
export function catalogCauses(reports: readonly NodeObservations[], facts: ClusterFacts): Cause[] {
  const failing = reports.flatMap(({ node, catalog: { problem } }): Cause[] =>
    problem === undefined ? [] : [{ check: 'catalog', nodes: [node], message: problem }],
  )
  const absent = reports.flatMap((report) => {
    const absence = absenceOf(report)
    if (!absence) return []
    const texts = [report.catalog.problem ?? '', ...report.risks.map(({ message }) => message)]
    const isReported = texts.some((text) => text.includes(absence.reason))
    const isOwnFault = report.catalog.member === 'failed' || report.catalog.member === 'removed'
    return isReported || isOwnFault ? [] : { node: report.node, ...absence }
  })
  const unjoined = groupsBy(absent, ({ reason }) => reason).map((group) => {
    const ids = group.map(({ node }) => node)
    const message = `${absenceText(ids, facts)}. ${withVerb(ids, 'reports', 'report')}: ${group[0].reason}`
    const cause: Cause = { check: 'etcd', message }
    // A script that waits for a clean report must not stop the next node while a vote is missing.
    if (ids.some((id) => facts.voters.includes(id))) return cause
    return onceLasting(cause, Math.max(...group.map(({ forMs }) => forMs)), START_GRACE_MS)
  })
  return [...failing, ...unjoined]
}

/** Names the running nodes that have a vote in the catalog, but were started without a member. */
export function unusedVoteCauses(facts: ClusterFacts): Cause[] {
  return facts.reports
    .filter(({ node, catalog }) => facts.voters.includes(node) && catalog.member === undefined)
    .map(({ node }) => ({
      check: 'etcd',
      message: `${node} has a vote in the catalog, but runs without --raft, so its member counts as failed. Restart ${node} with its former --raft before you stop any other node.`,
    }))
}

/** Returns the voters that run without the data of their member. */
export function emptyVoters(facts: ClusterFacts): string[] {
  return facts.voters.filter((id) => facts.reportOf(id)?.catalog.member === 'empty')
}

/**
 * Reports that half or more of the voters run without their data. Fewer such voters rejoin by
 * themselves, since the others still have a majority.
 */
export function emptyVoterCauses(facts: ClusterFacts): Cause[] {
  const empty = emptyVoters(facts)
  if (empty.length === 0 || 2 * empty.length < facts.voters.length) return []
  const others = facts.voters.filter((id) => !empty.includes(id))
  const message = `${withVerb(empty, 'has', 'have')} a vote in the catalog, but no catalog in the data folder, so there is no majority. Keep the data of ${listed(others)}. Check --data and the mounts of ${listed(empty)}, and restart each with its former folder. Only if those folders are lost for good, run "rollcall members recover" against ${listed(others, 'or')}.`
  return [{ check: 'etcd', message }]
}

export function unreadyCauses({ reports }: ClusterFacts): Cause[] {
  return reports.flatMap(({ node, unready }) => {
    const reasons = unready.filter(({ part }) => part !== 'member')
    if (reasons.length === 0) return []
    const message = `${node} is not ready, so it refuses clients (${reasons.map(({ reason }) => reason).join('; ')}); read its log.`
    const forMs = Math.max(...reasons.map((one) => one.forMs))
    return onceLasting({ check: 'peers', message }, forMs, START_GRACE_MS)
  })
}

function absenceOf({ unready }: NodeObservations): NodeObservations['unready'][number] | undefined {
  return unready.find(({ part }) => part === 'member')
}

function absenceText(ids: readonly string[], facts: ClusterFacts): string {
  const absent = `${withVerb(ids, 'has', 'have')} no working member of the catalog`
  const copies = facts.nodes.filter((id) => facts.hasCopy(id))
  const areAllKnown = facts.running.every((id) => facts.reportOf(id) !== undefined)
  if (!areAllKnown || copies.length === 0) return absent
  return `${absent}, so only ${withVerb(copies, 'has', 'have')} a current copy`
}
