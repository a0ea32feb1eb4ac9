/**
 * Watches of keys.
 *
 * @module
 */

import type { KvEvent, KvSnapshotEvent, ResyncReason, WatchedPut } from '@rollcall/protocol'
import { CatalogFeed } from '../catalog/catalog-feed.ts'
import { fromBase64 } from '../catalog/values.ts'
import type { EventMessage } from '../http/reconnecting.ts'
import { pathTo } from '../http/routes.ts'

export interface KvWatchQuery {
  /** Only this key, which need not exist. Overrides `prefix`. */
  readonly key?: string
  /** All keys that start with this text. Default: every key. */
  readonly prefix?: string
  /** Only changes after this revision, without a snapshot. */
  readonly from?: number
  /** Ends the watch. */
  readonly signal: AbortSignal
}

export interface KvPutEvent {
  readonly key: string
  readonly value: Uint8Array
  readonly modRevision: number
  readonly lease?: number
}

export type KvWatchEvent =
  /**
   * A page of the existing keys. The first page replaces everything known before; `more` is false
   * for the last.
   */
  | {
      readonly kind: 'snapshot'
      readonly first: boolean
      readonly more: boolean
      readonly revision: number
      readonly entries: readonly (KvPutEvent & { readonly createRevision: number })[]
    }
  /** All changes of one revision. */
  | {
      readonly kind: 'change'
      readonly revision: number
      readonly puts: readonly KvPutEvent[]
      readonly deletes: readonly string[]
    }
  /** Discard everything known so far; a snapshot follows. */
  | { readonly kind: 'resync'; readonly reason: ResyncReason }

/** Delivers each revision once. */
export class KvEventFeed extends CatalogFeed<KvWatchEvent> {
  readonly kinds = new Set(['kv-snapshot', 'kv', 'resync'])
  readonly #key: string | undefined
  /** The prefix to watch. Undefined if the watch uses the parameter `key` instead. */
  #prefix: string | undefined

  constructor({ key, prefix = '', from }: KvWatchQuery) {
    super(from)
    this.#key = key
    this.#prefix = key === undefined ? prefix : undefined
  }

  path(): string {
    const kv = this.#prefix
    const key = kv === undefined ? this.#key : undefined
    return pathTo('GET /watch', { query: { key, kv, from: this.from } })
  }

  /**
   * Nodes before 0.4.0 reject `key`. The feed then sends the key as a prefix, and drops the events
   * of other keys.
   */
  fallBack(): boolean {
    if (this.#prefix !== undefined || !this.#key) return false
    this.#prefix = this.#key
    return true
  }

  protected eventOf({ event, data }: EventMessage): KvWatchEvent | undefined {
    return event === 'kv' ? this.#change(data as KvEvent) : this.#page(data as KvSnapshotEvent)
  }

  #change({ revision, puts, deletes }: KvEvent): KvWatchEvent | undefined {
    if (revision <= this.delivered) return undefined
    this.delivered = revision
    const ours = {
      puts: puts.filter(({ key }) => this.#has(key)).map(putOf),
      deletes: deletes.filter((key) => this.#has(key)),
    }
    if (ours.puts.length + ours.deletes.length === 0) return undefined
    return { kind: 'change', revision, ...ours }
  }

  #page({ revision, entries, more }: KvSnapshotEvent): KvWatchEvent | undefined {
    const first = this.notePage({ revision, more })
    const isOfPrefix = this.#key === undefined
    // A key sorts before all keys that it is a prefix of, so it can only be on the first page.
    if (!first && !isOfPrefix) return undefined
    return {
      kind: 'snapshot',
      first,
      more: more && isOfPrefix,
      revision,
      entries: entries
        .filter(({ key }) => this.#has(key))
        .map(({ valueBase64 = '', ...entry }) => ({ ...entry, value: fromBase64(valueBase64) })),
    }
  }

  #has(key: string): boolean {
    return key === (this.#key ?? key)
  }
}

function putOf({ valueBase64, ...put }: WatchedPut): KvPutEvent {
  return { ...put, value: fromBase64(valueBase64) }
}
