import type { PlaneCore } from '../plane-core.ts'
import { isLive } from '../record/record.ts'
import type { Entry } from '../table/entry.ts'
import { bareBytes, contentBytes } from './sizes.ts'
import { dropContent } from './tombstones.ts'

/** Shrinks an entry that leaves the table, and counts the rest for the change feed, which may refer to it. */
export function retire(core: PlaneCore, entry: Entry): void {
  core.histories.shorten(entry)
  // An outbox may still send the entry, and a live record is not complete without its content.
  if (!isLive(entry.record)) dropContent(entry)
  core.feed.charge(entry, bareBytes(entry) + contentBytes(entry.record.content))
}
