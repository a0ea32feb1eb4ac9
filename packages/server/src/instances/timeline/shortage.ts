/**
 * Compares a service at one moment with the nearby moment at which it had the most instances, and
 * describes the difference in sentences.
 *
 * A moment is identified by a position in the list of changes, since many changes can have the same
 * time. Position 0 is before the first change.
 *
 * @module
 */

import { countText, zoneAndIdOf } from '@rollcall/protocol'
import { appendTo } from '@rollcall/runtime'
import type { Counts, Span, StatusChange } from './status-change.ts'
import type { RecordedChanges } from './timeline.ts'
import { impliedSetter } from './status-setter.ts'
import type { ServiceKey } from '../record/instance-key.ts'

interface Moment extends Counts {
  readonly atMs: number
}

export interface Shortage {
  readonly moment: Moment
  /** The moment with the most instances that were up. */
  readonly peak: Moment
  /**
   * The instances that were up at the peak but not at the moment, each as the change that explains
   * why.
   */
  readonly missing: readonly StatusChange[]
  /** The number of instances that were up at the moment, but not at the peak. */
  readonly others: number
}

const MINUTE_MS = 60_000

/**
 * Describes the moment after the greatest loss. With `atMs`, it searches the minute that starts
 * there, since people remember a time without its seconds. Otherwise it searches the whole span. If
 * there was no loss, it describes `atMs`, or else the end of the span.
 */
export function shortageOf(
  { start, changes }: RecordedChanges,
  { fromMs, toMs, atMs }: Span & { readonly atMs: number | undefined },
): Shortage {
  const moments = [{ ...start, atMs: fromMs }, ...changes]
  const positionAt = (ms: number) => changes.findLastIndex((change) => change.atMs <= ms) + 1
  const first = atMs === undefined ? 0 : positionAt(atMs)
  const last = atMs === undefined ? changes.length : positionAt(atMs + MINUTE_MS)
  const loss = greatestLoss(moments, first, last)
  const position = loss ?? (atMs === undefined ? last : first)
  const earliestMs = atMs ?? (loss === undefined ? toMs : fromMs)
  const moment = momentAt(moments, position)
  const peak = peakAround(moments, position)
  return {
    moment: { ...moment, atMs: Math.max(moment.atMs, earliestMs) },
    peak: momentAt(moments, peak),
    ...differences(changes, position, peak),
  }
}

function momentAt(moments: readonly Moment[], position: number): Moment {
  const { atMs = 0, instanceCount = 0, upCount = 0 } = moments[position] ?? {}
  return { atMs, instanceCount, upCount }
}

/**
 * Returns the position from `first` to `last` at which the service was furthest below its earlier
 * maximum of instances that were up. Returns undefined if there was no loss, as in a service that
 * only grows.
 */
function greatestLoss(moments: readonly Moment[], first: number, last: number): number | undefined {
  let most = 0
  let greatest = 0
  let position: number | undefined
  for (const [at, { upCount }] of moments.entries()) {
    if (at > last) break
    most = Math.max(most, upCount)
    if (at < first || most - upCount <= greatest) continue
    greatest = most - upCount
    position = at
  }
  return position
}

/**
 * Returns the position with the most instances up. In a tie, it prefers the last position before
 * `position`, because the changes since then explain the shortage.
 */
function peakAround(moments: readonly Moment[], position: number): number {
  let peak = position
  const consider = (at: number) => {
    if ((moments[at]?.upCount ?? 0) > (moments[peak]?.upCount ?? 0)) peak = at
  }
  for (let at = position - 1; at >= 0; at -= 1) consider(at)
  for (let at = position + 1; at < moments.length; at += 1) consider(at)
  return peak
}

interface Ends {
  readonly first: StatusChange
  readonly last: StatusChange
}

function differences(
  changes: readonly StatusChange[],
  position: number,
  peak: number,
): Pick<Shortage, 'missing' | 'others'> {
  if (peak === position) return { missing: [], others: 0 }
  const isPeakEarlier = peak < position
  const spans = spansOf(changes.slice(Math.min(peak, position), Math.max(peak, position)))
  const earlier = isPeakEarlier ? spans : spansOf(changes.slice(0, position))
  const missing: StatusChange[] = []
  let others = 0
  for (const [name, { first, last }] of spans) {
    const before = first.before === 'up'
    const after = last.after === 'up'
    if (before === after) continue
    // An instance without an earlier change came up only after the moment.
    if (before === isPeakEarlier) missing.push(earlier.get(name)?.last ?? first)
    else others += 1
  }
  return { missing, others }
}

/** The first and the last change of each instance. */
function spansOf(changes: readonly StatusChange[]): ReadonlyMap<string, Ends> {
  const spans = new Map<string, Ends>()
  for (const change of changes) {
    const name = zoneAndIdOf(change)
    spans.set(name, { first: spans.get(name)?.first ?? change, last: change })
  }
  return spans
}

const NAMED_MAX = 5

export function sentencesOf(
  { env, service }: ServiceKey,
  { moment, peak, missing, others }: Shortage,
): string[] {
  const { instanceCount, upCount } = moment
  const sentences = [
    `At ${timeText(moment.atMs)}, service "${service}" had ${countText(instanceCount, 'visible instance')} in env "${env}", ${upCount} of them up.`,
  ]
  if (peak.upCount <= upCount) return [...sentences, 'It never had more around that time.']
  sentences.push(`At ${timeText(peak.atMs)}, ${peak.upCount} ${wasOrWere(peak.upCount)} up.`)
  const byReason = new Map<string, StatusChange[]>()
  for (const change of missing) appendTo(byReason, reasonOf(change, moment.atMs), change)
  for (const [reason, changes] of byReason) {
    const verb = wasOrWere(changes.length)
    sentences.push(`${changes.length} of them ${verb} ${reason}: ${namesOf(changes)}.`)
  }
  if (others > 0) sentences.push(`${countText(others, 'other instance')} replaced some of them.`)
  return sentences
}

function wasOrWere(count: number): string {
  return count === 1 ? 'was' : 'were'
}

function reasonOf(change: StatusChange, momentMs: number): string {
  const { atMs, event, detail, before, after, setter } = change
  if (atMs > momentMs) {
    if (before === undefined) return 'not registered yet'
    // The status was set before the period, so only the change that ended it is known.
    const cause = event === 'override_lifted' ? ', because of an earlier override' : ''
    return `visible with the status "${before}"${cause}`
  }
  if (after !== undefined) {
    return `visible with the status "${after}", which ${setter ?? impliedSetter(change)} had set`
  }
  if (event === 'evicted') return 'evicted, because no renewal was accepted within the ttl'
  if (event === 'cancelled') return `cancelled ${detail}`.trimEnd()
  return `hidden, because ${detail || 'this node knew of no renewal'}`
}

function namesOf(changes: readonly StatusChange[]): string {
  const names = changes.slice(0, NAMED_MAX).map(({ id }) => id)
  const more = changes.length - names.length
  return names.join(', ') + (more > 0 ? ` and ${more} more` : '')
}

export function timeText(atMs: number): string {
  return new Date(atMs).toISOString()
}
