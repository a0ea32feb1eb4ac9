/**
 * The latest events of one instance, for `explain`.
 *
 * @module
 */

import { signerOf, type HistoryEventName } from '@rollcall/protocol'
import { HISTORY_MAX } from '../constants.ts'
import { displacementOf } from '../record/displacement.ts'
import { isOfUncertainOrigin } from '../record/override-origin.ts'
import { reasonsOf } from '../record/reasons-codec.ts'
import { statusBy, statusFor } from '../record/reasons.ts'
import { isReleased, type InstanceRecord, type Life, type Override } from '../record/record.ts'
import { isRepeatedOverride } from '../record/repeated-override.ts'

export interface HistoryEvent {
  /** Epoch milliseconds. */
  readonly atMs: number
  readonly event: HistoryEventName
  readonly detail?: string
}

/**
 * The events of an instance. The array is immutable, since most instances share the empty history.
 */
export type History = readonly HistoryEvent[]

export const NO_HISTORY: History = []

/** Quotes the reason for a status, which is the text of a client and may contain control characters. */
export function reasonText(statusReason: string): string {
  return `reports ${JSON.stringify(statusReason)}`
}

/** Names the principal of a signature, with its subject. */
export function principalText(signature: string): string {
  const { principal, ...bearer } = signerOf(signature)
  const parts = Object.entries(bearer).map(([field, text]) => `${field} ${JSON.stringify(text)}`)
  return `principal "${principal}"${parts.length > 0 ? ` (${parts.join(', ')})` : ''}`
}

export function byPrincipal(signature: string): string {
  return `by ${principalText(signature)}`
}

/** Describes a cancel that another node has accepted at `place`, or that a node has made itself. */
export function cancelText(life: Life, place: string): string {
  if (displacementOf(life)) return 'because its program has its own registration'
  if (!isReleased(life)) return withPrincipal(place, life)
  const connection = `its connection to node "${life.home.node}"`
  return life.principal === undefined
    ? `because ${connection} closed`
    : `by its client, on ${connection}`
}

/** Adds the principal of a cancel or of an override to a detail. */
function withPrincipal(detail: string, { principal }: Life | Override): string {
  return principal === undefined ? detail : `${detail} ${byPrincipal(principal)}`.trimStart()
}

/**
 * Extracts the `principalText` from a detail, if it has one. In a detail, the principal comes
 * before any text from a client.
 */
export function principalIn(detail: string): string | undefined {
  return /^[^;]*?(principal "[^"]+"(?: \((?:(?:subject|user) "(?:[^"\\]|\\.)*"(?:, )?)+\))?)/.exec(
    detail,
  )?.[1]
}

export function overrideNote(override: Override): Omit<HistoryEvent, 'atMs'> {
  const detail = withPrincipal(override.value ?? '', override)
  const event = override.value === null ? 'override_lifted' : 'override_set'
  return detail === '' ? { event } : { event, detail }
}

/**
 * Returns the note for a new override of a record. Undefined if it only repeats the old one, or if
 * the maintenance of a protocol has begun or ended without an effect on the status.
 */
export function changedOverrideNote(
  before: InstanceRecord,
  override: Override | null | undefined,
): Omit<HistoryEvent, 'atMs'> | undefined {
  if (!override || override === before.override) return undefined
  if (isRepeatedOverride(before, override)) return undefined
  const [was, now] = [reasonsOf(before), reasonsOf({ ...before, override })]
  const isSameStatus = statusFor(now) !== null && override.value === before.override?.value
  const isTakenOver = statusBy(now, undefined) !== undefined && !hasCertainOperator(before)
  const isOfMachine = now.drain !== undefined && now.drain.machine !== was.drain?.machine
  if (isSameStatus && !isTakenOver) return undefined
  // The principal of the override belongs to an older reason.
  return overrideNote(isOfMachine && now.own.length > 0 ? unsigned(override) : override)
}

function hasCertainOperator(record: InstanceRecord): boolean {
  return statusBy(reasonsOf(record), undefined) !== undefined && !isOfUncertainOrigin(record)
}

function unsigned({ over, value }: Override): Override {
  return { over, value }
}

/**
 * Adds the status reason of a new registration to a note, so that the history still shows the
 * reason after the instance has recovered.
 */
export function withReason<Note extends { readonly detail?: string }>(
  note: Note,
  { content: before }: InstanceRecord,
  { content }: InstanceRecord,
): Note {
  if (!content || content.statusReason === '') return note
  if (content.clientVersion.at === before?.clientVersion.at) return note
  const reported = `${content.persistence ? 'a check' : 'the client'} ${reasonText(content.statusReason)}`
  return { ...note, detail: note.detail === undefined ? reported : `${note.detail}; ${reported}` }
}

/** Adds an event. Drops the oldest event when the history is full. */
export function remember(history: History, event: HistoryEvent): History {
  // An array that is built with a spread has room for 16 more events.
  return history.slice(1 - HISTORY_MAX).concat(event)
}
