/**
 * Reads and checks a backup line by line: the format of each line, the order of the keys, the
 * leases, and the checksum in the last line. Do not rely on any entry before `finish` has returned.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { hasCode } from '@rollcall/protocol/errors'
import type { SelfRegistrationOf } from '../definitions/definition-record.ts'
import { checkStoredKey } from '../engine/check-key.ts'
import { COMMIT_LIMITS, LARGE_ENTRY_BYTES, type ContentSize, type Lease } from '../engine.ts'
import { compareKeys } from '../engine/key-order.ts'
import { faultOf, type EntryFault } from './check-entry.ts'
import { TreeCheck } from './check-tree.ts'
import { isData } from './data-records.ts'
import {
  endLine,
  invalidBackup,
  isKept,
  LEASES_MAX,
  STALE_GENERATION,
  type BackupEnd,
  type BackupHeader,
  type BackupLease,
} from './format.ts'
import { Lines } from './lines.ts'
import { OriginalBytes } from './original-bytes.ts'
import { parseHeader, parseLine, type BackupEntry } from './parse-line.ts'

/** Reasons to suspect that the wrong backup is being restored. */
export interface RestoreWarnings {
  /** The backup has no data, and the restore deletes some; see `data-records.ts`. */
  readonly isEmptyOverData?: true
  /** The backup was taken without a majority, and may lack the last writes. */
  readonly isStale?: true
}

export interface BackupContent {
  readonly revision: number
  /** Epoch milliseconds. */
  readonly createdMs: number
  readonly keys: number
  /** How many of the keys are data; see `data-records.ts`. */
  readonly records: number
}

/** The header and size of a complete backup. */
export interface BackupSummary {
  readonly header: BackupHeader
  readonly leases: readonly Lease[]
  readonly size: ContentSize
  /** The number of entries that are data; see `data-records.ts`. */
  readonly records: number
}

const FAULTS: Readonly<Record<EntryFault, string>> = {
  key: 'this key has no valid format.',
  value: 'the value does not have the format of its key.',
  lease: 'the key is not attached to the lease that it belongs to.',
}

/** Matches a complete final line, which is the only line that may lack its line ending. */
const WHOLE_END = /^\{"end":.*\}$/
/**
 * A hint for checksum errors. A shell that converts a program's output to UTF-16 may also change
 * non-ASCII characters.
 */
const CONVERTED =
  ' The file was converted to UTF-16, which may have changed it; write backups with "rollcall backup FILE", not with ">".'

export class BackupReader {
  readonly #original = new OriginalBytes()
  readonly #lines = new Lines()
  readonly #hash = createHash('sha256')
  /** For each lease that is not listed yet, the line number of its first key. */
  readonly #uses = new Map<number, number>()
  readonly #leases: Lease[] = []
  readonly #tree = new TreeCheck()
  readonly #size = { entries: 0, bytes: 0, large: 0 }
  #header: BackupHeader | undefined
  #lastKey: string | undefined
  #records = 0
  #isOver = false
  readonly #selfRegistrationOf: SelfRegistrationOf | undefined

  /** `selfRegistrationOf` only affects the `records` count of the summary. */
  constructor(selfRegistrationOf?: SelfRegistrationOf) {
    this.#selfRegistrationOf = selfRegistrationOf
  }

