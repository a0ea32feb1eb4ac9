import { crc32 } from 'node:zlib'
import type { Entry } from './entry.ts'

/** Maps keys to entries. It stores only a hash of each key, so callers must check what it returns. */
export class HashedEntries {
  /** Nearly every key has a single entry. */
  readonly #buckets = new Map<number, Entry | Set<Entry>>()

  add(key: string, entry: Entry): void {
    const hash = hashOf(key)
    const bucket = this.#buckets.get(hash) ?? entry
    if (bucket instanceof Set) bucket.add(entry)
    else this.#buckets.set(hash, bucket === entry ? entry : new Set([bucket, entry]))
  }

  delete(key: string, entry: Entry): void {
    const hash = hashOf(key)
    const bucket = this.#buckets.get(hash)
    const isLast =
      bucket instanceof Set ? bucket.delete(entry) && bucket.size === 0 : bucket === entry
    if (isLast) this.#buckets.delete(hash)
  }

  get(key: string): Iterable<Entry> {
    const bucket = this.#buckets.get(hashOf(key))
    if (bucket instanceof Set) return bucket
    return bucket ? [bucket] : []
  }

  get size(): number {
    return this.#buckets.size
  }
}

/** Returns a hash that is small enough for V8 to store it unboxed. */
function hashOf(key: string): number {
  return crc32(key) >>> 2
}
