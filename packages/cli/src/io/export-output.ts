/**
 * Shared by the commands that export: reading a list of several pages, and writing the result.
 *
 * @module
 */

import { stat } from 'node:fs/promises'
import { invalidArgument, LIMITS, present } from '@rollcall/protocol'
import type { CommandContext } from '../context.ts'
import { WholeFile } from './whole-file.ts'

interface Page<Item> {
  readonly items: readonly Item[]
  readonly next: string | null
}

export interface PagedList<Item> {
  readonly read: (query: {
    readonly limit: number
    readonly cursor?: string
  }) => Promise<Page<Item>>
  /** Differs for each item, and after each change of it. */
  readonly versionOf: (item: Item) => string
}

const PASSES_MAX = 4

/**
 * Each page shows its own revision, so an item that moves between two pages would be missing or
 * repeated. Therefore this reads a long list until two passes agree, and warns if they never do.
 */
export async function readSettled<Item>(
  { read, versionOf }: PagedList<Item>,
  warn: (sentence: string) => void,
): Promise<Item[]> {
  let before: string | undefined
  for (let pass = 1; ; pass += 1) {
    const pages: Page<Item>[] = []
    let cursor: string | undefined
    do {
      const page = await read({ limit: LIMITS.pageMax, ...present({ cursor }) })
      pages.push(page)
      cursor = page.next ?? undefined
    } while (cursor !== undefined)
    const items = pages.flatMap((page) => page.items)
    const versions = items.map(versionOf).join('\n')
    if (pages.length === 1 || versions === before) return items
    before = versions
    if (pass < PASSES_MAX) continue
    warn(
      'The list kept changing while it was read, so the export does not show one moment. "rollcall backup" does.',
    )
    return items
  }
}

/** A file appears only when it is complete. */
export async function writeExport(
  parts: readonly string[],
  path: string | undefined,
  { io }: CommandContext,
): Promise<void> {
  if (path === undefined) {
    for (const part of parts) await io.bytes(Buffer.from(part))
    return
  }
  // The rename would replace a device or a pipe.
  const existing = await stat(path).catch(() => undefined)
  if (existing?.isFile() === false) {
    throw invalidArgument(`"${path}" is not a regular file. Name a file, or omit --file.`)
  }
  await using file = await WholeFile.open(path)
  for (const part of parts) await file.write(Buffer.from(part))
  await file.finish()
}