  /** The size of the entries so far. */
  get size(): ContentSize {
    return { ...this.#size }
  }

  /** Ends the backup. Throws `invalid_backup` if it is incomplete. */
  finish(): BackupSummary {
    const rest = this.#lines.rest()
    if (rest && (this.#isOver || WHOLE_END.test(rest.toString()))) this.#takeLine(rest)
    const line = this.#lines.count
    if (!this.#header || !this.#isOver) {
      const message = 'the backup is truncated: its last line is missing.'
      throw invalidBackup(Math.max(1, line), 'truncated', message)
    }
    return { header: this.#header, leases: this.#leases, size: this.size, records: this.#records }
  }

  /** Returns the entries of the lines that end in this chunk. Throws `invalid_backup`. */
  *take(chunk: Uint8Array): Generator<BackupEntry, void, undefined> {
    for (const bytes of this.#lines.cut(this.#original.of(chunk))) {
      const entry = this.#takeLine(bytes)
      if (entry) yield entry
    }
  }

  #takeLine(bytes: Buffer): BackupEntry | undefined {
    const line = this.#lines.count
    if (this.#isOver && bytes.length === 0) return undefined
    if (this.#isOver)
      throw invalidBackup(line, 'after_end', 'there is data after the end of the backup.')
    if (!this.#header) {
      this.#header = parseHeader(bytes)
      this.#hashLine(bytes)
      return undefined
    }
    const parsed = parseLine(bytes, line)
    if (parsed.kind === 'end') this.#takeEnd(parsed.end, { bytes, line })
    else this.#hashLine(bytes)
    if (parsed.kind === 'lease') this.#takeLease(parsed.lease, line)
    if (parsed.kind !== 'entry') return undefined
    this.#takeEntry(parsed.entry, line)
    return parsed.entry
  }

  #takeEntry(entry: BackupEntry, line: number): void {
    const { key, value, lease } = entry
    if (this.#leases.length > 0) {
      throw invalidBackup(line, 'key_order', 'keys must come before leases.')
    }
    const bytes = keyBytes(key, line) + value.length
    if (!isKept(key)) {
      throw invalidBackup(line, 'ephemeral', 'backups do not contain keys of this kind.')
    }
    if (this.#lastKey !== undefined && compareKeys(this.#lastKey, key) >= 0) {
      throw invalidBackup(line, 'key_order', 'the keys are not unique and sorted.')
    }
    const fault = bytes > COMMIT_LIMITS.bytes ? 'value' : faultOf(entry)
    if (fault) throw invalidBackup(line, fault, FAULTS[fault])
    this.#tree.take(entry, line)
    this.#lastKey = key
    if (lease !== 0) this.#use(lease, line)
    if (isData(entry, this.#selfRegistrationOf)) this.#records += 1
    this.#size.entries += 1
    this.#size.bytes += bytes
    if (bytes > LARGE_ENTRY_BYTES) this.#size.large += 1
  }

  #use(lease: number, line: number): void {
    if (!this.#uses.has(lease)) this.#uses.set(lease, line)
    this.#checkLeases(this.#uses.size, line)
  }

  #takeLease({ id, ttlMs }: BackupLease, line: number): void {
    if (id <= (this.#leases.at(-1)?.id ?? 0)) {
      throw invalidBackup(line, 'lease', 'the leases are not unique and sorted.')
    }
    this.#uses.delete(id)
    this.#leases.push({ id, ttlMs })
    this.#checkLeases(this.#leases.length, line)
  }

  #checkLeases(count: number, line: number): void {
    if (count <= LEASES_MAX) return
    throw invalidBackup(line, 'lease', `a backup must not have more than ${LEASES_MAX} leases.`)
  }

  #takeEnd(end: BackupEnd, { bytes, line }: { bytes: Buffer; line: number }): void {
    const [unlistedLine] = this.#uses.values()
    if (unlistedLine !== undefined) {
      throw invalidBackup(unlistedLine, 'lease', 'the lease of this key is not listed.')
    }
    this.#tree.finish()
    const { entries: count } = this.#size
    const revision = this.#header?.revision ?? 0
    if (end.count !== count) {
      throw invalidBackup(
        line,
        'count',
        `the last line states ${end.count} records, but the backup has ${count}.`,
      )
    }
    if (end.revision !== revision) {
      throw invalidBackup(line, 'revision', 'the revision differs from that in the first line.')
    }
    const sha256 = this.#hash.digest('hex')
    if (`${bytes.toString()}\n` !== endLine({ count, sha256, revision })) {
      const cause = this.#original.isUtf16 ? CONVERTED : ''
      throw invalidBackup(line, 'checksum', `the checksum does not match.${cause}`)
    }
    this.#isOver = true
  }

  #hashLine(bytes: Buffer): void {
    this.#hash.update(bytes).update('\n')
  }
}

function keyBytes(key: string, line: number): number {
  try {
    return checkStoredKey(key)
  } catch (error) {
    if (!hasCode(error, 'invalid_argument') && !hasCode(error, 'limit_exceeded')) throw error
    throw invalidBackup(line, 'key', error.message)
  }
}

/** Applies the checks of a restore to a file, without an engine. Rejects with `invalid_backup`. */
export async function checkBackup(
  chunks: AsyncIterable<Uint8Array>,
  selfRegistrationOf: SelfRegistrationOf,
): Promise<BackupContent> {
  const reader = new BackupReader(selfRegistrationOf)
  let keys = 0
  for await (const chunk of chunks) keys += Array.from(reader.take(chunk)).length
  const { header, records } = reader.finish()
  return { revision: header.revision, createdMs: header.createdAt, keys, records }
}

/** Returns the warnings for a backup. Calls `deletesData` only if the backup contains no data. */
export async function warningsOf(
  { header, records }: BackupSummary,
  deletesData: () => boolean | Promise<boolean>,
): Promise<RestoreWarnings> {
  return {
    ...(records === 0 && (await deletesData()) && { isEmptyOverData: true }),
    ...(header.generation === STALE_GENERATION && { isStale: true }),
  }
}
