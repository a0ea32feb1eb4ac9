/**
 * What the watches of keys and of namespaces share: where they resume after a lost connection.
 *
 * An event id received before the snapshot is complete is not safe to resume from, because the
 * remaining pages would be missed. A revision whose id was lost arrives again, so it is skipped.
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
  /** The caller's revision, until an event id replaces it. */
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

  /** Takes a change or a page of the snapshot. Undefined: nothing to deliver. */
  protected abstract eventOf(message: EventMessage): Event | undefined

  /** Without a point to resume from, the snapshot starts again. */
  connected(): void {
    if (this.from === undefined && this.lastEventId === undefined) this.restart()
  }

  /** Nothing is safe to resume from until a new snapshot is complete. */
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
