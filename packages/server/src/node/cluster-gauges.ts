/**
 * Connects the gauges of the cluster to its status.
 *
 * @module
 */

import type { ClusterView } from '../operations/cluster-view.ts'
import type { MemberStatus } from '../instances/index.ts'
import type { Metrics } from '../telemetry/index.ts'

export function gaugeCluster(metrics: Metrics, cluster: ClusterView): void {
  metrics.members.collect(() => cluster.status().members)
  metrics.membersAlive.collect(() => cluster.status().alive)
  metrics.minority.collect(() => Number(cluster.status().minority))
  metrics.peerOutbox.collect(() => ofPeers(cluster, ({ outbox }) => outbox))
  metrics.peerLag.collect(() => ofPeers(cluster, ({ lag }) => lag / 1_000))
  metrics.peerSilence.collect(() =>
    ofPeers(cluster, ({ lastHeardMs }) => lastHeardMs && lastHeardMs / 1_000),
  )
  metrics.zoneReachable.collect(() =>
    cluster.zones().map(({ zone, reachable }) => [zone, Number(reachable)]),
  )
  metrics.zoneInstances.collect(() =>
    cluster.zones().map(({ zone, instances }) => [zone, instances]),
  )
  metrics.zoneLag.collect(() =>
    cluster
      .zones()
      .flatMap(({ zone, lagMs }) => (lagMs === null ? [] : [[zone, lagMs / 1_000] as const])),
  )
}

/** Reads a value of each peer. Skips removed members, and peers whose value is not known. */
function ofPeers(
  cluster: ClusterView,
  read: (member: MemberStatus) => number | undefined,
): [peer: string, value: number][] {
  return cluster.members().flatMap((member): [string, number][] => {
    const value = member.self || member.state === 'removed' ? undefined : read(member)
    return value === undefined ? [] : [[member.id, value]]
  })
}
