/**
 * Answers why a service had fewer instances at some time.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol/errors'
import type { ServiceTimeline, TimelineEvent } from '@rollcall/protocol'
import { explain, type ExplainQuery } from '../reads/explain.ts'
import type { PlaneCore } from '../plane-core.ts'
import type { ServiceKey } from '../record/instance-key.ts'
import { sentencesOf, timeText, shortageOf } from './shortage.ts'
import type { Span, StatusChange } from './status-change.ts'
import type { Timeline } from './timeline.ts'

/** A query of the timeline. Times are epoch milliseconds. By default, it covers the last hour. */
export interface TimelineQuery extends ServiceKey, Pick<ExplainQuery, 'among'> {
  /** Asks about the minute that starts at this time, compared with the hour around it. */
  readonly at?: number | undefined
  /** Asks about the moment after the greatest loss since this time. */
  readonly since?: number | undefined
}

interface Source {
  readonly core: PlaneCore
  readonly timeline: Timeline
}

const HOUR_MS = 3_600_000
const EVENTS_MAX = 200

/** Throws `invalid_argument` for a query with `at` and `since`. */
export async function lookBack(
  { core, timeline }: Source,
  query: TimelineQuery,
): Promise<Omit<ServiceTimeline, 'node'>> {
  const { env, service, among } = query
  const span = spanOf(query, timeline.completeSinceMs, core.options.clock.wallMs())
  const table = core.table.service(query)
  const now = { instanceCount: table?.shownCount ?? 0, upCount: table?.statusUpCount ?? 0 }
  const recorded = await timeline.read(query, span, now)
  const { changes } = recorded
  const shortage = shortageOf(recorded, span)
  const { moment, peak, missing } = shortage
  const sentences = sentencesOf(query, shortage)
  const isUnknown = changes.length === 0 && recorded.start.instanceCount === 0
  if (isUnknown) sentences.push(explain(core, { env, service, among }).sentence)
  sentences.push(...(await gapsOf({ core, timeline }, span)))
  return {
    env,
    service,
    at: moment.atMs,
    instanceCount: moment.instanceCount,
    upCount: moment.upCount,
    peak: { at: peak.atMs, instanceCount: peak.instanceCount, upCount: peak.upCount },
    sentences,
    missing: missing.slice(0, EVENTS_MAX).map(present),
    missingCount: missing.length,
    events: around(changes, moment.atMs).map(present),
    eventCount: changes.length,
    completeSince: timeline.completeSinceMs,
  }
}

interface Asked extends Span {
  /** The described moment, if the query names one. */
  readonly atMs: number | undefined
  /** True when the query is about a time before the recording began. */
  readonly isTooEarly: boolean
}

/** Limits the times of a query to those that are recorded. */
function spanOf({ at, since }: TimelineQuery, completeSinceMs: number, nowMs: number): Asked {
  if (at !== undefined && since !== undefined) {
    throw invalidArgument('Use either "at" or "since", not both.')
  }
  const recorded = (ms: number) => Math.min(Math.max(ms, completeSinceMs), nowMs)
  const sinceMs = since ?? nowMs - HOUR_MS
  const isTooEarly = (at ?? sinceMs) < completeSinceMs
  if (at === undefined) {
    return { fromMs: recorded(sinceMs), toMs: nowMs, atMs: undefined, isTooEarly }
  }
  const fromMs = recorded(at - HOUR_MS / 2)
  const toMs = recorded(at + HOUR_MS / 2)
  return { fromMs, toMs, atMs: recorded(at), isTooEarly }
}

/** Describes the times in which this node recorded nothing. */
async function gapsOf({ core, timeline }: Source, span: Asked): Promise<string[]> {
  const sinceMs = timeline.completeSinceMs
  const starts = (await timeline.startsIn(core, span)).filter((startMs) => startMs > sinceMs)
  const lastMs = starts.at(-1)
  const gaps: string[] = []
  if (lastMs !== undefined) {
    const count = starts.length === 1 ? '' : `${starts.length} times, the last time `
    const message = `started ${count}at ${timeText(lastMs)}. It recorded nothing while it was stopped.`
    gaps.push(`Node "${core.options.node}" ${message}`)
  }
  if (span.isTooEarly) {
    gaps.push(`This node has recorded changes only since ${timeText(sinceMs)}.`)
  }
  return gaps
}

/**
 * Returns the changes closest to a moment. Half of them are from before the moment, if there are
 * enough earlier changes.
 */
function around(changes: readonly StatusChange[], atMs: number): readonly StatusChange[] {
  const position = changes.findLastIndex((change) => change.atMs <= atMs) + 1
  const latestStart = Math.max(0, changes.length - EVENTS_MAX)
  const start = Math.min(Math.max(0, position - EVENTS_MAX / 2), latestStart)
  return changes.slice(start, start + EVENTS_MAX)
}

function present(change: StatusChange): TimelineEvent {
  const { atMs, zone, id, event, detail, after, instanceCount, upCount } = change
  return {
    at: atMs,
    zone,
    id,
    event,
    ...(detail !== '' && { detail }),
    ...(after !== undefined && { status: after }),
    instanceCount,
    upCount,
  }
}
