/**
 * Creates the lines of a warm-start file one by one from the current table.
 *
 * The lines share one buffer. Half a gigabyte of short-lived buffers would cause long pauses for
 * garbage collection.
 *
 * @module
 */

import { createHash, type Hash } from 'node:crypto'
import { DISCOVERY_SERVICE } from '@rollcall/protocol'
import { NEWLINE } from './disk.ts'
import { instanceKeyOf, type Entry } from '../table/entry.ts'
import { RecordCheck } from '../record/record-check.ts'
import { isLive, POLICY_ID, type StoredInstance } from '../record/record.ts'
import { encodeEnd, encodeHeader, LINE_MAX_BYTES, type FileHeader } from './codec.ts'

export type LineKind = 'listed' | 'unlisted'

export interface TableLinesOptions {
  readonly header: FileHeader
  readonly entries: Iterable<Entry>
  /** `listed`: visible instances and policies. `unlisted`: tombstones and hidden instances. */
  readonly kind: LineKind
  /** Returns undefined for an instance that the file omits. */
  readonly encode: (stored: StoredInstance) => string | undefined
}

export interface WrittenLines {
  readonly bytes: number
  readonly count: number
  /** The number of instances that were omitted because a reader would reject them. */
  readonly unsound: number
}

const BUFFER_BYTES = 2 * LINE_MAX_BYTES

export class TableLines {
  readonly #entries: Iterator<Entry>
  readonly #kind: LineKind
  readonly #encode: TableLinesOptions['encode']
  readonly #check = new RecordCheck()
  readonly #hash: Hash = createHash('sha256')
  readonly #buffer = Buffer.allocUnsafe(BUFFER_BYTES)
  #length = 0
  /** The number of bytes in the buffer that the hash includes. */
  #hashed = 0
  #bytes = 0
  #count = 0
  #unsound = 0
  #ended = false

  constructor({ header, entries, kind, encode }: TableLinesOptions) {
    this.#kind = kind
    this.#entries = entries[Symbol.iterator]()
    this.#encode = encode
    this.#add(encodeHeader(header))
  }

  get ended(): boolean {
    return this.#ended
  }

  get written(): WrittenLines {
    return { bytes: this.#bytes, count: this.#count, unsound: this.#unsound }
  }

  /** Adds the next entry or the end line. Returns false when `take` must be called first. */
  addNext(): boolean {
    const next = this.#entries.next()
    if (next.done === true) this.#end()
    else this.#addEntry(next.value)
    return !this.#ended && BUFFER_BYTES - this.#length >= LINE_MAX_BYTES
  }

  /**
   * Returns the lines added since the last call. The bytes are valid until the next call of
   * `addNext`.
   */
  take(): Uint8Array {
    this.#digest()
    const bytes = this.#buffer.subarray(0, this.#length)
    this.#bytes += this.#length
    this.#length = 0
    this.#hashed = 0
    return bytes
  }

  #addEntry(entry: Entry): void {
    if (kindOf(entry) !== this.#kind) return
    const stored = storedOf(entry)
    const isValid =
      this.#kind === 'listed' ? this.#check.isStorable(stored) : this.#check.isValid(stored)
    const line = isValid ? this.#encode(stored) : ''
    if (line === undefined) return
    if (line !== '' && this.#add(line)) this.#count += 1
    else this.#unsound += 1
  }

  #end(): void {
    this.#digest()
    this.#add(encodeEnd(this.#count, this.#hash.copy().digest('hex')))
    this.#ended = true
  }

  /** Returns false for a line that is too long for a reader. */
  #add(line: string): boolean {
    // A UTF-16 unit has at most three bytes in UTF-8, so only very long lines are measured.
    if (line.length * 3 >= LINE_MAX_BYTES && Buffer.byteLength(line) >= LINE_MAX_BYTES) return false
    this.#length += this.#buffer.write(line, this.#length)
    this.#buffer[this.#length] = NEWLINE
    this.#length += 1
    return true
  }

  #digest(): void {
    this.#hash.update(this.#buffer.subarray(this.#hashed, this.#length))
    this.#hashed = this.#length
  }
}

/**
 * Returns which file an entry belongs in. Returns undefined for the nodes of the registry, which
 * register themselves again.
 */
function kindOf(entry: Entry): LineKind | undefined {
  if (entry.service.name === DISCOVERY_SERVICE) return undefined
  if (entry.isShown() || (entry.id === POLICY_ID && entry.record.override !== null)) return 'listed'
  return entry.record.life ? 'unlisted' : undefined
}

export function storedOf(entry: Entry): StoredInstance {
  const { record, hidden } = entry
  const key = instanceKeyOf(entry)
  return hidden && isLive(record) ? { key, record, hidden } : { key, record }
}
