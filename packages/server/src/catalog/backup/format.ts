/**
 * The file of a backup: lines of JSON, independent of the engine.
 *
 * ```
 * {"format":"rollcall-backup","version":1,"generation":3,"revision":4711,"createdAt":1790000000000}
 * {"k":"k/a","v":"MQ=="}                                 keys, sorted
 * {"k":"k/b","v":"","lease":9}
 * {"lease":{"id":9,"name":"n","ttlMs":5000,"kind":"native"}}   leases, sorted by id
 * {"end":true,"count":2,"sha256":"…","revision":4711}   checksum of all bytes before this line
 * ```
 *
 * A file without the last line is incomplete.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import { FAMILY, GROUP_PART } from '../key-schema.ts'
import type { LeaseKind } from '../leases/lease-meta.ts'
import type { KeyValue, Lease } from '../engine.ts'

const KEY_BYTES = 200
/** Estimated memory use of other records, which the view decodes and indexes. */
const RECORD = { factor: 3, bytes: 500 } as const
/** Estimated extra memory for a definition, which also becomes an instance. */
const INSTANCE_BYTES = 2_000

export const FORMAT = 'rollcall-backup'
/** The version that is written, and the newest that can be read. */
export const VERSION = 1

/**
 * The generation in the header that marks a backup as stale (it may lack the latest writes). Real
 * content never has this generation. A separate header field is not an option: earlier releases
 * would reject it, and a stale backup may be the only backup left.
 */
export const STALE_GENERATION = 0

/** Enough for a 1 MiB value in base64 and a key with every character escaped, plus a margin. */
export const LINE_MAX_BYTES = 2 * 1_024 * 1_024

/** Far more than a node can hold. The limit keeps a large file from filling the memory. */
export const LEASES_MAX = 2_000_000

export interface BackupHeader {
  readonly format: typeof FORMAT
  readonly version: number
  readonly generation: number
  readonly revision: number
  /** Epoch milliseconds. */
  readonly createdAt: number
}

/** An engine lease with keys in the backup. */
export interface BackupLease extends Lease {
  /** The lease's name. Empty for the lease of a single key inside a raftd lease. */
  readonly name: string
  readonly kind: LeaseKind
}

export interface BackupEnd {
  /** The number of keys. */
  readonly count: number
  /** Hexadecimal. */
  readonly sha256: string
  readonly revision: number
}

export function headerLine(header: Omit<BackupHeader, 'format' | 'version'>): string {
  const { generation, revision, createdAt } = header
  return line({ format: FORMAT, version: VERSION, generation, revision, createdAt })
}

export function entryLine({
  key,
  value,
  lease,
}: Pick<KeyValue, 'key' | 'value' | 'lease'>): string {
  const v = Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString('base64')
  return line(lease === 0 ? { k: key, v } : { k: key, v, lease })
}

export function leaseLine({ id, name, ttlMs, kind }: BackupLease): string {
  return line({ lease: { id, name, ttlMs, kind } })
}

export function endLine({ count, sha256, revision }: BackupEnd): string {
  return line({ end: true, count, sha256, revision })
}

const { member, assignment, ack } = GROUP_PART

/**
 * Keys that backups omit, because they are valid only for running processes: candidacies, group
 * members and their shards, type locks, records of idempotent requests, and the `alive` keys of
 * sessions.
 */
const NOT_KEPT: readonly RegExp[] = [
  new RegExp(`^(?:${FAMILY.election}|${FAMILY.request}|nodes)/`),
  /^!/,
  new RegExp(`^${FAMILY.group}/[^/]*/[${member}${assignment}${ack}]/`),
  new RegExp(`^${FAMILY.type}/[^/]*/!hold$`),
  new RegExp(`^${FAMILY.session}/[^/]*/alive$`),
]

/** Whether backups contain a key. */
export function isKept(key: string): boolean {
  return !NOT_KEPT.some((pattern) => pattern.test(key))
}

function line(content: object): string {
  return `${JSON.stringify(content)}\n`
}

/** Estimates the memory that an entry of a backup takes when the nodes have loaded it. */
export function viewBytesOf(key: string, valueBytes: number): number {
  const family = key.charAt(0)
  const bytes = key.length + valueBytes
  if (family === FAMILY.kv) return bytes + KEY_BYTES
  if (family === FAMILY.history) return bytes + RECORD.bytes
  // The view keeps only the summaries of these records.
  if (family === FAMILY.resourceHistory) return valueBytes / RECORD.factor + KEY_BYTES
  return RECORD.factor * bytes + (family === FAMILY.definition ? INSTANCE_BYTES : RECORD.bytes)
}

/** Errors in the file of a backup. `docs/reference/errors.md` describes them. */
export type BackupFault =
  | 'header'
  | 'newer_version'
  | 'line_too_long'
  | 'not_utf8'
  | 'not_json'
  | 'line'
  | 'key'
  | 'key_order'
  | 'ephemeral'
  | 'value'
  | 'lease'
  | 'namespace'
  | 'count'
  | 'checksum'
  | 'revision'
  | 'truncated'
  | 'after_end'

/**
 * Creates the error for an invalid backup. `line` counts from 1, and `message` is the sentence that
 * follows the line number.
 */
export function invalidBackup(line: number, reason: BackupFault, message: string): RegistryError {
  return new RegistryError('invalid_backup', `Line ${line}: ${message}`, {
    details: { line, reason },
  })
}
