/**
 * Sorts reports into clusters. The servers of a command may belong to several sites, or by mistake to
 * several clusters, whose nodes may even have the same ids.
 *
 * @module
 */

import type { NodeObservations } from '../cluster/observations.ts'
import type { Cause } from './cause.ts'
import { addressOf } from './cluster-facts.ts'
import { groupsBy, listed } from './phrases.ts'

type Cluster = readonly NodeObservations[]

export function clustersOf(reports: readonly NodeObservations[]): Cluster[] {
  let clusters: Cluster[] = []
  for (const report of reports) {
    const isJoined = (cluster: Cluster): boolean =>
      cluster.some((other) => belongsWith(report, other) || belongsWith(other, report))
    const joined = [...clusters.filter(isJoined).flat(), report]
    clusters = [...clusters.filter((cluster) => !isJoined(cluster)), joined]
  }
  return clusters.map((cluster) => [...cluster].sort((a, b) => (a.node < b.node ? -1 : 1)))
}

/** Reports the clusters that have the same site, since a client may get the answer of either. */
export function strangerCauses(clusters: readonly Cluster[]): Cause[] {
  return groupsBy(clusters, (cluster) => cluster[0]?.zone ?? '').flatMap((ofSite) => {
    if (ofSite.length === 1) return []
    const names = ofSite.map((cluster) =>
      listed(cluster.map(({ node, url }) => `${node} (${addressOf(url)})`)),
    )
    return {
      check: 'peers',
      message: `The servers belong to ${ofSite.length} clusters that do not know each other: ${names.join('; ')}. A client gets other services and keys from each. Correct the list of servers, or the --join or --peers of the node that should be in the cluster.`,
    }
  })
}

function belongsWith(one: NodeObservations, other: NodeObservations): boolean {
  const { token } = one.catalog
  // A member that was started with a wrong site still has the catalog of its cluster.
  if (token !== undefined && token === other.catalog.token) return true
  if (one.zone !== other.zone) return false
  const known = [...one.seeds, ...one.peers.map(({ url }) => addressOf(url))]
  return known.includes(addressOf(other.url))
}
