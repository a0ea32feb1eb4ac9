/**
 * Reads paginated lists.
 *
 * @module
 */

import { PAGE_MAX } from '@rollcall/protocol'

export interface PageQuery {
  readonly limit: number
  readonly cursor?: string
}

type PageOf<Key extends string> = Record<Key, readonly unknown[]> & { readonly next: string | null }

/** Yields the items in the field `key` of each page, and fetches the pages on demand. */
export async function* everyItem<Key extends string, Page extends PageOf<Key>>(
  key: Key,
  read: (query: PageQuery) => Promise<Page>,
): AsyncGenerator<Page[Key][number], void, undefined> {
  let query: PageQuery = { limit: PAGE_MAX }
  for (;;) {
    const page = await read(query)
    yield* page[key] as readonly Page[Key][number][]
    if (page.next === null) return
    query = { limit: PAGE_MAX, cursor: page.next }
  }
}
