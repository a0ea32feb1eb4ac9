/**
 * Selects among the reports of nodes with another secret, site or catalog.
 *
 * @module
 */

import type { Cause } from './cause.ts'
import type { ClusterFacts } from './cluster-facts.ts'

/** The node with the mistake blames all others, so only the view of the larger side is shown. */
export function mistakeCauses({ reports }: ClusterFacts): Cause[] {
  const accusersOf = (id: string | undefined): number =>
    reports.filter(({ mistakes }) => mistakes.some((one) => one.id === id)).length
  return reports.flatMap(({ node, mistakes }) =>
    mistakes
      .filter(({ id }) => id === undefined || accusersOf(id) >= accusersOf(node))
      .map(({ message }) => ({ check: 'peers', nodes: [node], message })),
  )
}
