import { Type } from 'typebox'
import {
  Key,
  KvDeleted,
  KvHistory,
  KvList,
  KvPutAnswer,
  KvRetention,
  KvRetentionBody,
  KvRetentionRule,
  KvSyntax,
  LeaseId,
  Revision,
} from '../keys/kv.ts'
import { TxnAnswer, TxnBody } from '../keys/txn.ts'
import { Field, Optional } from '../schemas.ts'
import { KeyWatchers } from '../services/consumers.ts'
import { CallersLimit, FRESHNESS, PAGING, switchFor, waitFor } from './parameters.ts'
import { media, type Routes } from './route.ts'

const OF_KEY = { params: { key: Key }, rest: 'key' }
const path = { key: 'config/db' }

/** The schema accepts any body as a value. */
const Bytes = media<Uint8Array | undefined>(
  'application/octet-stream',
  Type.Unknown({ description: 'The value.' }),
)

const READING = {
  ...FRESHNESS,
  after: Optional.Like(Revision, 'The revision that the client already has.'),
  wait: waitFor('a change'),
}

const ifRevision = Optional.Integer({
  ...Revision,
  description: 'Write only if the key has this `modRevision`; 0: only if it does not exist.',
})

const CONDITIONS = Type.Object({
  'if-match': Optional.String(
    'Write only if one of these ETags is current; *: only if the target exists.',
  ),
  'if-none-match': Optional.String(
    'Write only if none of these ETags is current; *: only if the target does not exist.',
  ),
})

const OF_RULE = {
  prefix: Field.String('The key prefix to which the rule applies; empty for all keys.'),
}

