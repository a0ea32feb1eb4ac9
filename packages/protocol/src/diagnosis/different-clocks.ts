/**
 * Finds the nodes whose clocks differ from those of most nodes.
 *
 * @module
 */

import type { NodeObservations } from '../cluster/observations.ts'
import type { Cause } from './cause.ts'
import type { ClusterFacts } from './cluster-facts.ts'
import { listed, spanText } from './phrases.ts'
import { clustersOf } from './separate-clusters.ts'

const CLOCKS_APART_MS = 60_000
/**
 * A node whose clock is this far ahead also needs a restart: its timestamps never go back while it
 * runs, and other nodes refuse timestamps that are a day ahead.
 */
const RESTART_AHEAD_MS = 86_400_000

interface NodeClock {
  readonly id: string
  readonly offsetMs: number
}

/** The clocks that agree with most others, and the rest. */
interface Clocks {
  readonly usual: readonly NodeClock[]
  readonly skewed: readonly NodeClock[]
}

export function clockCauses({ reports }: ClusterFacts): Cause[] {
  const { usual, skewed } = compareClocks(reports)
  const names = listed(usual.map(({ id }) => id))
  return skewed.map((clock) => {
    const distances = usual.map(({ offsetMs }) => clock.offsetMs - offsetMs)
    const side = distances.some((ms) => ms > 0) ? 'ahead of' : 'behind'
    const apart = spanText(Math.max(...distances.map(Math.abs)))
    const message = `The clock of ${clock.id} is ${apart} ${side} the clock of ${names}; synchronize these machines, for example with NTP.`
    const isFarAhead = distances.some((ms) => ms > RESTART_AHEAD_MS)
    return {
      check: 'clocks',
      message: isFarAhead ? `${message} Then restart ${clock.id}.` : message,
    }
  })
}

/** Returns the nodes whose clocks are reported as skewed. */
export function skewedNodes(reports: readonly NodeObservations[]): string[] {
  return clustersOf(reports).flatMap((cluster) => compareClocks(cluster).skewed.map(({ id }) => id))
}

function compareClocks(reports: readonly NodeObservations[]): Clocks {
  const clocks = clocksOf(reports)
  // Group each clock with those at most a minute ahead of it, so that all clocks in a group agree.
  const groups = clocks.map(({ offsetMs: fromMs }) =>
    clocks.filter(({ offsetMs }) => offsetMs >= fromMs && offsetMs <= fromMs + CLOCKS_APART_MS),
  )
  const [usual = []] = groups.sort((a, b) => b.length - a.length)
  return { usual, skewed: clocks.filter((clock) => !usual.includes(clock)) }
}

/** Returns the clock offsets as measured by the node that has measured the most clocks. */
function clocksOf(reports: readonly NodeObservations[]): NodeClock[] {
  const views = reports.map(({ node, peers }) => [
    { id: node, offsetMs: 0 },
    ...peers.flatMap(({ id, clockOffsetMs }) =>
      clockOffsetMs === undefined ? [] : { id, offsetMs: clockOffsetMs },
    ),
  ])
  return views.sort((a, b) => b.length - a.length)[0] ?? []
}
