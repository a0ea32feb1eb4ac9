/**
 * Reads files, standard input and paginated lists into memory.
 *
 * @module
 */

import { readAll, readInputFile } from '@rollcall/runtime/user-files'
import type { Context } from '../context.ts'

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

/** Collects all items of a paginated list. */
export async function allOf<Item>(every: AsyncIterable<Item>): Promise<Item[]> {
  const items: Item[] = []
  for await (const item of every) items.push(item)
  return items
}
