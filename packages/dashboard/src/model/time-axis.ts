/**
 * The time axis of a chart in the browser's time zone: its ticks, and the marks of changed rules.
 *
 * @module
 */

import type { SentinelHistory } from '@rollcall/protocol'
import type { Span } from './chart.ts'
import { KIND_NAMES } from './rule-sentence.ts'

export type Change = SentinelHistory['changes'][number]

interface Axis extends Span {
  readonly widthPx: number
}

export interface Tick {
  /** From 0 at the left to 1 at the right. */
  readonly place: number
  readonly text: string
}

export interface Mark {
  /** `place` and `end` are the positions of the mark's first and last change, from 0 to 1. */
  readonly place: number
  end: number
  readonly changes: [Change, ...Change[]]
}

const MINUTE_MS = 60_000
const DAY_MS = 86_400_000
const TICKS_MS = [1, 2, 5, 10, 15, 30, 60, 120, 180, 360, 720, 1_440].map((n) => n * MINUTE_MS)
/** The offsets of all time zones are multiples of this. */
const ZONE_MS = 15 * MINUTE_MS
const TICK_PX = 60
const MARK_PX = 26

/** Returns the position of a time on the axis. Times after the end are clamped to 1. */
function fractionOfSpan(at: number, { from, to }: Span): number {
  return Math.min(1, (at - from) / (to - from))
}

/** Returns as many ticks at round local times as fit. A tick at midnight shows the day instead. */
export function ticksOf(axis: Axis): Tick[] {
  const leastMs = ((axis.to - axis.from) * TICK_PX) / axis.widthPx
  const everyMs = TICKS_MS.find((ms) => ms >= leastMs) ?? 2 * DAY_MS
  const probeMs = everyMs < ZONE_MS ? everyMs : ZONE_MS
  // Local time jumps with daylight saving, so each possible time is tried.
  const begins = (at: number, ms: number): boolean =>
    Math.floor(localMs(at) / ms) !== Math.floor(localMs(at - 1) / ms)
  const ticks: Tick[] = []
  let last = -Infinity
  for (let at = Math.ceil(axis.from / probeMs) * probeMs; at < axis.to; at += probeMs) {
    if (!begins(at, everyMs) || at - last < 0.6 * everyMs) continue
    last = at
    ticks.push({
      place: fractionOfSpan(at, axis),
      text: begins(at, DAY_MS) ? dayText(at) : clockText(at),
    })
  }
  return ticks
}

/** `14:05:10` for a step of seconds, else `Tue 29, 14:05–14:10`. */
export function stepText(at: number, stepMs: number): string {
  if (stepMs < MINUTE_MS) return secondText(at)
  return `${dayText(at)}, ${clockText(at)}–${clockText(at + stepMs)}`
}

/**
 * Returns the changes that a chart shows: the changes that affect `resource`, or all changes if no
 * resource is given.
 */
export function changesFor(
  changes: readonly Change[],
  { from }: Span,
  resource?: string,
): Change[] {
  return changes.filter(
    ({ at, resources }) =>
      at >= from &&
      (resource === undefined || resources.length === 0 || resources.includes(resource)),
  )
}

/** Groups changes into marks. Changes that are too close for separate marks share one mark. */
export function marksOf(changes: readonly Change[], axis: Axis): Mark[] {
  const marks: Mark[] = []
  for (const change of changes) {
    const place = fractionOfSpan(change.at, axis)
    const last = marks.at(-1)
    if (last && (place - last.place) * axis.widthPx < MARK_PX) {
      last.changes.push(change)
      last.end = place
    } else marks.push({ place, end: place, changes: [change] })
  }
  return marks
}

export function changeText({ at, kind, principal }: Change): string {
  const by = principal === undefined ? '' : ` by \u2068${principal}\u2069`
  return `${dayText(at)}, ${secondText(at)}: ${KIND_NAMES[kind]}s changed${by}`
}

function localMs(at: number): number {
  return at - new Date(at).getTimezoneOffset() * MINUTE_MS
}

function dayText(at: number): string {
  const date = new Date(at)
  return `${date.toDateString().slice(0, 3)} ${date.getDate()}`
}

function secondText(at: number): string {
  return new Date(at).toTimeString().slice(0, 8)
}

function clockText(at: number): string {
  return secondText(at).slice(0, 5)
}
