/**
 * Reads files that users name, standard input, and lists with pages into memory.
 *
 * @module
 */

import { createReadStream } from 'node:fs'
import type { Readable } from 'node:stream'
import { invalidArgument, limitExceeded } from '@rollcall/protocol'

/** Reads a whole file. Throws `limit_exceeded`, or `invalid_argument` if it cannot be read. */
export function readInputFile(path: string, maxBytes: number): Promise<Uint8Array> {
  return orUnreadable(path, () => readAll(createReadStream(path), maxBytes))
}

/** Turns a system error of `read` into `invalid_argument`. */
export async function orUnreadable<Result>(
  path: string,
  read: () => Promise<Result>,
): Promise<Result> {
  try {
    return await read()
  } catch (error) {
    if (!(error instanceof Error) || !('syscall' in error)) throw error
    throw invalidArgument(`The file "${path}" cannot be read (${error.message}).`)
  }
}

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
