/**
 * Finds the nodes whose clocks differ from those of most nodes.
 *
 * @module
 */

import type { Cause } from './cause.ts'
import type { ClusterFacts } from './cluster-facts.ts'
import { listed, spanText } from './phrases.ts'

const CLOCKS_APART_MS = 60_000

interface NodeClock {
  readonly id: string
  readonly offsetMs: number
}

export function clockCauses(facts: ClusterFacts): Cause[] {
  const clocks = clocksOf(facts)
  // Each clock with those that are at most a minute ahead of it, so that all of a group agree.
  const groups = clocks.map(({ offsetMs: fromMs }) =>
    clocks.filter(({ offsetMs }) => offsetMs >= fromMs && offsetMs <= fromMs + CLOCKS_APART_MS),
  )
  const [usual = []] = groups.sort((a, b) => b.length - a.length)
  const names = listed(usual.map(({ id }) => id))
  return clocks.flatMap((clock) => {
    if (usual.includes(clock)) return []
    const distances = usual.map(({ offsetMs }) => clock.offsetMs - offsetMs)
    const side = distances.some((ms) => ms > 0) ? 'ahead of' : 'behind'
    const apart = spanText(Math.max(...distances.map(Math.abs)))
    const message = `The clock of ${clock.id} is ${apart} ${side} the clock of ${names}; synchronize these machines, for example with NTP.`
    return { check: 'clocks', message }
  })
}

/** Returns the clocks as the node sees them that knows most of them. */
function clocksOf({ reports }: ClusterFacts): NodeClock[] {
  const views = reports.map(({ node, peers }) => [
    { id: node, offsetMs: 0 },
    ...peers.flatMap(({ id, clockOffsetMs }) =>
      clockOffsetMs === undefined ? [] : { id, offsetMs: clockOffsetMs },
    ),
  ])
  return views.sort((a, b) => b.length - a.length)[0] ?? []
}
