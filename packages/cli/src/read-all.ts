/**
 * Reads a stream, such as standard input, into memory.
 *
 * @module
 */

import type { Readable } from 'node:stream'
import { limitExceeded } from '@rollcall/protocol'

/** Throws `limit_exceeded` as soon as the stream exceeds `maxBytes`. */
export async function readAll(stream: Readable, maxBytes: number): Promise<Uint8Array> {
  const chunks: Uint8Array[] = []
  let length = 0
  for await (const chunk of stream as AsyncIterable<Uint8Array>) {
    length += chunk.length
    if (length > maxBytes) throw limitExceeded('bytes of input', maxBytes, length)
    chunks.push(chunk)
  }
  return Buffer.concat(chunks)
}

/** Reads all items of a list with pages. */
export async function allOf<Item>(every: AsyncIterable<Item>): Promise<Item[]> {
  const items: Item[] = []
  for await (const item of every) items.push(item)
  return items
}
