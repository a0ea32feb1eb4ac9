/**
 * The rules of the protocol that guard an invariant, each with a scenario that breaks the
 * invariant without the rule.
 *
 * @module
 */

import type { Invariant } from '../checks/violation.ts'
import * as links from '../scenarios/directed-links.ts'
import * as lives from '../scenarios/directed-lives.ts'
import type { Scenario } from '../scenarios/scenario.ts'
import { SCENARIOS } from '../scenarios/scenarios.ts'
import * as removals from './removals.ts'

export interface Rule {
  readonly rule: string
  /** Removes the rule from the production code. */
  readonly remove: () => void
  readonly scenario: Scenario
  /** The invariant that breaks without the rule. */
  readonly violated: Invariant
}

export const RULES: readonly Rule[] = [
  {
    rule: 'a home is one life of a node',
    remove: removals.homeIsNode,
    scenario: named('homeCrash'),
    violated: 'I4 dead shown',
  },
  {
    rule: 'a link that heals does not extend deadlines',
    remove: removals.freshTtlAtHeal,
    scenario: links.flappingLink,
    violated: 'I4 dead shown',
  },
  {
    rule: 'home refreshes a version long before it is too old',
    remove: removals.noRefresh,
    scenario: lives.hoursPass,
    violated: 'I3 false absence',
  },
  {
    rule: 'records that are too old are dropped',
    remove: removals.noHorizonDrop,
    scenario: links.forgottenTombstone,
    violated: 'I2 resurrection',
  },
  {
    rule: 'a home that returns is trusted only after a sync',
    remove: removals.trustedUnsynced,
    scenario: links.healedHalfway,
    violated: 'I4 dead reappears',
  },
  {
    rule: 'a node survives records that a later life of it wrote',
    remove: removals.outlivesNobody,
    scenario: named('skewReborn'),
    violated: 'I1 converged',
  },
  {
    rule: 'stamps far ahead are accepted',
    remove: removals.refusesAhead,
    scenario: named('skew10m'),
    violated: 'I3 false absence',
  },
  {
    rule: 'the parts of a record merge separately',
    remove: removals.oneWhole,
    scenario: named('overridePart'),
    violated: 'override',
  },
  {
    rule: 'a cancel outranks every version of its lifetime',
    remove: removals.byVersionAlone,
    scenario: links.claimedAhead,
    violated: 'I4 cancelled shown',
  },
  {
    rule: 'requests name the session of the client',
    remove: removals.noSessions,
    scenario: named('overlap'),
    violated: 'flap',
  },
  {
    rule: 'nodes that cannot reach each other use a third one as relay',
    remove: removals.noRelay,
    scenario: named('partialLB'),
    violated: 'flap',
  },
  {
    rule: 'messages are resent until acknowledged',
    remove: removals.sentIsTaken,
    scenario: named('base'),
    violated: 'I3 false absence',
  },
  {
    rule: 'a sync repairs what a peer missed',
    remove: removals.noSyncs,
    scenario: named('halves'),
    violated: 'I1 converged',
  },
]

function named(name: string): Scenario {
  const scenario = SCENARIOS.find((each) => each.name === name)
  if (!scenario) throw new Error(`there is no scenario ${name}`)
  return scenario
}