export const KV_ROUTES = {
  'PUT /kv/{key}': {
    id: 'putKey',
    summary: 'Set a key to the bytes of the body',
    description: `The content type is ignored, and an empty body writes an empty value. The body has at most 2 MiB (\`limits.catalogBodyMaxBytes\`).
Without \`lease\`, the key is detached from its lease. The request can be [conditional](#conditional-requests). \`revision_conflict\` has \`details: {key, expected, actual}\`.`,
    needs: 'write keys',
    isKeyed: true,
    ...OF_KEY,
    query: { ifRevision, lease: Type.Optional(LeaseId) },
    headers: CONDITIONS,
    body: Bytes,
    answers: { 200: KvPutAnswer },
    errors: ['revision_conflict', 'precondition_failed', 'lease_not_found'],
    example: { path, body: 'postgres://10.0.0.7:5432' },
  },
  'GET /kv/{key}': {
    id: 'getKey',
    summary: 'The value of a key, at once or when it changes',
    description: `The answer has \`ETag: "<modRevision>"\`, \`X-Rollcall-Create-Revision\`, \`X-Rollcall-Lease\` if the key has a lease, and \`X-Rollcall-Session\` with the id of the [session](#holders-and-sessions) that holds it.
An unchanged key returns 304 with \`If-None-Match\`, and at the end of a [long poll](#long-poll-of-keys).`,
    needs: 'read keys',
    ...OF_KEY,
    query: READING,
    answers: { 200: Bytes, 304: null },
    errors: ['key_not_found'],
    example: { path },
  },
  'GET /kv': {
    id: 'listKeys',
    summary: 'Keys below a prefix in byte order, at once or when one changes',
    description: `A page is shorter than \`limit\` if its values exceed 4 MiB. Each page shows the state at its own \`revision\`, and no key appears twice.
A [long poll](#long-poll-of-keys) wakes for every change below the prefix, even if the other parameters exclude the changed key.`,
    needs: 'read keys',
    query: {
      prefix: Optional.String('Only keys that start with this prefix. Default: all keys.'),
      ...PAGING,
      keysOnly: switchFor('omit the values'),
      separator: Optional.String({
        minLength: 1,
        maxLength: 16,
        description:
          'The text that separates folders, such as `/`. Keys that contain the separator after the prefix are omitted, and their folders are listed in `folders` instead. Each folder counts towards `limit`.',
      }),
      contains: Optional.String({
        maxLength: 512,
        description:
          'Only keys that contain all these words, in any letter case. A page searches at most 5,000 keys, so it can be empty and still have a `next`.',
      }),
      valueContains: Optional.String({
        minLength: 1,
        maxLength: 200,
        description:
          'Only keys whose value contains this text, in any letter case. A page searches at most 1,000 keys or about 256 KiB.',
      }),
      details: switchFor('add `bytes` and `changed` to each entry, in pages of at most 250'),
      ...READING,
    },
    answers: { 200: KvList, 304: null },
    example: { query: 'prefix=config/&limit=50' },
  },
  'DELETE /kv/{key}': {
    id: 'deleteKey',
    summary: 'Delete a key',
    needs: 'write keys',
    isKeyed: true,
    ...OF_KEY,
    query: { ifRevision },
    headers: CONDITIONS,
    answers: { 204: null },
    errors: ['key_not_found', 'revision_conflict', 'precondition_failed'],
    example: { path },
  },
  'DELETE /kv': {
    id: 'deleteKeys',
    summary: 'Delete up to 10,000 keys below a prefix',
    description:
      'All keys are deleted in one revision. If more than 10,000 keys have the prefix, the request returns `limit_exceeded`.',
    needs: 'write keys',
    isKeyed: true,
    query: {
      prefix: Type.String({
        minLength: 1,
        description: 'The prefix of the keys to delete; at least one byte.',
      }),
    },
    answers: { 200: KvDeleted },
    example: { query: 'prefix=config/' },
  },
  'GET /kv-history/{key}': {
    id: 'getKeyHistory',
    summary: 'The last change and versions of a key, or one version with its value',
    description:
      'To [roll back](../use/keys.md#history-and-rollback), put the value of a version with the `modRevision` of this answer as `ifRevision`. If the version has `flags`, put the value with these `flags` in a transaction that compares the `modRevision`, which also restores the Nacos type of the version. An unknown `revision` returns `key_not_found`.',
    needs: 'read keys',
    ...OF_KEY,
    query: {
      revision: Optional.Like(Revision, 'Return only this version, with its value.'),
      ...FRESHNESS,
    },
    answers: { 200: KvHistory },
    errors: ['key_not_found'],
    example: { path },
  },
  'GET /kv-watchers/{key}': {
    id: 'listKeyWatchers',
    summary: 'Who watches a key or a prefix of it, or has done so in the last day',
    description: 'The node asks all nodes of its cluster. Reads that do not wait are not counted.',
    needs: 'write keys',
    ...OF_KEY,
    query: { limit: CallersLimit },
    answers: { 200: KeyWatchers },
    example: { path },
  },
  'PUT /kv-retention': {
    id: 'putKeyRetention',
    summary: 'Keep earlier versions of the keys below a prefix',
    description:
      'If several rules cover a key, the rule with the longest prefix applies. At most 100 prefixes can have a rule.',
    needs: 'write operator',
    query: OF_RULE,
    body: KvRetentionBody,
    answers: { 200: KvRetentionRule },
    example: { query: 'prefix=config/', body: { versions: 10 } },
  },
  'GET /kv-retention': {
    id: 'listKeyRetention',
    summary: 'The prefixes whose keys have a history',
    needs: 'read operator',
    query: FRESHNESS,
    answers: { 200: KvRetention },
  },
  'DELETE /kv-retention': {
    id: 'deleteKeyRetention',
    summary: 'Remove the retention rule of a prefix, and the versions that no other rule keeps',
    description: '`deleted` is 1, or 0 if the prefix had no rule.',
    needs: 'write operator',
    query: OF_RULE,
    answers: { 200: KvDeleted },
    example: { query: 'prefix=config/' },
  },
  'PUT /kv-syntax': {
    id: 'putKeySyntax',
    summary: 'Refuse values below a prefix that are not valid in their format',
    description:
      'From then on, a write of a [malformed value](keys.md#rules-of-syntax) returns `invalid_argument` with `details: {key, format, line, column}`. At most 256 prefixes have a rule.',
    needs: 'write keys',
    query: {
      ...OF_RULE,
      strict: switchFor(
        'also refuse the YAML and properties that [Spring Boot does not load](keys.md#yaml-and-spring-boot). 0: accept them. By default, an existing rule keeps its setting, and a new rule is not strict',
      ),
    },
    answers: { 204: null },
    example: { query: 'prefix=config/' },
  },
  'GET /kv-syntax': {
    id: 'listKeySyntax',
    summary: 'The prefixes that have a syntax rule',
    description: 'The answer omits a prefix if the caller may not read any key below it.',
    needs: 'read keys',
    query: FRESHNESS,
    answers: { 200: KvSyntax },
  },
  'DELETE /kv-syntax': {
    id: 'deleteKeySyntax',
    summary: 'Remove the syntax rule of a prefix',
    description: '`deleted` is 1, or 0 if the prefix had no rule.',
    needs: 'write keys',
    query: OF_RULE,
    answers: { 200: KvDeleted },
    example: { query: 'prefix=config/' },
  },
  'POST /txn': {
    id: 'transact',
    summary: 'Compare and change several keys in one atomic transaction',
    description: `Operations that change keys need \`write\`. Both branches together have at most 4,000 operations, and a put with \`flags\` counts as two.
A branch must not write a key twice, or put a key below a prefix that it deletes.`,
    needs: 'read keys',
    isKeyed: true,
    body: TxnBody,
    answers: { 200: TxnAnswer },
    errors: ['lease_not_found'],
    example: {
      body: {
        compares: [{ key: 'lock', exists: false }],
        then: [{ put: { key: 'lock', valueBase64: 'bWU=' } }],
        otherwise: [{ get: { key: 'lock' } }],
      },
    },
  },
} satisfies Routes
