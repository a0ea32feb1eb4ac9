/**
 * The active generation of the content, and the translation between engine revisions and etcd
 * revisions. An engine revision is the etcd revision plus a base. Each restore increases the base,
 * because the content may come from another engine with higher revisions.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import { tryJson } from '@rollcall/runtime'
import type { KeyValue } from '../../catalog/engine.ts'
import { unavailable } from '../../catalog/engine/refusals.ts'
import { publicLease, type Keyspace } from './keyspace.ts'
import type { EtcdKeyValue } from './client/messages.ts'

export interface Generation {
  readonly number: number
  /** The offset that is added to each etcd revision. */
  readonly base: number
  /** The etcd revision at which the generation became active. */
  readonly modRevision: number
}

/** The current location of the content. */
export interface ContentLocation {
  readonly keyspace: Keyspace
  readonly generation: Generation
}

export function encodeGeneration({ number, base }: Omit<Generation, 'modRevision'>): Buffer {
  return Buffer.from(JSON.stringify({ gen: number, base }))
}

/** Throws `unavailable` if the value has an unknown format. */
export function decodeGeneration({ value, mod_revision }: EtcdKeyValue): Generation {
  const { gen, base } = Object(tryJson(value.toString())) as { gen?: unknown; base?: unknown }
  if (Number.isSafeInteger(gen) && Number.isSafeInteger(base)) {
    return { number: gen as number, base: base as number, modRevision: Number(mod_revision) }
  }
  throw new RegistryError(
    'unavailable',
    'Another version of Rollcall wrote the data in etcd; use that version.',
  )
}

/**
 * Whether generation `one` became active after `other`. The base is compared first, because after a
 * recovery etcd reuses the revisions of lost writes, and a lost restore may have had the same
 * generation number.
 */
export function isAfter(one: Generation, other: Generation): boolean {
  return one.base === other.base ? one.modRevision > other.modRevision : one.base > other.base
}

export function toLogical({ base }: Generation, etcdRevision: number | string): number {
  return base + Number(etcdRevision)
}

export function toEntry(generation: Generation, key: string, stored: EtcdKeyValue): KeyValue {
  return {
    key,
    value: stored.value,
    createRevision: toLogical(generation, stored.create_revision),
    modRevision: toLogical(generation, stored.mod_revision),
    lease: publicLease(stored.lease),
  }
}

export function generationChanged(): RegistryError {
  const message = 'The content of the catalog was replaced; read it again and retry.'
  return new RegistryError('generation_changed', message)
}

export function contentOlder(): RegistryError {
  const message =
    'etcd has older content than this node has read before; if that content is the right one, restart the node.'
  return unavailable(message, 'content_older')
}

export function contentGone(): RegistryError {
  const message =
    'The keys of the catalog are missing in etcd; restore them, then restart the server.'
  return unavailable(message, 'content_gone')
}
