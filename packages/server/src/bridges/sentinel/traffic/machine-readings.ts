/**
 * Reads the resources of one machine from its command port.
 *
 * @module
 */

import {
  GARBLES,
  isGarbled,
  knownResourcesOf,
  metricPageOf,
  NOT_SENTINEL,
  secondOf,
  statisticsOf,
  type CallMachine,
  type MetricLine,
} from '@rollcall/sentinel'
import { listTallies, treeTallies } from './activity-rows.ts'
import { RATE_SECONDS } from './figures.ts'
import { SHARED_LOG } from './shared-logs.ts'

export interface Reading {
  /** The keys of the rows. Undefined if the machine has not answered. */
  readonly names?: readonly string[]
  /** The tallies of the rows, one after the other. */
  readonly numbers?: Float64Array
  /** Why the rows are absent or inexact. */
  readonly problem: string | undefined
}

export type ActivityView = 'list' | 'tree'

/** Sentinel logs a second up to one second after its end, or a little later on a busy machine. */
const LOG_DELAY_MS = 1_500

export async function readNames(call: CallMachine): Promise<Reading> {
  // `jsonTree` would also list the contexts, and a resource once for each of them.
  const result = await call({ name: 'clusterNode' })
  if (result.outcome !== 'answered') return { problem: result.reason }
  const known = knownResourcesOf(result.text)
  if (!known) return { problem: NOT_SENTINEL }
  const names = [...known.names]
  return { names, problem: names.some(isGarbled) ? GARBLES : undefined }
}

export async function readActivity(
  call: CallMachine,
  view: ActivityView,
  checkSharing: () => Promise<boolean>,
): Promise<Reading> {
  const result = await call({ name: view === 'tree' ? 'jsonTree' : 'clusterNode' })
  if (view === 'tree' && result.outcome === 'rejected') {
    return {
      problem: `it refuses /jsonTree with status ${result.status}; allow the nodes to call that path, or use the list`,
    }
  }
  if (result.outcome !== 'answered') return { problem: result.reason }
  const statistics = statisticsOf(result.text)
  if (!statistics) return { problem: NOT_SENTINEL }
  const { rows, nowMs } = statistics
  const log = nowMs === undefined ? [] : await readRecentLog(call, nowMs)
  const hasLog = typeof log !== 'string'
  const isShared = await checkSharing()
  const talliesOfView = view === 'tree' ? treeTallies : listTallies
  const tallies = talliesOfView(rows, { lines: hasLog ? log : [], isShared })
  const names = [...tallies.keys()]
  const garbling = names.some(isGarbled) ? GARBLES : undefined
  const doubt = isShared ? SHARED_LOG : garbling
  return {
    names,
    numbers: Float64Array.from([...tallies.values()].flat()),
    problem: hasLog ? doubt : `its rates may be too low, since /metric has failed: ${log}`,
  }
}

/** Returns the lines of the last logged seconds, or why they cannot be read. */
async function readRecentLog(call: CallMachine, nowMs: number): Promise<MetricLine[] | string> {
  const toMs = secondOf(nowMs - LOG_DELAY_MS)
  const fromMs = toMs - RATE_SECONDS * 1_000
  const params = { startTime: String(fromMs), endTime: String(toMs - 1) }
  const result = await call({ name: 'metric', params })
  if (result.outcome !== 'answered') return result.reason
  const page = metricPageOf(result.text)
  return page?.lines.filter(({ atMs }) => atMs >= fromMs && atMs < toMs) ?? NOT_SENTINEL
}
