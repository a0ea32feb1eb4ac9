/**
 * The content that is copied when a catalog moves to another engine, or is recovered.
 *
 * @module
 */

import type { KeyValue, Restorable, Snapshot } from '../engine.ts'
import { withOwnRevision } from '../history/history-record.ts'
import { FAMILY } from '../key-schema.ts'
import { isKept } from './format.ts'

/**
 * Returns a snapshot's content without the keys that a backup omits. Copied keys get new revisions,
 * which could reorder a queue and give its lock to a waiter. Unlike a backup, the result keeps the
 * records of idempotent requests, because clients may retry those requests.
 */
export function lastingContent(snapshot: Snapshot): Restorable {
  const isLasting = ({ key }: KeyValue): boolean =>
    isKept(key) || key.startsWith(`${FAMILY.request}/`)
  return {
    revision: snapshot.revision,
    leases: snapshot.leases,
    async *pages() {
      for await (const page of snapshot.pages()) yield page.filter(isLasting).map(withOwnRevision)
    },
  }
}
