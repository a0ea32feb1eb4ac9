/**
 * A session's note is the JSON of the fields that its client sent. Three of those fields (name,
 * node and ttl) describe the session in all protocols.
 *
 * @module
 */

import { tryJson } from '@rollcall/runtime'

export interface SessionDescription {
  readonly name: string
  readonly node: string
  /** The ttl that the client has asked for. The engine lease of the session lasts longer. */
  readonly statedTtlMs: number | undefined
}

const MS_OF: Readonly<Record<string, number>> = { h: 36e5, m: 6e4, s: 1e3, ms: 1, ns: 1e-6 }
const PART = /([\d.]+)([^\d.]+)/g

/** Returns no fields for invalid JSON, since a restored backup may contain any note. */
export function noteFields(note: string): Readonly<Record<string, unknown>> {
  return { ...(tryJson(note) as object) }
}

export function describedBy(note: string): SessionDescription {
  const { Name, Node, TTL } = noteFields(note)
  let ms = 0
  for (const [, count, unit = ''] of wellFormedText(TTL).matchAll(PART)) {
    // The other units are the spellings of microseconds.
    ms += Number(count) * (MS_OF[unit] ?? 1e-3)
  }
  const statedTtlMs = ms > 0 && Number.isFinite(ms) ? Math.round(ms) : undefined
  return { name: wellFormedText(Name), node: wellFormedText(Node), statedTtlMs }
}

/** Replaces lone surrogates. JSON allows them, but names go into cursors, which are UTF-8. */
function wellFormedText(field: unknown): string {
  return typeof field === 'string' ? Buffer.from(field).toString() : ''
}
