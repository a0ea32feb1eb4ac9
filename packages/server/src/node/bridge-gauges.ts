/**
 * Connects the gauges of machines, persistent instances and worker groups.
 *
 * @module
 */

import { failingOf, type Catalog } from '../catalog/index.ts'
import type { Metrics } from '../telemetry/index.ts'
import type { Bridges } from './bridges.ts'

export function gaugeBridges(
  metrics: Metrics,
  { presence, coordinator, persistent, calls }: Bridges,
  { groups }: Pick<Catalog, 'groups'>,
): void {
  metrics.machinesHeldBack.collect(() => presence.heldBack)
  metrics.persistentInstances.collect(() => persistent.counts().defined)
  metrics.persistentKept.collect(() => persistent.counts().kept)
  metrics.persistentRefused.collect(() => persistent.counts().refused)
  metrics.sentinelKept.collect(() => calls.delivery.counts().kept)
  metrics.sentinelBehind.collect(() => calls.delivery.counts().behind)
  metrics.groupMembers.collect(() =>
    Array.from(groups.from(''), ([name, { members }]) => [name, members.size] as const),
  )
  metrics.groupDesiredMembers.collect(() =>
    [...groups.from('')].flatMap(([name, { generation }]) => {
      const desired = generation?.desired
      return desired ? [[name, desired.members] as const] : []
    }),
  )
  metrics.groupFailing.collect(() =>
    Array.from(groups.from(''), ([name, group]) => [name, failingOf(group)] as const),
  )
  metrics.groupUnassigned.collect(() =>
    Array.from(groups.from(''), ([name, group]) => {
      return [name, coordinator.countsOf(group).unassigned] as const
    }),
  )
}
