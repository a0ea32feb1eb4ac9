/**
 * Parses the lines of a backup.
 *
 * @module
 */

import { isUtf8 } from 'node:buffer'
import { tryJson } from '@rollcall/runtime'
import { isObject } from '../engine/json-value.ts'
import { TTL_MAX_MS } from '../engine/lease-terms.ts'
import { LEASE_LIMITS } from '../limits.ts'
import {
  FORMAT,
  invalidBackup,
  VERSION,
  type BackupEnd,
  type BackupFault,
  type BackupHeader,
  type BackupLease,
} from './format.ts'

export interface BackupEntry {
  readonly key: string
  readonly value: Buffer
  /** The id of the key's lease, or 0 if the key has no lease. */
  readonly lease: number
}

export type BackupLine =
  | { readonly kind: 'entry'; readonly entry: BackupEntry }
  | { readonly kind: 'lease'; readonly lease: BackupLease }
  | { readonly kind: 'end'; readonly end: BackupEnd }

type Fields = Readonly<Record<string, unknown>>

/** Throws `invalid_backup` if the header is invalid, or of a newer version. */
export function parseHeader(bytes: Buffer): BackupHeader {
  const fields = fieldsOf(bytes, 1)
  if (fields['format'] !== FORMAT) {
    throw invalidBackup(1, 'header', 'this is not a backup of Rollcall.')
  }
  const { version } = fields
  if (typeof version === 'number' && Number.isSafeInteger(version) && version > VERSION) {
    const message = `the backup has format version ${version}, but this node only reads up to ${VERSION}; restore it with a newer version of Rollcall.`
    throw invalidBackup(1, 'newer_version', message)
  }
  const isHeader =
    hasOnly(fields, ['format', 'version', 'generation', 'revision', 'createdAt']) &&
    [version, fields['generation'], fields['revision'], fields['createdAt']].every(isCount) &&
    version === VERSION
  if (!isHeader) throw invalidBackup(1, 'header', 'the header of the backup is incomplete.')
  return fields as unknown as BackupHeader
}

/** Throws `invalid_backup` if the line is invalid by itself. */
export function parseLine(bytes: Buffer, line: number): BackupLine {
  const fields = fieldsOf(bytes, line)
  if ('k' in fields) return { kind: 'entry', entry: entryOf(fields, line) }
  if ('end' in fields) return { kind: 'end', end: endOf(fields, line) }
  if (hasOnly(fields, ['lease'])) return { kind: 'lease', lease: leaseOf(fields['lease'], line) }
  throw unknown(line)
}

function entryOf(fields: Fields, line: number): BackupEntry {
  const { k: key, v, lease = 0 } = fields
  const isEntry =
    hasOnly(fields, ['k', 'v', 'lease']) && typeof key === 'string' && typeof v === 'string'
  if (!isEntry || !isCount(lease) || (lease === 0 && 'lease' in fields)) throw unknown(line)
  const value = Buffer.from(v, 'base64')
  if (value.toString('base64') !== v) {
    throw invalidBackup(line, 'value', 'the value is not base64 with padding.')
  }
  return { key, value, lease }
}

function leaseOf(content: unknown, line: number): BackupLease {
  if (!isObject(content) || !hasOnly(content, ['id', 'name', 'ttlMs', 'kind'])) throw unknown(line)
  const { id, name, ttlMs, kind } = content
  const isLease =
    isCount(id) &&
    id > 0 &&
    isCount(ttlMs) &&
    ttlMs > 0 &&
    ttlMs <= TTL_MAX_MS &&
    typeof name === 'string' &&
    Buffer.byteLength(name) <= LEASE_LIMITS.nameBytes
  if (!isLease || (kind !== 'native' && kind !== 'raftd')) {
    throw invalidBackup(line, 'lease', 'this lease is not valid.')
  }
  return { id, name, ttlMs, kind }
}

function endOf(fields: Fields, line: number): BackupEnd {
  const { end, count, sha256, revision } = fields
  const isEnd =
    hasOnly(fields, ['end', 'count', 'sha256', 'revision']) &&
    end === true &&
    isCount(count) &&
    isCount(revision) &&
    typeof sha256 === 'string'
  if (!isEnd) throw unknown(line)
  return { count, sha256, revision }
}

function fieldsOf(bytes: Buffer, line: number): Fields {
  if (!isUtf8(bytes)) throw invalidBackup(line, 'not_utf8', 'it is not UTF-8.')
  const content = tryJson(bytes.toString())
  if (isObject(content)) return content
  const reason: BackupFault = line === 1 ? 'header' : 'not_json'
  throw invalidBackup(line, reason, 'it is not a JSON object.')
}

function hasOnly(fields: Fields, names: readonly string[]): boolean {
  return Object.keys(fields).every((name) => names.includes(name))
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0
}

function unknown(line: number) {
  return invalidBackup(line, 'line', 'it has no valid format.')
}
