/**
 * The stored form of the history of resources. Each transaction has one *record*:
 *
 * ```
 * j/<record>/head      who, when, and the change to which it belongs; it confirms the parts
 * j/<record>/<number>  a part: one line of JSON with its summary, then its edits as deflated JSON
 * ```
 *
 * A key `j/cut/<id>` says that a principal has lost records that are newer than the oldest one.
 *
 * Nodes keep heads and summaries in memory, and read the edits from the engine when they are needed.
 * A record that lacks parts is a gap in the history.
 *
 * @module
 */

import { constants, crc32, deflateRawSync, inflateRawSync } from 'node:zlib'
import { tryJson, tryOr, type Random } from '@rollcall/runtime'
import { Type, type Static } from 'typebox'
import { Compile } from 'typebox/compile'
import { LINE_FEED } from '../engine/json-value.ts'
import { FAMILY } from '../key-schema.ts'
import { drawUuid } from '../uuid.ts'
import { ACTIONS } from './changes.ts'

export const RecordHead = Type.Object({
  change: Type.String(),
  /** Whether the change had earlier records. */
  continues: Type.Optional(Type.Literal(true)),
  /** The change that this one undoes, as its client says. */
  undoes: Type.Optional(Type.String()),
  /** The newest revision that the writer knew. It orders the records of one resource. */
  after: Type.Integer(),
  /** Absent for a write of the node itself. */
  author: Type.Optional(
    Type.Object({
      principal: Type.Optional(Type.String()),
      subject: Type.Optional(Type.String()),
      user: Type.Optional(Type.String()),
    }),
  ),
  parts: Type.Integer({ minimum: 0 }),
  /** The namespace that the transaction has deleted. Its last place decides who reads its history. */
  deleted: Type.Optional(
    Type.Object({
      id: Type.String(),
      parent: Type.String(),
      name: Type.String(),
      /** Absent after a purge, and in the records of 0.8.0. */
      settings: Type.Optional(
        Type.Object({
          kind: Type.Enum(['leaf', 'inner']),
          match: Type.Optional(Type.String()),
          comment: Type.String(),
        }),
      ),
    }),
  ),
})
export type RecordHead = Static<typeof RecordHead>

/** Notes that a principal's records were deleted early, since it held the most of a full history. */
export const Cut = Type.Object({
  origin: Type.Enum(['client', 'node']),
  principal: Type.Optional(Type.String()),
  /** The time of its newest deleted record, in epoch milliseconds. */
  until: Type.Integer(),
  /** The ids of the namespaces that those records concerned. Absent if there are too many. */
  namespaces: Type.Optional(Type.Array(Type.String())),
})
export type Cut = Static<typeof Cut>

/** A namespace, with its path at the time of the edit. */
const Place = Type.Object({ id: Type.String(), path: Type.String() })
export type Place = Static<typeof Place>

/** The edits of a part that have the same action, type and namespaces. */
const EditGroup = Type.Object({
  action: Type.Enum([...ACTIONS]),
  type: Type.String(),
  template: Type.Optional(Type.Literal(true)),
  ns: Place,
  from: Type.Optional(Place),
  count: Type.Integer(),
})
export type EditGroup = Static<typeof EditGroup>

const Values = Type.Record(Type.String(), Type.Union([Type.String(), Type.Null()]))
const StoredEdit = Type.Object({
  /** The index of its group in the summary. */
  group: Type.Integer(),
  id: Type.String(),
  key: Type.Optional(Type.String()),
  /** The primary key before a rename. */
  oldKey: Type.Optional(Type.String()),
  before: Values,
  after: Values,
  ipFromAgent: Type.Optional(Type.Literal(true)),
  /** The ids of the other namespaces that had this deleted machine. Absent if that is unknown. */
  alsoIn: Type.Optional(Type.Array(Type.String())),
})
export type StoredEdit = Static<typeof StoredEdit>

export interface Part {
  readonly groups: readonly EditGroup[]
  /** The `nameToken` of each id and primary key, concatenated. */
  readonly names: string
  /** Each is a `StoredEdit` as JSON. */
  readonly edits: readonly string[]
}

export const HEAD = 'head'
const PREFIX = `${FAMILY.resourceHistory}/`
export const CUT_PREFIX = `${PREFIX}cut/`
const TIME_DIGITS = 9
const RECORD_KEY = new RegExp(`^${PREFIX}([0-9a-z]{${TIME_DIGITS}}-[0-9a-f]+)/(${HEAD}|\\d{1,4})$`)
/** Far more than a part has. It protects the node from a damaged backup. */
const PART_MAX_BYTES = 32 * 1_024 * 1_024

const lazily = <T>(create: () => T): (() => T) => {
  let value: T | undefined
  return () => (value ??= create())
}
const summaryCheck = lazily(() => Compile(Type.Object({ groups: Type.Array(EditGroup) })))
const editsCheck = lazily(() => Compile(Type.Array(StoredEdit)))

/** Returns an id that starts with the time, so that parts without a head have an age too. */
export function drawRecordId(wallMs: number, random: Random): string {
  const time = Math.floor(wallMs).toString(36).padStart(TIME_DIGITS, '0')
  return `${time}-${drawChangeId(random)}`
}

/** Returns 12 hexadecimal digits. */
export function drawChangeId(random: Random): string {
  return drawUuid(random).slice(-12)
}

/** Returns the time of a record in epoch milliseconds. */
export function timeOf(record: string): number {
  return Number.parseInt(record.slice(0, TIME_DIGITS), 36)
}

export function recordKey(record: string, part: number | typeof HEAD): string {
  return `${PREFIX}${record}/${part}`
}

export function parseRecordKey(
  key: string,
): { readonly record: string; readonly part: number | typeof HEAD } | undefined {
  const [, record, part] = RECORD_KEY.exec(key) ?? []
  if (record === undefined) return undefined
  return { record, part: part === HEAD ? HEAD : Number(part) }
}

/** Returns a short hash. Only a part whose summary contains it can have an edit of that name. */
export function nameToken(name: string): string {
  return (crc32(name.toLowerCase()) >>> 2).toString(32).padStart(6, '0')
}

/** Returns the `nameToken`s of a summary, which ends with them. */
export function tokensIn(summary: string): string[] {
  return summary.slice(summary.lastIndexOf(':"') + 2).match(/\w{6}/g) ?? []
}

export function encodePart({ groups, names, edits }: Part): Uint8Array {
  const packed = deflateRawSync(`[${edits.join()}]`, { level: constants.Z_BEST_SPEED })
  return Buffer.concat([Buffer.from(`${JSON.stringify({ groups, names })}\n`), packed])
}

export function summaryOf(part: Uint8Array): string {
  const { buffer, byteOffset } = part
  return Buffer.from(buffer, byteOffset, Math.max(0, part.indexOf(LINE_FEED))).toString()
}

/** Returns undefined for a summary in an unknown format. */
export function groupsOf(summary: string): readonly EditGroup[] | undefined {
  const parsed = tryJson(summary)
  return summaryCheck().Check(parsed) ? parsed.groups : undefined
}

/** Returns undefined for a part in an unknown format. */
export function editsIn(part: Uint8Array): readonly StoredEdit[] | undefined {
  const packed = part.subarray(part.indexOf(LINE_FEED) + 1)
  const edits = tryOr(undefined, () =>
    tryJson(inflateRawSync(packed, { maxOutputLength: PART_MAX_BYTES }).toString()),
  )
  return editsCheck().Check(edits) ? edits : undefined
}
