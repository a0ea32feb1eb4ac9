/**
 * Watches of services.
 *
 * @module
 */

import type { ChangeEvent, Instance, ResyncEvent, SnapshotEvent } from '@rollcall/protocol'
import { filterQuery, type Filters } from '../http/paths.ts'
import type { EventMessage, WatchFeed } from '../http/reconnecting.ts'
import { pathTo } from '../http/routes.ts'
import { WatchedInstances } from './missing-instances.ts'

export type WatchEvent =
  /** The complete state of one service, first and after each `resync`. */
  | { readonly kind: 'snapshot'; readonly data: SnapshotEvent }
  | { readonly kind: 'change'; readonly data: ChangeEvent }
  /** Discard everything known so far; new snapshots follow. */
  | { readonly kind: 'resync'; readonly data: ResyncEvent }

export interface WatchQuery extends Filters {
  /** The names of the services to watch, up to 256. */
  readonly services: readonly string[]
  readonly env?: string
  /** A token of an earlier view or event. Yields only later changes. */
  readonly after?: string
  /** The instances from an earlier watch. A node's incomplete list does not remove them. */
  readonly known?: readonly Instance[]
  /** Ends the watch. */
  readonly signal: AbortSignal
}

/** Delivers the snapshots and changes of services, and remembers where to resume. */
export class ServiceFeed implements WatchFeed<WatchEvent> {
  readonly kinds: ReadonlySet<string> = new Set(['snapshot', 'change', 'resync'])
  readonly #query: WatchQuery
  readonly #resume: ResumePoint
  readonly #instances: WatchedInstances

  constructor(query: WatchQuery) {
    this.#query = query
    this.#resume = new ResumePoint(query.services, query.after)
    this.#instances = new WatchedInstances(query.known)
  }

  get lastEventId(): string | undefined {
    return this.#resume.lastEventId
  }

  path(): string {
    const { services, env } = this.#query
    const query = { service: [...services], env, ...filterQuery(this.#query) }
    return pathTo('GET /watch', { query: { ...query, after: this.#resume.after } })
  }

  get isOutdated(): boolean {
    return this.#instances.isPatched
  }

  connected(isComplete: boolean): void {
    this.#resume.connected()
    this.#instances.connected(isComplete)
  }

  restart(): void {
    this.#resume.restart()
  }

  take({ event, id, data }: EventMessage): WatchEvent {
    const taken = { kind: event, data } as WatchEvent
    if (taken.kind === 'resync') {
      this.restart()
      return taken
    }
    if (taken.kind === 'change') this.#instances.change(taken.data)
    else this.#resume.complete(taken.data.service)
    this.#resume.reached(id)
    if (taken.kind === 'change') return taken
    return { kind: 'snapshot', data: this.#instances.snapshot(taken.data) }
  }
}

/**
 * Remembers the last event id that is safe to resume from. An id is safe only after the snapshots
 * of all services have arrived. If the connection is lost between two snapshots, the watch starts
 * over, because it would otherwise never see the second service.
 */
export class ResumePoint {
  readonly #services: readonly string[]
  #missing: Set<string>
  #after: string | undefined
  #lastEventId: string | undefined

  /** With `after`, the caller already knows everything up to that token. */
  constructor(services: readonly string[], after: string | undefined) {
    this.#services = services
    this.#after = after
    this.#missing = new Set(after === undefined ? services : [])
  }

  /** The caller's token, until an event id replaces it. */
  get after(): string | undefined {
    return this.#after
  }

  /** The value of `Last-Event-ID`. */
  get lastEventId(): string | undefined {
    return this.#lastEventId
  }

  /**
   * Call this for each new connection. Without a point to resume from, all snapshots arrive again.
   */
  connected(): void {
    if (this.#after === undefined && this.#lastEventId === undefined) this.restart()
  }

  /** Call this when the server starts over. All snapshots are needed again. */
  restart(): void {
    this.#after = undefined
    this.#lastEventId = undefined
    this.#missing = new Set(this.#services)
  }

  /** Call this for the snapshot of a service. */
  complete(service: string): void {
    this.#missing.delete(service)
  }

  /** Call this for the id of each event, after `complete`. */
  reached(id: string | undefined): void {
    if (id === undefined || id === '' || this.#missing.size > 0) return
    this.#lastEventId = id
    this.#after = undefined
  }
}
