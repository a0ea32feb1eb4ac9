/**
 * Watches of namespaces.
 *
 * @module
 */

import type {
  Namespace,
  NsEvent,
  NsSnapshotEvent,
  Resource,
  ResyncReason,
} from '@rollcall/protocol'
import { CatalogFeed } from '../catalog/catalog-feed.ts'
import type { EventMessage } from '../http/reconnecting.ts'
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

/** Collects the changes of a revision, to deliver them together and once. */
export class NamespaceEventFeed extends CatalogFeed<NamespaceWatchEvent> {
  readonly kinds = new Set(['ns-snapshot', 'ns', 'resync'])
  readonly #path: string
  /** The changes of an incomplete revision. */
  #changes: NamespaceChange[] = []

  constructor({ path = '', from }: NamespaceWatchQuery) {
    super(from)
    this.#path = path
  }

  path(): string {
    return pathTo('GET /watch', { query: { ns: this.#path, from: this.from } })
  }

  /**
   * Discards an incomplete revision, since the last connection may have failed in the middle of
   * one.
   */
  override connected(): void {
    this.#changes = []
    super.connected()
  }

  override restart(): void {
    this.#changes = []
    super.restart()
  }

  protected eventOf({ event, data }: EventMessage): NamespaceWatchEvent | undefined {
    return event === 'ns' ? this.#change(data as NsEvent) : this.#page(data as NsSnapshotEvent)
  }

  #change(event: NsEvent): NamespaceWatchEvent | undefined {
    const { more, ...change } = event
    const { revision } = event
    if (revision <= this.delivered) return undefined
    this.#changes.push(change)
    if (more === true) return undefined
    const changes = this.#changes
    this.#changes = []
    this.delivered = revision
    return { kind: 'change', revision, changes }
  }

  #page({ path: _path, ...page }: NsSnapshotEvent): NamespaceWatchEvent {
    return { kind: 'snapshot', first: this.notePage(page), ...page }
  }
}
