/**
 * Chooses whose report to show when nodes disagree about the secret, the site or the catalog.
 *
 * @module
 */

import type { Cause } from './cause.ts'
import type { ClusterFacts } from './cluster-facts.ts'

/**
 * The misconfigured node blames all others, and they blame only that node. So only the reports that
 * blame the fewest nodes are shown. Node ids cannot be compared instead, since a node with another
 * secret does not reveal its id.
 */
export function mistakeCauses({ reports }: ClusterFacts): Cause[] {
  const blaming = reports.filter(({ mistakes }) => mistakes.length > 0)
  const fewest = Math.min(...blaming.map(({ mistakes }) => mistakes.length))
  return blaming
    .filter(({ mistakes }) => mistakes.length === fewest)
    .flatMap(({ node, mistakes }) =>
      mistakes.map(({ message }): Cause => ({ check: 'peers', nodes: [node], message })),
    )
}
