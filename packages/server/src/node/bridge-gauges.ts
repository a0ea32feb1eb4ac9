/**
 * Connects the gauges of machines and worker groups.
 *
 * @module
 */

import type { Catalog } from '../catalog/index.ts'
import type { Metrics } from '../telemetry/index.ts'
import type { Bridges } from './bridges.ts'

type UsedMetrics = Pick<
  Metrics,
  'machinesHeldBack' | 'groupMembers' | 'groupDesiredMembers' | 'groupUnassigned'
>

export function gaugeBridges(
  metrics: UsedMetrics,
  { presence, coordinator }: Pick<Bridges, 'presence' | 'coordinator'>,
  { groups }: Pick<Catalog, 'groups'>,
): void {
  metrics.machinesHeldBack.collect(() => presence.heldBack)
  metrics.groupMembers.collect(() =>
    Array.from(groups.from(''), ([name, { members }]) => [name, members.size] as const),
  )
  metrics.groupDesiredMembers.collect(() =>
    [...groups.from('')].flatMap(([name, { generation }]) => {
      const desired = generation?.desired
      return desired ? [[name, desired.members] as const] : []
    }),
  )
  metrics.groupUnassigned.collect(() =>
    Array.from(groups.from(''), ([name, group]) => {
      return [name, coordinator.countsOf(group).unassigned] as const
    }),
  )
}
