/**
 * Tracks where a watch of keys or namespaces resumes after a lost connection.
 *
 * It is not safe to resume from an event id that arrived before the snapshot was complete, because
 * the watch would miss the remaining pages. If a revision was delivered but its event id was lost,
 * the server sends the revision again, and the feed skips it.
 *
 * @module
 */

import type { ResyncEvent, ResyncReason } from '@rollcall/protocol'
import type { EventMessage, WatchFeed } from '../http/reconnecting.ts'

type Resync = { readonly kind: 'resync'; readonly reason: ResyncReason }

/** Remembers the last event id that is safe to resume from and the last delivered revision. No I/O. */
export abstract class CatalogFeed<Event> implements WatchFeed<Event | Resync> {
  abstract readonly kinds: ReadonlySet<string>
  lastEventId: string | undefined
  /** The revision after which the caller asked to start. Cleared once an event id replaces it. */
  protected from: number | undefined
  /** Everything up to this revision was delivered. */
  protected delivered: number
  #snapshot: 'awaited' | 'begun' | 'complete'

  /** With `from`, the caller already knows everything up to that revision. */
  constructor(from: number | undefined) {
    this.from = from
    this.delivered = from ?? 0
    this.#snapshot = from === undefined ? 'awaited' : 'complete'
  }

  abstract path(): string

  /** Converts a change or a snapshot page. Returns undefined if there is nothing to deliver. */
  protected abstract eventOf(message: EventMessage): Event | undefined

  /** Starts the snapshot again if the new connection has no position to resume from. */
  connected(): void {
    if (this.from === undefined && this.lastEventId === undefined) this.restart()
  }

  /** Discards the resume position. There is no new position until a new snapshot is complete. */
  restart(): void {
    this.from = undefined
    this.lastEventId = undefined
    this.#snapshot = 'awaited'
  }

  take(message: EventMessage): Event | Resync | undefined {
    const { event, id, data } = message
    if (event === 'resync') {
      this.restart()
      return { kind: 'resync', reason: (data as ResyncEvent).reason }
    }
    const taken = this.eventOf(message)
    if (id && this.#snapshot === 'complete') {
      this.lastEventId = id
      this.from = undefined
    }
    return taken
  }

  /** Call this for each page of a snapshot. Returns whether it is the first. */
  protected notePage(page: { readonly revision: number; readonly more: boolean }): boolean {
    const isFirst = this.#snapshot !== 'begun'
    this.#snapshot = page.more ? 'begun' : 'complete'
    this.delivered = page.revision
    return isFirst
  }
}
