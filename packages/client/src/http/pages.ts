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

/** Fetches pages on demand, until the last. */
export async function* everyPage<Page extends { readonly next: string | null }>(
  read: (query: PageQuery) => Promise<Page>,
): AsyncGenerator<Page, void, undefined> {
  let cursor: string | null = null
  do {
    const page: Page = await read({
      limit: PAGE_MAX,
      ...(cursor === null ? {} : { cursor }),
    })
    yield page
    cursor = page.next
  } while (cursor !== null)
}
