/**
 * Watches of namespaces.
 *
 * @module
 */

import {
  type Namespace,
  type NsEvent,
  type NsSnapshotEvent,
  type Resource,
  type ResyncEvent,
  type ResyncReason,
} from '@rollcall/protocol'
import { CatalogPoint } from '../catalog/catalog-point.ts'
import type { EventMessage, Feed } from '../http/reconnecting.ts'
import { pathTo } from '../http/routes.ts'

export interface NamespaceWatchQuery {
  /** The namespace to watch, with its descendants. Default: the root. */
  readonly path?: string
  /** Only changes after this revision, without a snapshot. */
  readonly from?: number
  /** Ends the watch. */
  readonly signal: AbortSignal
}

/** The changes of one revision to one namespace. */
export type NamespaceChange = NsEvent

export type NamespaceWatchEvent =
  /**
   * A page of the existing content. The first page replaces everything known before; `more` is
   * false for the last.
   */
  | {
      readonly kind: 'snapshot'
      readonly first: boolean
      readonly more: boolean
      readonly revision: number
      readonly namespaces: readonly Namespace[]
      readonly resources: readonly Resource[]
      readonly templates: readonly Resource[]
    }
  /** All changes of one revision, in order. */
  | {
      readonly kind: 'change'
      readonly revision: number
      readonly changes: readonly NamespaceChange[]
    }
  /** Discard everything known so far; a snapshot follows. */
  | { readonly kind: 'resync'; readonly reason: ResyncReason }

const KINDS: ReadonlySet<string> = new Set(['ns-snapshot', 'ns', 'resync'])

/** Collects the changes of a revision, to deliver them together and once. */
export class NamespaceEventFeed implements Feed<NamespaceWatchEvent> {
  readonly kinds = KINDS
  readonly #path: string
  readonly #point: CatalogPoint
  /** The changes of an incomplete revision. */
  #changes: NamespaceChange[] = []

  constructor({ path = '', from }: NamespaceWatchQuery) {
    this.#path = path
    this.#point = new CatalogPoint(from)
  }

  get lastEventId(): string | undefined {
    return this.#point.lastEventId
  }

  path(): string {
    return pathTo('GET /watch', { query: { ns: this.#path, from: this.#point.from } })
  }

  /** The last connection may have failed in the middle of a revision. */
  connected(): void {
    this.#changes = []
    this.#point.connected()
  }

  restart(): void {
    this.#changes = []
    this.#point.restart()
  }

  take({ event, id, data }: EventMessage): NamespaceWatchEvent | undefined {
    if (event === 'resync') {
      this.restart()
      return { kind: 'resync', reason: (data as ResyncEvent).reason }
    }
    const taken =
      event === 'ns' ? this.#change(data as NsEvent) : this.#page(data as NsSnapshotEvent)
    this.#point.reached(id)
    return taken
  }

  #change(event: NsEvent): NamespaceWatchEvent | undefined {
    const { more, ...change } = event
    const { revision } = event
    if (this.#point.has(revision)) return undefined
    this.#changes.push(change)
    if (more === true) return undefined
    const changes = this.#changes
    this.#changes = []
    this.#point.delivered(revision)
    return { kind: 'change', revision, changes }
  }

  #page({ path: _path, ...page }: NsSnapshotEvent): NamespaceWatchEvent {
    return { kind: 'snapshot', first: this.#point.page(page), ...page }
  }
}
