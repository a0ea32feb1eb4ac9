/**
 * Selects among the reports of nodes with another secret, site or catalog.
 *
 * @module
 */

import type { Cause } from './cause.ts'
import type { ClusterFacts } from './cluster-facts.ts'

/**
 * The node with the mistake blames all others, and they blame only that node. So only the reports
 * that blame the fewest nodes are shown. Ids cannot decide that, since another secret hides them.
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
