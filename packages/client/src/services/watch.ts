/**
 * Watches of services.
 *
 * @module
 */

import type { ChangeEvent, Instance, ResyncEvent, SnapshotEvent } from '@rollcall/protocol'
import { filterQuery, type Filters } from '../http/paths.ts'
import type { EventMessage, Feed } from '../http/reconnecting.ts'
import { pathTo } from '../http/routes.ts'
import { WatchedInstances } from './missing-instances.ts'
import { ResumePoint } from './resume-point.ts'

export type WatchEvent =
  /** The complete state of one service, first and after each `resync`. */
  | { readonly kind: 'snapshot'; readonly data: SnapshotEvent }
  | { readonly kind: 'change'; readonly data: ChangeEvent }
  /** Discard everything known so far; new snapshots follow. */
  | { readonly kind: 'resync'; readonly data: ResyncEvent }

export interface WatchQuery extends Filters {
  /** Up to 256. */
  readonly services: readonly string[]
  readonly env?: string
  /** A token of an earlier view or event. Yields only later changes. */
  readonly after?: string
  /** Instances of an earlier watch, which the list of a node that may lack them does not remove. */
  readonly known?: readonly Instance[]
  /** Ends the watch. */
  readonly signal: AbortSignal
}

const KINDS: ReadonlySet<string> = new Set(['snapshot', 'change', 'resync'])

/** Delivers the snapshots and changes of services, and remembers where to resume. */
export class ServiceFeed implements Feed<WatchEvent> {
  readonly kinds = KINDS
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
