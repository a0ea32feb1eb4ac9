/**
 * Connects the gauges of machines and worker groups.
 *
 * @module
 */

import { failingOf, type Catalog } from '../catalog/index.ts'
import type { Metrics } from '../telemetry/index.ts'
import type { Bridges } from './bridges.ts'

type UsedMetrics = Pick<
  Metrics,
  'machinesHeldBack' | 'groupMembers' | 'groupDesiredMembers' | 'groupUnassigned' | 'groupFailing'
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
  metrics.groupFailing.collect(() =>
    Array.from(groups.from(''), ([name, group]) => [name, failingOf(group)] as const),
  )
  metrics.groupUnassigned.collect(() =>
    Array.from(groups.from(''), ([name, group]) => {
      return [name, coordinator.countsOf(group).unassigned] as const
    }),
  )
}
