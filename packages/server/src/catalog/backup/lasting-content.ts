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
 * Omits what a backup omits: the copied keys get new revisions, which would change the order of a
 * queue and give its lock to a waiter. Keeps the records of idempotent requests, which clients repeat.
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
