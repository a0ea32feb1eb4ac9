/**
 * Finds the programs that the nodes refuse because their token is wrong, revoked or missing.
 *
 * @module
 */

import { countText } from '../text/words.ts'
import type { Cause } from './cause.ts'
import type { ClusterFacts } from './cluster-facts.ts'
import { groupsBy, listed, sortedSet } from './phrases.ts'

/** A program retries at least this often and this long. A person gives up sooner. */
export const PROGRAM_RETRIES = { count: 3, forMs: 60_000 } as const
const NAMED_MAX = 5

export function refusedClientCauses({ reports }: ClusterFacts): Cause[] {
  const all = reports.flatMap(({ node, refusedClients }) =>
    refusedClients.map((client) => ({ ...client, node })),
  )
  const clients = groupsBy(all, ({ address, hasToken }) => `${address} ${hasToken}`).map(
    (cases) => {
      const count = cases.reduce((sum, one) => sum + one.count, 0)
      const isProgram =
        count >= PROGRAM_RETRIES.count && cases.some(({ forMs }) => forMs >= PROGRAM_RETRIES.forMs)
      return { ...cases[0], count, isProgram, nodes: sortedSet(cases.map(({ node }) => node)) }
    },
  )
  // Scanners and browsers send requests without a token to any healthy node.
  const causes = clients
    .filter(({ hasToken, isProgram }) => hasToken || isProgram)
    .sort((a, b) => b.count - a.count)
    .map(({ address, hasToken, isProgram, reason, count, nodes }): Cause => {
      const refused = `${listed(nodes)} refused ${countText(count, 'request')} from ${address}`
      const message = hasToken
        ? `${refused}, whose token is wrong, revoked or expired; give the agent or program there a valid token. This finding ends five minutes after the last such request. The last answer was: ${reason}`
        : `${refused}, which sends no token; if an agent or one of your programs runs there, give it one.`
      return { check: 'refusals', message, isNote: !(hasToken && isProgram) }
    })
  return [false, true].flatMap((isNote) => shortened(causes.filter((one) => one.isNote === isNote)))
}

function shortened(causes: readonly Cause[]): readonly Cause[] {
  const [next, ...rest] = causes.slice(NAMED_MAX)
  if (!next || rest.length === 0) return causes
  const message = `Requests from at least ${rest.length + 1} more addresses had no valid token; the log has them as "refused a request".`
  return [...causes.slice(0, NAMED_MAX), { ...next, message }]
}
