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
function isLasting(key: string): boolean {
  return isKept(key) || key.startsWith(`${FAMILY.request}/`)
}

/**
 * Whether a key stays valid when all revisions rise by the same amount. Queues and sessions then keep
 * their order, so a waiter gets a lock only after its holder has stopped.
 */
export function survivesRevisionShift(key: string): boolean {
  return (
    isLasting(key) || [FAMILY.election, FAMILY.session].some((one) => key.startsWith(`${one}/`))
  )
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
