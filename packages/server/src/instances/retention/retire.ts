import type { ChangeFeed } from '../changes/change-feed.ts'
import { isLive } from '../record/record.ts'
import type { Entry } from '../table/entry.ts'
import type { Histories } from './histories.ts'
import { bareBytes, contentBytes } from './sizes.ts'
import { dropContent } from './tombstones.ts'

interface Keepers {
  readonly histories: Histories
  readonly feed: ChangeFeed
}

/**
 * Shrinks an entry that leaves the table, and charges its remaining memory to the change feed,
 * which may still refer to the entry.
 */
export function retire({ histories, feed }: Keepers, entry: Entry): void {
  histories.shorten(entry)
  // An outbox may still send the entry, and a live record is not complete without its content.
  if (!isLive(entry.record)) dropContent(entry)
  feed.charge(entry, bareBytes(entry) + contentBytes(entry.record.content))
}
