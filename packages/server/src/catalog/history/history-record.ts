/**
 * The stored form of versions and of retention rules, which say how many versions are kept. A
 * version is one line of JSON, followed by the bytes of its value.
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

/** A caller that authenticated with a token from an issuer. */
const Bearer = Type.Object({ subject: Type.String(), user: Type.Optional(Type.String()) })
type Bearer = Static<typeof Bearer>

/** Who wrote a version. */
export interface VersionAuthor {
  readonly principal?: string | undefined
  readonly bearer?: Bearer | undefined
}

const VersionHead = Type.Object({
  /**
   * The revision of the version. If absent, it is the revision of the commit that wrote the record.
   */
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

/**
 * Detects restored records. A normal commit is never this many revisions after the newest revision
 * that its writer knew, but a restore is.
 */
const RESTORED_DISTANCE = 500_000

export function encodeHistoryRecord(
  head: VersionHead | Rule,
  value: Uint8Array = new Uint8Array(),
): Uint8Array {
  return Buffer.concat([Buffer.from(`${JSON.stringify(head)}\n`), value])
}

/** Decodes a version record. Returns undefined if the record has a different format. */
export function decodeVersion(
  record: Uint8Array,
): { readonly head: VersionHead; readonly value: Uint8Array | undefined } | undefined {
  const head = firstLine(record)
  if (!Check(VersionHead, head)) return undefined
  const rest = record.subarray(record.indexOf(LINE_FEED) + 1)
  return { head, value: rest.length === head.bytes ? rest : undefined }
}

/** Decodes a retention rule. Returns undefined if the record has a different format. */
export function decodeRule(record: Uint8Array): Rule | undefined {
  const rule = firstLine(record)
  return Check(Rule, rule) ? rule : undefined
}

/**
 * Returns the revision of a version. The revision is estimated if it was lost in a backup made by
 * release 0.2.0.
 */
export function versionRevisionOf({ revision, after }: VersionHead, modRevision: number): number {
  const isLost = after !== undefined && modRevision - after > RESTORED_DISTANCE
  return revision ?? (isLost ? after + 1 : modRevision)
}

/**
 * Writes a version's revision into its record, because a restore gives every key a new revision.
 */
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
