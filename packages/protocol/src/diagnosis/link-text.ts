/**
 * Describes failed connections.
 *
 * @module
 */

import type { LinkOutcome } from '../cluster/observations.ts'
import type { Link } from './cluster-facts.ts'
import { groupsBy, listed, sortedSet } from './phrases.ts'

const OUTCOME_TEXTS: Readonly<Record<Exclude<LinkOutcome, 'reached'>, string>> = {
  refused: 'connection refused',
  timed_out: 'timed out',
  no_route: 'no route',
  unresolved: 'the name does not resolve',
  no_answer: 'the port is open, but does not answer',
  rejected: 'rejected',
}

/** Returns a text such as `node1 and node2 cannot reach node3:7070 (timed out)`. */
export function failuresText(links: readonly Link[]): string {
  const byAddress = groupsBy(links, ({ to, address }) => `${to} ${address}`).map((toOne) => ({
    target: targetText(toOne[0]),
    sources: listed(sortedSet(toOne.map(({ from }) => from))),
  }))
  const clauses = groupsBy(byAddress, ({ sources }) => sources).map((ofSources) => {
    const targets = sortedSet(ofSources.map(({ target }) => target))
    return `${ofSources[0].sources} cannot reach ${listed(targets, 'or')}`
  })
  const outcomes = links.flatMap(({ outcome, reason }) =>
    outcome === 'reached' ? [] : (reason ?? OUTCOME_TEXTS[outcome]),
  )
  return `${clauses.sort().join(', and ')} (${sortedSet(outcomes).join('; ')})`
}

/** Names the node only if its address does not. */
function targetText({ to, address }: Link): string {
  return address.startsWith(`${to}:`) || address.startsWith(`${to}.`)
    ? address
    : `${to} at ${address}`
}
