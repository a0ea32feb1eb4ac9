/**
 * Reads a list of several pages for an export.
 *
 * @module
 */

import { LIMITS, present } from '@rollcall/protocol'

interface Page<Item> {
  readonly items: readonly Item[]
  readonly next: string | null
}

interface PagedList<Item> {
  readonly read: (query: {
    readonly limit: number
    readonly cursor?: string
  }) => Promise<Page<Item>>
  /** Returns a text that differs between items, and changes whenever the item changes. */
  readonly versionOf: (item: Item) => string
}

const PASSES_MAX = 4

/**
 * Reads all pages of a list. Each page is read at its own revision, so an item that moves between
 * two pages could be missed or repeated. A list of several pages is therefore read until two
 * consecutive passes agree. If they still differ after `PASSES_MAX` passes, this warns and returns
 * the last pass.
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
      'The list kept changing while it was read, so the export is not a consistent snapshot. Use "rollcall backup" for that.',
    )
    return items
  }
}
