/**
 * Sends the table to starting nodes, page by page in the order of its services.
 *
 * @module
 */

import { isLive } from '../../record/record.ts'
import { summaryOf } from '../../record/summary.ts'
import type { Entry } from '../../table/entry.ts'
import type { Table } from '../../table/table.ts'
import { BATCH_BYTES, BOOT_MAX_MS, BATCH_RECORDS_MAX } from '../constants.ts'
import { shippedOf } from '../outbox.ts'
import type { CopyItem, CopyMessage, CopyPageMessage } from '../wire/messages.ts'
import { roughBytes } from '../wire/shipped-codec.ts'

interface Slot {
  readonly entry: Entry
  readonly isWhole: boolean
}

interface Cursor {
  readonly inc: number
  /** The iterators of a map remain valid when the map changes. */
  readonly unsent: Iterator<Entry, void>
  /** The entries whose summaries the requester could not expand. */
  readonly owed: Entry[]
  page: number
  /** The current page. A repeated answer has the same entries, with their latest state. */
  slots: readonly Slot[]
  askedAtMs: number
}

export interface CopySourcePort {
  readonly core: { readonly table: Pick<Table, 'entries'> }
  /** Called with the entries that a node gets as whole records. */
  differed(node: string, entries: Iterable<Entry>): void
}

export class CopySource {
  readonly #port: CopySourcePort
  readonly #cursors = new Map<string, Cursor>()

  constructor(port: CopySourcePort) {
    this.#port = port
  }

  /** Answers with an empty page at the end of the table, and for a page that it does not have. */
  answer(node: string, request: CopyMessage, nowMs: number): CopyPageMessage {
    const { inc, page } = request
    if (page === 1 && this.#cursors.get(node)?.inc !== inc) {
      const unsent = this.#port.core.table.entries()
      this.#cursors.set(node, { inc, unsent, owed: [], page: 0, slots: [], askedAtMs: nowMs })
    }
    const cursor = this.#cursors.get(node)
    if (cursor?.inc !== inc) return { kind: 'copy-page', inc, page, items: [] }
    cursor.askedAtMs = nowMs
    if (page === cursor.page + 1) {
      turnPage(cursor, request, nowMs)
      const whole = cursor.slots.filter(({ isWhole }) => isWhole).map(({ entry }) => entry)
      this.#port.differed(node, whole)
    }
    const slots = page === cursor.page ? cursor.slots : []
    return { kind: 'copy-page', inc, page, items: slots.map((slot) => itemOf(slot, nowMs)) }
  }

  /** Drops the cursors of nodes that have stopped asking. */
  tick(nowMs: number): void {
    for (const [node, { askedAtMs }] of this.#cursors) {
      if (nowMs - askedAtMs >= BOOT_MAX_MS) this.#cursors.delete(node)
    }
  }
}

function turnPage(cursor: Cursor, { missing, wantsSummaries }: CopyMessage, nowMs: number): void {
  cursor.owed.push(...missing.flatMap((at) => cursor.slots[at]?.entry ?? []))
  const slots: Slot[] = []
  let bytes = 0
  while (slots.length < BATCH_RECORDS_MAX && bytes < BATCH_BYTES) {
    const owed = cursor.owed.pop()
    const entry = owed ?? cursor.unsent.next().value
    if (!entry) break
    if (!entry.inDigest) continue
    const isWhole = owed !== undefined || !wantsSummaries || !isLive(entry.record)
    if (isWhole) bytes += roughBytes(shippedOf(entry, entry.record, nowMs))
    slots.push({ entry, isWhole })
  }
  cursor.page += 1
  cursor.slots = slots
}

function itemOf({ entry, isWhole }: Slot, nowMs: number): CopyItem {
  const shipped = shippedOf(entry, entry.record, nowMs)
  const { key, record, orphan } = shipped
  if (isWhole) return shipped
  if (isLive(record)) return { summary: summaryOf(key, record), orphan }
  // The instance has ended since the first answer, and the page has no room for its content.
  return { key, record: { ...record, content: null } }
}
