/**
 * The content that is copied when a catalog moves to another engine, or is recovered.
 *
 * @module
 */

import type { Restorable, Snapshot } from '../engine.ts'
import { withOwnRevision } from '../history/history-record.ts'
import { FAMILY } from '../key-schema.ts'
import { isKept } from './format.ts'

/** Whether a key stays valid when all keys get new revisions. */
export function isLasting(key: string): boolean {
  return isKept(key) || key.startsWith(`${FAMILY.request}/`)
}

/**
 * Returns a snapshot's content without the keys that a backup omits. Copied keys get new revisions,
 * which could reorder a queue and give its lock to a waiter. Unlike a backup, the result keeps the
 * records of idempotent requests, because clients may retry those requests.
 */
export function lastingContent(snapshot: Snapshot): Restorable {
  return {
    revision: snapshot.revision,
    leases: snapshot.leases,
    async *pages() {
      for await (const page of snapshot.pages())
        yield page.filter(({ key }) => isLasting(key)).map(withOwnRevision)
    },
  }
}
