/**
 * The stored form of versions and of the rules that say how many are kept. A version is one line of
 * JSON, followed by the bytes of its value.
 *
 * @module
 */

import { tryJson } from '@rollcall/runtime'
import { Type, type Static } from 'typebox'
import { Check } from 'typebox/value'
import type { KeyValue } from '../engine.ts'
import { LINE_FEED } from '../engine/json-value.ts'
import { parseHistoryKey } from '../key-schema.ts'
import { HISTORY_LIMITS } from '../limits.ts'

/** The bearer of a token of an issuer. */
const Bearer = Type.Object({ subject: Type.String(), user: Type.Optional(Type.String()) })
type Bearer = Static<typeof Bearer>

/** The writer that a version names. */
export interface VersionAuthor {
  readonly principal?: string | undefined
  readonly bearer?: Bearer | undefined
}

const VersionHead = Type.Object({
  /** Absent: that of the commit that wrote the record. */
  revision: Type.Optional(Type.Integer({ minimum: 1 })),
  /** The newest revision that the writer knew. */
  after: Type.Optional(Type.Integer({ minimum: 0 })),
  /** Epoch milliseconds. Absent in the copy of a value whose write was not recorded. */
  atMs: Type.Optional(Type.Integer({ minimum: 0, maximum: 8.64e15 })),
  principal: Type.Optional(Type.String()),
  bearer: Type.Optional(Bearer),
  /** The length of the value; absent for a delete. If fewer bytes follow, the value is not kept. */
  bytes: Type.Optional(Type.Integer({ minimum: 0 })),
  /** The flags that store the type of the value. Releases before 0.6.0 omit and ignore them. */
  flags: Type.Optional(Type.String()),
})
export type VersionHead = Static<typeof VersionHead>

const Rule = Type.Object({
  versions: Type.Integer({ minimum: 0, maximum: HISTORY_LIMITS.versions }),
})
export type Rule = Static<typeof Rule>

/** No commit comes so long after the newest revision that its writer knew, but a restore does. */
const RESTORED_DISTANCE = 500_000

export function encodeHistoryRecord(
  head: VersionHead | Rule,
  value: Uint8Array = new Uint8Array(),
): Uint8Array {
  return Buffer.concat([Buffer.from(`${JSON.stringify(head)}\n`), value])
}

/** Returns undefined for another format. */
export function decodeVersion(
  record: Uint8Array,
): { readonly head: VersionHead; readonly value: Uint8Array | undefined } | undefined {
  const head = firstLine(record)
  if (!Check(VersionHead, head)) return undefined
  const rest = record.subarray(record.indexOf(LINE_FEED) + 1)
  return { head, value: rest.length === head.bytes ? rest : undefined }
}

/** Returns undefined for another format. */
export function decodeRule(record: Uint8Array): Rule | undefined {
  const rule = firstLine(record)
  return Check(Rule, rule) ? rule : undefined
}

/** Returns the revision of a version. It is estimated if a backup of release 0.2.0 has lost it. */
export function versionRevisionOf({ revision, after }: VersionHead, modRevision: number): number {
  const isLost = after !== undefined && modRevision - after > RESTORED_DISTANCE
  return revision ?? (isLost ? after + 1 : modRevision)
}

/** Writes the revision of a version into its record, since a restore gives all keys a new one. */
export function withOwnRevision(entry: KeyValue): KeyValue {
  const version = parseHistoryKey(entry.key)?.kind === 'version' && decodeVersion(entry.value)
  if (!version || version.head.revision !== undefined) return entry
  const head = { ...version.head, revision: versionRevisionOf(version.head, entry.modRevision) }
  return { ...entry, value: encodeHistoryRecord(head, version.value) }
}

function firstLine(record: Uint8Array): unknown {
  const end = Math.max(0, record.indexOf(LINE_FEED))
  return tryJson(Buffer.from(record.buffer, record.byteOffset, end).toString())
}
