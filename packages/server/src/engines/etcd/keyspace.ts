/**
 * The keys in etcd. All are below one prefix, so the etcd can be shared.
 *
 * ```
 * <prefix>/!damaged             the last node whose member was damaged; a put ends all watches
 * <prefix>/!gen                 the active generation, and the base of its revisions
 * <prefix>/!lane/<node>         the last batch of a node
 * <prefix>/!lease/<gen>/<id>    the record of a lease with its ttl and phase; attached to the lease
 * <prefix>/!recovered           the time of the last recovery from a lost majority
 * <prefix>/!restore             the lock for restores and cleanups; leased
 * <prefix>/<gen>/<key>          the content
 * ```
 *
 * @module
 */

import { crc32 } from 'node:zlib'
import type { KeySpan } from './client/messages.ts'

const GENERATION_DIGITS = 10
/** The lower bits of a lease id in etcd are the public id, the upper bits are the generation. */
const PUBLIC_ID_BITS = 53n
const GENERATIONS_APART = 512

export class Keyspace {
  /** All keys of the catalog. */
  readonly whole: KeySpan
  readonly damaged: Buffer
  readonly generation: Buffer
  readonly recovered: Buffer
  readonly restore: Buffer
  /** The key range that covers the active generation and then the lanes of all nodes. */
  readonly state: KeySpan
  /** The id in etcd of the lease of `ExpiryRole`. It is above the ids of all generations. */
  readonly expiryLease: string
  readonly #root: string

  /** The prefix has no trailing slash. */
  constructor(prefix: string) {
    this.#root = `${prefix}/`
    this.whole = spanOf(this.#root)
    this.damaged = Buffer.from(`${this.#root}!damaged`)
    this.generation = Buffer.from(`${this.#root}!gen`)
    this.recovered = Buffer.from(`${this.#root}!recovered`)
    this.restore = Buffer.from(`${this.#root}!restore`)
    this.expiryLease = (
      (BigInt(GENERATIONS_APART) << PUBLIC_ID_BITS) |
      BigInt(crc32(prefix))
    ).toString()
    this.state = { ...spanOf(`${this.#root}!lane/`), key: this.generation }
  }

  lane(node: string): Buffer {
    return Buffer.from(`${this.#root}!lane/${node}`)
  }

  lease(generation: number, id: number): Buffer {
    return Buffer.from(`${this.#leases(generation)}${id}`)
  }

  leases(generation: number): KeySpan {
    return spanOf(this.#leases(generation))
  }

  leaseOf(generation: number, stored: Buffer): number {
    return Number(stored.toString().slice(this.#leases(generation).length))
  }

  entry(generation: number, key: string): Buffer {
    return Buffer.from(this.#content(generation) + key)
  }

  below(generation: number, prefix: string): KeySpan {
    return spanOf(this.#content(generation) + prefix)
  }

  /** Returns undefined if the key does not belong to the content of that generation. */
  keyOf(generation: number, stored: Buffer): string | undefined {
    const text = stored.toString()
    const content = this.#content(generation)
    return text.startsWith(content) ? text.slice(content.length) : undefined
  }

  /** The keys of one kind in all generations. */
  everyGeneration(kind: 'content' | 'leases'): KeySpan {
    if (kind === 'leases') return spanOf(`${this.#root}!lease/`)
    return { ...spanOf(`${this.#root}9`), key: Buffer.from(`${this.#root}0`) }
  }

  generationOf(kind: 'content' | 'leases', stored: Buffer): number {
    const before = kind === 'leases' ? `${this.#root}!lease/` : this.#root
    return Number.parseInt(stored.toString().slice(before.length), 10)
  }

  #content(generation: number): string {
    return `${this.#root}${String(generation).padStart(GENERATION_DIGITS, '0')}/`
  }

  #leases(generation: number): string {
    return `${this.#root}!lease/${generation}/`
  }
}

/**
 * Returns a lease's id in etcd. The same public id in two generations gives two different etcd
 * leases.
 */
export function etcdLease(generation: number, id: number): string {
  return ((BigInt(generation % GENERATIONS_APART) << PUBLIC_ID_BITS) | BigInt(id)).toString()
}

/** Returns the public id of a lease. */
export function publicLease(stored: string): number {
  return stored === '0' ? 0 : Number(BigInt.asUintN(Number(PUBLIC_ID_BITS), BigInt(stored)))
}

/** The keys that begin with a prefix, which must not be empty. */
export function spanOf(prefix: string): KeySpan {
  const key = Buffer.from(prefix)
  return { key, range_end: afterPrefix(key) }
}

/** UTF-8 contains no byte 0xff, so the last byte can always be incremented. */
function afterPrefix(prefix: Buffer): Buffer {
  const end = Buffer.from(prefix)
  end[end.length - 1] = (end.at(-1) ?? 0) + 1
  return end
}
