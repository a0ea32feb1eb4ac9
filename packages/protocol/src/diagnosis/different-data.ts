/**
 * Finds the nodes that have other instances or another catalog than their peers.
 *
 * @module
 */

import type { NodeObservations } from '../cluster/observations.ts'
import type { Cause } from './cause.ts'
import type { ClusterFacts, Sighting } from './cluster-facts.ts'
import { groupsBy, listed, sortedSet, spanText, withVerb } from './phrases.ts'

/** Peers repair a difference within seconds. */
const DIFFERENCE_GRACE_MS = 60_000
/** During a deployment the digests never agree, but the numbers of instances stay this close. */
const COUNT_TOLERANCE = 0.1

export function isFull({ instances }: NodeObservations): boolean {
  return instances.count >= instances.max
}

export function fullNodeCauses({ reports }: ClusterFacts): Cause[] {
  const most = Math.max(...reports.map(({ instances }) => instances.count))
  return groupsBy(reports.filter(isFull), ({ instances }) => String(instances.max)).map((full) => {
    const { count, max } = full[0].instances
    const nodes = withVerb(
      full.map(({ node }) => node),
      'has',
      'have',
    )
    const effect =
      most > count
        ? `so clients there get only ${count} of ${most} instances`
        : 'so new instances are refused there'
    const message = `${nodes} reached limits.instancesMax (${max}), ${effect}; raise that option, to the same value on all nodes.`
    return { check: 'instances', message }
  })
}

/** `explained` lists the nodes whose instances differ for a known cause. */
export function differentInstanceCauses(
  facts: ClusterFacts,
  explained: readonly string[],
): Cause[] {
  const differing = facts.sightings.filter(
    (one) => !explained.includes(one.by) && !explained.includes(one.id) && isLasting(one, facts),
  )
  if (differing.length === 0) return []
  const ids = sortedSet(differing.flatMap(({ by, id }) => [by, id]))
  const counts = ids.flatMap((id) => {
    const count = facts.reportOf(id)?.instances.count
    return count === undefined ? [] : `${id} has ${count}`
  })
  const forMs = Math.max(...differing.map(({ differsForMs = 0 }) => differsForMs))
  const message = `${listed(ids)} have had different instances for ${spanText(forMs)} (${counts.join(', ')}), so what a client gets depends on the node; read their logs, and compare their limits and memory.`
  return [{ check: 'instances', message }]
}

/** Finds nodes that use different external etcd clusters, by comparing their `revisionBase`. */
export function differentEtcdCauses({ reports }: ClusterFacts): Cause[] {
  const [first, ...others] = reports.filter(
    ({ catalog }) => catalog.revisionBase !== undefined && catalog.problem === undefined,
  )
  // etcd's own ids cannot tell clusters apart, since they are equal under the default settings.
  const apart = others.filter(({ catalog }) => catalog.revisionBase !== first?.catalog.revisionBase)
  if (!first || apart.length === 0) return []
  const nodes = withVerb(
    apart.map(({ node }) => node),
    'uses',
    'use',
  )
  const message = `${nodes} another catalog in etcd than ${first.node}, so these nodes have different keys and locks. Find out which catalog has the data that you need, and give all nodes its --etcd and --etcd-prefix.`
  return [{ check: 'catalog', message }]
}

function isLasting({ by, id, differsForMs = 0 }: Sighting, facts: ClusterFacts): boolean {
  if (differsForMs < DIFFERENCE_GRACE_MS) return false
  const sides = [by, id].flatMap((one) => facts.reportOf(one)?.instances ?? [])
  if (sides.every(({ unchangedForMs }) => unchangedForMs >= DIFFERENCE_GRACE_MS)) return true
  const counts = sides.map(({ count }) => count)
  const most = Math.max(...counts)
  return most - Math.min(...counts) > Math.max(2, most * COUNT_TOLERANCE)
}
