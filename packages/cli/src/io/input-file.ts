/**
 * Reads files, standard input and paginated lists into memory.
 *
 * @module
 */

import { createReadStream } from 'node:fs'
import type { Readable } from 'node:stream'
import { limitExceeded } from '@rollcall/protocol'
import { readUpTo } from '@rollcall/runtime'
import type { Context } from '../context.ts'
import { orUnreadable } from './file-errors.ts'

/** Reads a whole file. Throws `limit_exceeded`, or `invalid_argument` if it cannot be read. */
export function readInputFile(path: string, maxBytes: number): Promise<Uint8Array> {
  return orUnreadable(path, () => readAll(createReadStream(path), maxBytes))
}

export interface Input {
  readonly bytes: Uint8Array
  /** Names the input at the start of an error message, such as `The file "a.json"`. */
  readonly name: string
}

/** Reads a file, or standard input if the file is `-` or undefined. */
export async function readInput(
  file: string | undefined,
  maxBytes: number,
  context: Pick<Context, 'openInput'>,
): Promise<Input> {
  if (file === undefined || file === '-')
    return { bytes: await readAll(context.openInput(), maxBytes), name: 'The input' }
  return { bytes: await readInputFile(file, maxBytes), name: `The file "${file}"` }
}

/** Returns the path of `--file`, or undefined for `-`, which means a standard stream. */
export function filePath(file: string | undefined): string | undefined {
  return file === '-' ? undefined : file
}

/** Throws `limit_exceeded` as soon as the stream exceeds `maxBytes`. */
async function readAll(stream: Readable, maxBytes: number): Promise<Uint8Array> {
  return await readUpTo(stream, maxBytes, (n) => limitExceeded('bytes of input', maxBytes, n))
}

/** Collects all items of a paginated list. */
export async function allOf<Item>(every: AsyncIterable<Item>): Promise<Item[]> {
  const items: Item[] = []
  for await (const item of every) items.push(item)
  return items
}
