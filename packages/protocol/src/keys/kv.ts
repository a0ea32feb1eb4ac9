/**
 * Keys and values in requests and responses.
 *
 * A single value is sent as raw bytes. Inside JSON it is base64 (RFC 4648, section 4, with
 * padding).
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { SUBJECT_FIELDS } from '../access/subject.ts'
import { LIMITS } from '../limits.ts'
import { closedObject, Field, nullable, Optional } from '../schemas.ts'

/** Revisions and ids are integers that JavaScript represents exactly. */
export const Revision = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER })

export const LeaseId = Type.Integer({
  minimum: 1,
  maximum: Number.MAX_SAFE_INTEGER,
  description: 'An existing lease; the key is deleted when the lease expires or is revoked.',
})

/** The catalog checks the length in bytes, which causes `limit_exceeded`. */
export const Key = Type.String({ minLength: 1, description: '1 to 1,900 bytes of UTF-8.' })

/**
 * A key's flags as a string, because a JSON number would round them. The catalog checks the range.
 */
export const KeyFlags = Field.String(
  'The key\'s [Consul flags](consul.md#keys-and-sessions): a number of up to 64 bits as a decimal string, such as `"42"`. In a list of keys, the field is omitted if it is 0.',
)

export const KeySession = Type.Object(
  {
    id: Type.String(),
    name: Optional.String(),
    node: Optional.String(),
    owner: Optional.String(),
  },
  {
    description:
      'The session that holds the key. Only `id` is present if the caller may not read the session, or if the session has just ended.',
  },
)
export type KeySession = Static<typeof KeySession>

export const KvChange = Type.Object(
  {
    at: Field.Integer('Epoch milliseconds; see `source`.'),
    source: Type.Enum(['history', 'node', 'unknown'], {
      description:
        'Where `at` comes from. `history`: the time was recorded with the write. `node`: `at` is when this node received the write, accurate to a second, or to a minute for old writes. `unknown`: the write happened some time before `at`, which is the earliest time that this node remembers.',
    }),
    principal: Optional.String(
      'The principal that made the change. Only if the history has recorded it.',
    ),
    ...SUBJECT_FIELDS,
  },
  { description: 'The last change. Absent for a missing key without a recorded delete.' },
)
export type KvChange = Static<typeof KvChange>

export const KvEntry = Type.Object({
  key: Type.String(),
  valueBase64: Optional.String('Omitted with `keysOnly`.'),
  modRevision: Field.Integer('The revision of the last put of the key.'),
  createRevision: Field.Integer('The revision of the put that created the key.'),
  lease: Optional.Integer('The lease to which the key is attached; absent if there is none.'),
  flags: Type.Optional(KeyFlags),
  session: Type.Optional(KeySession),
  bytes: Optional.Integer('With `details`: the length of the value.'),
  changed: Type.Optional(KvChange),
  lines: Optional.Array(Type.Object({ line: Type.Integer(), text: Type.String() }), {
    description:
      'With `valueContains`: the first 5 lines that match, counted from 1. A long line is cut around the match.',
  }),
})
export type KvEntry = Static<typeof KvEntry>

export const KvList = Type.Object({
  entries: Type.Array(KvEntry),
  folders: Optional.Array(Type.String(), { description: 'Only with `separator`.' }),
  next: nullable(Type.String()),
  revision: Field.Integer('The revision that this page reflects.'),
})
export type KvList = Static<typeof KvList>

export const KvPutAnswer = Type.Object({
  key: Type.String(),
  modRevision: KvEntry.properties.modRevision,
  createRevision: KvEntry.properties.createRevision,
  created: Field.Boolean('Whether the put created the key.'),
})
export type KvPutAnswer = Static<typeof KvPutAnswer>

export const KvDeleted = Type.Object({
  deleted: Field.Integer('How many were deleted.'),
})
export type KvDeleted = Static<typeof KvDeleted>

export const KvVersion = Type.Object({
  revision: Field.Integer('The revision of the write that created this version.'),
  at: Optional.Integer('The time of the write, if it was recorded.'),
  principal: Optional.String(
    'The principal that wrote this version. Only if the node that accepted the write had an access file.',
  ),
  ...SUBJECT_FIELDS,
  deleted: Field.Boolean('Whether the write deleted the key.'),
  bytes: Field.Integer('The length of the value.'),
  hasValue: Field.Boolean('Whether the value can be read.'),
  flags: Optional.String(
    'Only below `nacos/`: the flags that store the [type](nacos.md#configuration) of this version. Absent for a delete, and if the type was not recorded.',
  ),
  valueBase64: Optional.String('Only with `revision`.'),
})
export type KvVersion = Static<typeof KvVersion>

export const KvHistory = Type.Object({
  key: Type.String(),
  keeps: Field.Integer('How many earlier versions are kept. If 0, `versions` is empty.'),
  modRevision: Field.Integer(
    'The current `modRevision` of the key, or 0 if the key does not exist.',
  ),
  changed: Type.Optional(KvChange),
  versions: Type.Array(KvVersion, {
    description: 'Newest first. If the key exists, the first version is its current value.',
  }),
})
export type KvHistory = Static<typeof KvHistory>

const KEPT = { minimum: 0, maximum: LIMITS.kvVersionsMax }
const Versions = Type.Integer({
  ...KEPT,
  description:
    'How many earlier versions of each key to keep. Use 0 to exclude this prefix from the rule of a shorter prefix.',
})

export const KvRetentionBody = closedObject({ versions: Versions })

export const KvRetentionRule = Type.Object({ prefix: Type.String(), versions: Type.Integer(KEPT) })
export type KvRetentionRule = Static<typeof KvRetentionRule>

export const KvRetention = Type.Object({
  rules: Type.Array(KvRetentionRule),
  defaults: Optional.Array(KvRetentionRule, {
    description:
      'The default rules, which apply to the keys that `rules` does not cover. A node of an earlier release may omit them.',
  }),
  bytes: Field.Integer('The size of all versions.'),
  maxBytes: Field.Integer(
    'The maximum for `bytes`. When it is exceeded, the [user with the most bytes](../use/keys.md#history-and-rollback) loses its oldest versions.',
  ),
})
export type KvRetention = Static<typeof KvRetention>

export const KvSyntax = Type.Object({
  prefixes: Type.Array(Type.String(), {
    description: 'The prefixes below which malformed values are rejected.',
  }),
  strictPrefixes: Optional.Array(
    Type.String(),
    'Those of `prefixes` whose rule is strict. Absent if there are none.',
  ),
})
export type KvSyntax = Static<typeof KvSyntax>
