import { compareText, countOfFirst, getOrAdd, ownText } from '@rollcall/runtime'
import type { KeyValue } from '../engine.ts'
import { decodeRecord } from '../json-record.ts'
import type { Reducer } from '../view/reducer.ts'
import { HEAD, parseRecordKey, RecordHead, summaryOf } from './record-format.ts'

interface StoredPart {
  readonly summary: string
  readonly bytes: number
}

export interface StoredRecord {
  readonly id: string
  /** Undefined while no commit has confirmed the parts. */
  head: RecordHead | undefined
  readonly parts: (StoredPart | undefined)[]
}

export interface ConfirmedRecord extends StoredRecord {
  readonly head: RecordHead
}

/** What a record counts besides its parts. It limits the number of records in memory. */
const RECORD_BYTES = 1_024

/**
 * The heads and summaries of the history of resources. Keys in an unknown format are skipped, so a
 * damaged history cannot stop the node.
 */
export class RecordTable implements Reducer {
  readonly #records = new Map<string, StoredRecord>()
  readonly #changes = new Map<string, ConfirmedRecord[]>()
  readonly #deleted = new Map<string, RecordHead['deleted']>()
  #bytes = 0

  /** The size of all records, as the limit counts it. */
  get bytes(): number {
    return this.#bytes
  }

  records(): Iterable<StoredRecord> {
    return this.#records.values()
  }

  /** Returns the ids of all changes. */
  changes(): Iterable<string> {
    return this.#changes.keys()
  }

  /** Returns the records of a change, oldest first. */
  of(change: string): readonly ConfirmedRecord[] {
    return this.#changes.get(change) ?? []
  }

  /** Returns the last place of a deleted namespace. */
  deleted(nsId: string): RecordHead['deleted'] {
    return this.#deleted.get(nsId)
  }

  put({ key, value }: KeyValue): void {
    const place = parseRecordKey(key)
    if (!place) return
    this.#edit(place.record, (record) => {
      if (place.part === HEAD) this.#setHead(record, decodeRecord(RecordHead, value))
      else record.parts[place.part] = { summary: summaryOf(value), bytes: value.length }
    })
  }

  delete(key: string): void {
    const place = parseRecordKey(key)
    if (!place) return
    this.#edit(place.record, (record) => {
      if (place.part === HEAD) this.#setHead(record, undefined)
      else record.parts[place.part] = undefined
    })
  }

  #edit(id: string, edit: (record: StoredRecord) => void): void {
    const record = this.#records.get(id) ?? { id: ownText(id), head: undefined, parts: [] }
    this.#bytes -= bytesOf(record)
    edit(record)
    const bytes = bytesOf(record)
    this.#bytes += bytes
    if (bytes === 0) this.#records.delete(id)
    else this.#records.set(record.id, record)
  }

  #setHead(record: StoredRecord, head: RecordHead | undefined): void {
    const { change, deleted } = record.head ?? {}
    if (deleted && this.#deleted.get(deleted.id) === deleted) this.#deleted.delete(deleted.id)
    if (change !== undefined) {
      const records: StoredRecord[] = this.#changes.get(change) ?? []
      records.splice(records.indexOf(record), 1)
      if (records.length === 0) this.#changes.delete(change)
    }
    record.head = head
    if (!head) return
    if (head.deleted) this.#deleted.set(head.deleted.id, head.deleted)
    const records: StoredRecord[] = getOrAdd(this.#changes, head.change, () => [])
    const earlier = countOfFirst(records, (one) => compareRecords(one, record) < 0)
    records.splice(earlier, 0, record)
  }
}

export function bytesOf({ head, parts }: StoredRecord): number {
  const bytes = parts.reduce((sum, part) => sum + (part?.bytes ?? 0), 0)
  return head || parts.some(Boolean) ? RECORD_BYTES + bytes : 0
}

/** Orders records from old to new. The clocks of the nodes may differ, so revisions come first. */
export function compareRecords(
  left: Pick<StoredRecord, 'id'> & { readonly head: Pick<RecordHead, 'after'> | undefined },
  right: typeof left,
): number {
  return (left.head?.after ?? 0) - (right.head?.after ?? 0) || compareText(left.id, right.id)
}
