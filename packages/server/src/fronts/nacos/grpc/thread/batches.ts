/**
 * Collects what one thread tells the other in a turn of its event loop. Waking a thread costs more
 * than most calls do, so the items travel together.
 *
 * @module
 */

import { setImmediate } from 'node:timers'

/**
 * Bytes on their way between the threads. Posting a `Buffer` would copy the whole pool of which it is
 * a part. So a few bytes travel as a Latin-1 string, and many in memory of their own, which is moved.
 */
export type PackedBytes = string | ArrayBuffer

export type PostBatch<Item> = (items: readonly Item[], moved: readonly ArrayBuffer[]) => void

/** A batch leaves as soon as it reaches one of these sizes, which bounds the work that it causes. */
export const BATCH_MAX_ITEMS = 128
export const BATCH_MAX_BYTES = 262_144
const STRING_MAX_BYTES = 16_384

export class Batches<Item> {
  readonly #post: PostBatch<Item>
  readonly #schedule: () => void
  #items: Item[] = []
  #moved: ArrayBuffer[] = []
  #bytes = 0

  /**
   * `schedule` is called for the first item of each batch, and must cause a later call of `flush`. By
   * default, that happens at the end of the turn.
   */
  constructor(post: PostBatch<Item>, schedule?: () => void) {
    this.#post = post
    this.#schedule = schedule ?? (() => setImmediate(() => this.flush()))
  }

  /** Copies bytes for the next item. */
  pack(bytes: Buffer): PackedBytes {
    this.#bytes += bytes.length
    if (bytes.length <= STRING_MAX_BYTES) return bytes.toString('latin1')
    const { buffer } = new Uint8Array(bytes)
    this.#moved.push(buffer)
    return buffer
  }

  add(item: Item): void {
    if (this.#items.length === 0) this.#schedule()
    if (this.#items.push(item) >= BATCH_MAX_ITEMS || this.#bytes >= BATCH_MAX_BYTES) this.flush()
  }

  flush(): void {
    if (this.#items.length === 0) return
    this.#post(this.#items, this.#moved)
    this.#items = []
    this.#moved = []
    this.#bytes = 0
  }
}

export function unpack(bytes: PackedBytes): Buffer {
  return typeof bytes === 'string' ? Buffer.from(bytes, 'latin1') : Buffer.from(bytes)
}
