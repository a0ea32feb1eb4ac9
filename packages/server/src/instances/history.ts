/**
 * The latest events of one instance, for `explain`.
 *
 * @module
 */

import type { HistoryEventName } from '@rollcall/protocol'
import { HISTORY_MAX } from './constants.ts'
import type { InstanceRecord } from './record/record.ts'

export interface HistoryEvent {
  /** Epoch milliseconds. */
  readonly atMs: number
  readonly event: HistoryEventName
  readonly detail?: string
}

/** Immutable, since most instances share the empty history. */
export type History = readonly HistoryEvent[]

export const NO_HISTORY: History = []

/** Quotes the reason for a status, which is the text of a client and may contain control characters. */
export function reasonText(statusReason: string): string {
  return `reports ${JSON.stringify(statusReason)}`
}

/** Adds the reason of a new registration, so that it is still known when the instance has recovered. */
export function withReason<Note extends { readonly detail?: string }>(
  note: Note,
  { content: before }: InstanceRecord,
  { content }: InstanceRecord,
): Note {
  if (!content || content.statusReason === '') return note
  if (content.clientVersion.at === before?.clientVersion.at) return note
  const reported = `the client ${reasonText(content.statusReason)}`
  return { ...note, detail: note.detail === undefined ? reported : `${note.detail}; ${reported}` }
}

/** Adds an event. Drops the oldest event when the history is full. */
export function remember(history: History, event: HistoryEvent): History {
  if (history.length === 0) return [event]
  return [...history.slice(1 - HISTORY_MAX), event]
}
