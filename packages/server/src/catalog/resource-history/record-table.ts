import { compareText, countOfFirst, getOrAdd, ownText } from '@rollcall/runtime'
import type { KeyValue } from '../engine.ts'
import { decodeRecord } from '../json-record.ts'
import type { Reducer } from '../view/reducer.ts'
import { Cut, CUT_PREFIX, HEAD, parseRecordKey, RecordHead, summaryOf } from './record-format.ts'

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

/** A place in the order of the records. */
export interface RecordPlace {
  readonly id: string
  readonly head: Pick<RecordHead, 'after'>
}

/** What a record counts besides its parts. It is more than the memory of its head and its indexes. */
const RECORD_BYTES = 1_024
/** The estimated memory of one namespace id in a `Cut`. */
const ID_BYTES = 64

/**
 * The heads and summaries of the history of resources. Keys in an unknown format are skipped, so a
 * damaged history cannot stop the node.
 */
export class RecordTable implements Reducer {
  readonly #records = new Map<string, StoredRecord>()
  readonly #ordered: ConfirmedRecord[] = []
  readonly #changes = new Map<string, ConfirmedRecord[]>()
  readonly #deleted = new Map<string, RecordHead['deleted']>()
  readonly #cuts = new Map<string, Cut>()
  #bytes = 0
  #heldBytes = 0

  /** The size of all records, as the limit counts it. */
  get bytes(): number {
    return this.#bytes
  }

  /** An upper estimate of the table's memory. */
  get heldBytes(): number {
    return this.#heldBytes
  }

  /** The cuts by their keys. A principal may have several until the next pass joins them. */
  get cuts(): ReadonlyMap<string, Cut> {
    return this.#cuts
  }

  records(): Iterable<StoredRecord> {
    return this.#records.values()
  }

  /** The confirmed records, oldest first. */
  get ordered(): readonly ConfirmedRecord[] {
    return this.#ordered
  }

  /** Returns the newest confirmed record before a place in the order. */
  before(end: RecordPlace): ConfirmedRecord | undefined {
    return this.#ordered[indexFor(this.#ordered, end) - 1]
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
    if (key.startsWith(CUT_PREFIX)) this.#setCut(key, decodeRecord(Cut, value))
    const place = parseRecordKey(key)
    if (!place) return
    this.#edit(place.record, (record) => {
      if (place.part === HEAD) this.#setHead(record, decodeRecord(RecordHead, value))
      else record.parts[place.part] = { summary: summaryOf(value), bytes: value.length }
    })
  }

  delete(key: string): void {
    this.#setCut(key, undefined)
    const place = parseRecordKey(key)
    if (!place) return
    this.#edit(place.record, (record) => {
      if (place.part === HEAD) this.#setHead(record, undefined)
      else record.parts[place.part] = undefined
    })
  }

  #setCut(key: string, cut: Cut | undefined): void {
    this.#heldBytes += bytesOfCut(cut) - bytesOfCut(this.#cuts.get(key))
    if (cut) this.#cuts.set(ownText(key), cut)
    else this.#cuts.delete(key)
  }

  #edit(id: string, edit: (record: StoredRecord) => void): void {
    const record = this.#records.get(id) ?? { id: ownText(id), head: undefined, parts: [] }
    this.#bytes -= bytesOf(record)
    this.#heldBytes -= heldBytesOf(record)
    edit(record)
    const bytes = bytesOf(record)
    this.#bytes += bytes
    this.#heldBytes += heldBytesOf(record)
    if (bytes === 0) this.#records.delete(id)
    else this.#records.set(record.id, record)
  }

  #setHead(record: StoredRecord, head: RecordHead | undefined): void {
    if (isConfirmed(record)) this.#unlist(record)
    record.head = head
    if (isConfirmed(record)) this.#list(record)
  }

  #list(record: ConfirmedRecord): void {
    const { change, deleted } = record.head
    if (deleted) this.#deleted.set(deleted.id, deleted)
    for (const list of [this.#ordered, getOrAdd(this.#changes, change, () => [])])
      list.splice(indexFor(list, record), 0, record)
  }

  #unlist(record: ConfirmedRecord): void {
    const { change, deleted } = record.head
    if (deleted && this.#deleted.get(deleted.id) === deleted) this.#deleted.delete(deleted.id)
    const ofChange = this.#changes.get(change) ?? []
    for (const list of [this.#ordered, ofChange]) list.splice(indexFor(list, record), 1)
    if (ofChange.length === 0) this.#changes.delete(change)
  }
}

function isConfirmed(record: StoredRecord): record is ConfirmedRecord {
  return record.head !== undefined
}

export function bytesOf(record: StoredRecord): number {
  return sizeOf(record, ({ bytes }) => bytes)
}

/** A character takes up to two bytes. */
function heldBytesOf(record: StoredRecord): number {
  return sizeOf(record, ({ summary }) => 2 * summary.length)
}

function sizeOf({ head, parts }: StoredRecord, bytesOfPart: (part: StoredPart) => number): number {
  const bytes = parts.reduce((sum, part) => sum + (part ? bytesOfPart(part) : 0), 0)
  const { match = '', comment = '' } = head?.deleted?.settings ?? {}
  const texts = 2 * (match.length + comment.length)
  return head || parts.some(Boolean) ? RECORD_BYTES + texts + bytes : 0
}

function bytesOfCut(cut: Cut | undefined): number {
  return cut ? RECORD_BYTES + ID_BYTES * (cut.namespaces?.length ?? 0) : 0
}

/** Counts the older records. The clocks of the nodes may differ, so revisions decide first. */
function indexFor(records: readonly ConfirmedRecord[], { id, head }: RecordPlace): number {
  return countOfFirst(
    records,
    (one) => (one.head.after - head.after || compareText(one.id, id)) < 0,
  )
}
