/**
 * Counts refusals and failures that repeat, so that a client in a retry loop costs two lines a minute.
 *
 * @module
 */

import type { AuditEvent } from '../../security/index.ts'
import { fieldsOf } from './line.ts'

/** Different lines of one principal between two calls of `take`. It counts further ones together. */
const LINES_MAX = 100

interface Counted {
  readonly event: AuditEvent
  repeated: number
}

export class Repeats {
  readonly #byPrincipal = new Map<string, Map<string, Counted>>()

  /** Returns false if the event is only counted. */
  isNew(event: AuditEvent): boolean {
    const { principal, by, result } = event
    const known = this.#byPrincipal.get(principal) ?? new Map<string, Counted>()
    this.#byPrincipal.set(principal, known)
    const text = fieldsOf(event)
    if (!known.has(text) && known.size < LINES_MAX) {
      known.set(text, { event, repeated: 0 })
      return true
    }
    const key = known.has(text) ? text : `${by} ${result}`
    const counted = known.get(key) ?? {
      event: { principal, by, operation: 'various', result },
      repeated: 0,
    }
    counted.repeated += 1
    known.set(key, counted)
    return false
  }

  /** Returns an event for each count, and starts over. */
  take(): AuditEvent[] {
    const all = [...this.#byPrincipal.values()].flatMap((known) => [...known.values()])
    this.#byPrincipal.clear()
    return all.flatMap(({ event, repeated }) => (repeated > 0 ? [{ ...event, repeated }] : []))
  }
}
