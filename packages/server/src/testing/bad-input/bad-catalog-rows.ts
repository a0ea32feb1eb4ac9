/**
 * Requests that the routes of the catalog must reject, besides the common ones. The catalog has the
 * key `a` at revision 1, the leaf `shop/db`, the inner namespace `shop/parts`, and the leaf `pool` with
 * the machine `m-1` and its hostname `h1`.
 *
 * @module
 */

import type { ErrorCode } from '@rollcall/protocol'
import { nextOf } from '../../fronts/native/cursors.ts'
import { fileOf } from '../catalog/backup-files.ts'
import {
  badFreshness,
  badKeeping,
  badNumbers,
  badPages,
  badLine as bad,
  badWaiting,
  type Row,
} from './bad-common-rows.ts'
import { ELECTION_ROWS } from './bad-election-rows.ts'
import { GROUP_ROWS } from './bad-group-rows.ts'
import { LOCK_ROWS } from './bad-lock-rows.ts'
import { RESOURCE_ROWS } from './bad-resource-rows.ts'
import { SENTINEL_ROWS } from './bad-sentinel-rows.ts'
import { SOUND } from '../routes/sound-calls.ts'

const BASE = '/registry/v1'
const KEY = `${BASE}/kv/{key}`
const LEASE = `${BASE}/leases/{id}`
const SESSION = `${BASE}/sessions/{id}`
const V = 'dg=='

/** Operations that only work with etcd. */
export const NOT_A_CLUSTER: ReadonlySet<string> = new Set(
  Object.keys(SOUND).filter((name) => name.startsWith('POST /registry/v1/cluster/')),
)

const badKeys = (method: string): Row[] => [
  bad('an empty key', `${method} ${BASE}/kv/`),
  bad('a key that is not encoded correctly', `${method} ${BASE}/kv/%zz`),
  bad('a key that is not valid UTF-8', `${method} ${BASE}/kv/%ff`),
]

const longKey = (method: string): Row =>
  bad('a key of 1,901 bytes', `${method} ${BASE}/kv/${'%C3%A9'.repeat(950)}x`, 'limit_exceeded')

const txn = (what: string, body: unknown, code: ErrorCode = 'invalid_argument'): Row => ({
  what,
  code,
  body,
})

const TXN_ROWS: readonly Row[] = [
  ...badKeeping(),
  txn('compares that are not a list', { compares: {} }),
  ...[
    {},
    { key: 'a' },
    { key: '', exists: true },
    { key: 'a', exists: 1 },
    { key: 'a', exists: true, modRevision: 1 },
    { key: 'a', modRevision: -1 },
    { key: 'a', modRevision: 1, op: '!=' },
    { key: 'a', createRevision: '1' },
    { key: 'a', valueBase64: 'x' },
    { key: 'a', valueBase64: 'dg' },
    { prefix: 'a' },
    { prefix: 'a', empty: false },
    { prefix: 'a', unchangedSince: 1.5 },
  ].map((compare) => txn(`the compare ${JSON.stringify(compare)}`, { compares: [compare] })),
  ...[
    {},
    { put: { key: 'a' } },
    { put: { key: '', valueBase64: V } },
    { put: { key: 'a', valueBase64: '????' } },
    { put: { key: 'a', valueBase64: V, lease: 0 } },
    { put: { key: 'a', valueBase64: V, ttl: 1 } },
    { put: { key: 'a', valueBase64: V }, delete: { key: 'b' } },
    { delete: 'a' },
    { delete: { key: '' } },
    { deletePrefix: { prefix: '' } },
    { get: {} },
  ].map((operation) => txn(`the operation ${JSON.stringify(operation)}`, { then: [operation] })),
  txn('a key of two writes', {
    then: [{ put: { key: 'a', valueBase64: V } }, { delete: { key: 'a' } }],
  }),
  txn('a put below a prefix that it deletes', {
    otherwise: [{ deletePrefix: { prefix: 'a' } }, { put: { key: 'ab', valueBase64: V } }],
  }),
  txn(
    'an unknown lease',
    { then: [{ put: { key: 'b', valueBase64: V, lease: 7 } }] },
    'lease_not_found',
  ),
  txn(
    'a key of 1,901 bytes',
    { then: [{ put: { key: 'k'.repeat(1_901), valueBase64: V } }] },
    'limit_exceeded',
  ),
  txn(
    '97 compares',
    { compares: Array.from({ length: 97 }, () => ({ key: 'a', exists: true })) },
    'limit_exceeded',
  ),
]

const LEASE_ID_ROWS = (method: string, tail = ''): Row[] => [
  ...['0', '-1', '01', '1.5', '9007199254740992', '1e3'].map((id) =>
    bad(`the id ${id}`, `${method} ${BASE}/leases/${id}${tail}`),
  ),
  bad('an unknown lease', `${method} ${BASE}/leases/7${tail}`, 'lease_not_found'),
]

const RESTORE_ROWS: readonly Row[] = [
  ...['2', 'true', ''].map((value) =>
    bad(`dryRun "${value}"`, `POST ${BASE}/restore?dryRun=${value}`),
  ),
  { what: 'no file', code: 'invalid_backup', body: '' },
  { what: 'something else', code: 'invalid_backup', body: '{"hello":1}\n' },
  {
    what: 'a truncated file',
    code: 'invalid_backup',
    body: fileOf([{ k: 'k/a', v: '' }]).subarray(0, -5),
  },
  {
    what: 'a file with a wrong checksum',
    code: 'invalid_backup',
    body: fileOf([{ k: 'k/a', v: '' }])
      .toString()
      .replace('k/a', 'k/b'),
  },
  {
    what: 'a body with an unknown compression',
    code: 'unsupported_media_type',
    headers: { 'content-encoding': 'br' },
  },
  {
    what: 'invalid gzip',
    code: 'invalid_backup',
    headers: { 'content-encoding': 'gzip' },
  },
]

/** The requests that each operation must reject. */
export const CATALOG_ROWS: Readonly<Record<string, readonly Row[]>> = {
  [`PUT ${KEY}`]: [
    ...badKeys('PUT'),
    longKey('PUT'),
    ...badKeeping(),
    ...badNumbers('ifRevision', `PUT ${BASE}/kv/a?`),
    ...badNumbers('lease', `PUT ${BASE}/kv/a?`),
    bad('the lease 0', `PUT ${BASE}/kv/a?lease=0`),
    bad('an unknown lease', `PUT ${BASE}/kv/a?lease=7`, 'lease_not_found'),
    bad('another revision', `PUT ${BASE}/kv/a?ifRevision=7`, 'revision_conflict'),
    bad('an existing key', `PUT ${BASE}/kv/a?ifRevision=0`, 'revision_conflict'),
  ],
  [`GET ${KEY}`]: [
    ...badKeys('GET'),
    bad('an unknown key', `GET ${BASE}/kv/none`, 'key_not_found'),
    ...badFreshness(`GET ${BASE}/kv/a`),
    ...badNumbers('after', `GET ${BASE}/kv/a?wait=1s&`),
    ...badWaiting(`GET ${BASE}/kv/a?`),
  ],
  [`DELETE ${KEY}`]: [
    ...badKeys('DELETE'),
    longKey('DELETE'),
    ...badKeeping(),
    ...badNumbers('ifRevision', `DELETE ${BASE}/kv/a?`),
    bad('an unknown key', `DELETE ${BASE}/kv/none`, 'key_not_found'),
    bad('another revision', `DELETE ${BASE}/kv/a?ifRevision=7`, 'revision_conflict'),
  ],
  [`GET ${BASE}/kv`]: [
    ...badPages(`GET ${BASE}/kv?`),
    bad('a cursor of another prefix', `GET ${BASE}/kv?prefix=b&cursor=YQ`),
    ...['2', 'true', ''].map((value) =>
      bad(`keysOnly "${value}"`, `GET ${BASE}/kv?keysOnly=${value}`),
    ),
    bad('an empty separator', `GET ${BASE}/kv?separator=`),
    bad('an empty search in values', `GET ${BASE}/kv?valueContains=`),
    bad('a long search', `GET ${BASE}/kv?contains=${'a'.repeat(513)}`),
    ...badFreshness(`GET ${BASE}/kv`),
    ...badNumbers('after', `GET ${BASE}/kv?wait=1s&`),
    ...badWaiting(`GET ${BASE}/kv?`),
  ],
  [`DELETE ${BASE}/kv`]: [
    ...badKeeping(),
    bad('no prefix', `DELETE ${BASE}/kv`),
    bad('an empty prefix', `DELETE ${BASE}/kv?prefix=`),
  ],
  [`PUT ${BASE}/kv-retention`]: [-1, 101, 1.5, 'many', undefined].map((versions): Row => ({
    what: `${versions} versions`,
    code: 'invalid_argument',
    body: { versions },
  })),
  [`GET ${BASE}/kv-retention`]: badFreshness(`GET ${BASE}/kv-retention`),
  [`GET ${BASE}/kv-history/{key}`]: [
    bad('an empty key', `GET ${BASE}/kv-history/`),
    bad('an unknown version', `GET ${BASE}/kv-history/a?revision=7`, 'key_not_found'),
    ...badNumbers('revision', `GET ${BASE}/kv-history/a?`),
    ...badFreshness(`GET ${BASE}/kv-history/a`),
  ],
  [`DELETE ${BASE}/kv-retention`]: [bad('no prefix', `DELETE ${BASE}/kv-retention`)],
  [`GET ${BASE}/kv-syntax`]: badFreshness(`GET ${BASE}/kv-syntax`),
  [`PUT ${BASE}/kv-syntax`]: [
    bad('no prefix', `PUT ${BASE}/kv-syntax`),
    bad('an unknown strictness', `PUT ${BASE}/kv-syntax?prefix=a&strict=very`),
    bad('a long prefix', `PUT ${BASE}/kv-syntax?prefix=${'a'.repeat(1_901)}`, 'limit_exceeded'),
  ],
  [`DELETE ${BASE}/kv-syntax`]: [bad('no prefix', `DELETE ${BASE}/kv-syntax`)],
  [`POST ${BASE}/txn`]: TXN_ROWS,
  [`POST ${BASE}/leases`]: [
    ...badKeeping(),
    ...[0, -1, 1.5, 86_400_001, '5000', null].map((ttlMs) => ({
      what: `ttlMs ${String(ttlMs)}`,
      code: 'invalid_argument' as const,
      body: { ttlMs },
      field: 'body.ttlMs',
    })),
    { what: 'no ttl', code: 'invalid_argument', body: {}, field: 'body' },
    { what: 'a name that is a number', code: 'invalid_argument', body: { ttlMs: 5_000, name: 1 } },
    {
      what: 'a name of 513 bytes',
      code: 'limit_exceeded',
      body: { ttlMs: 5_000, name: 'n'.repeat(513) },
    },
  ],
  [`GET ${BASE}/leases`]: [
    ...badPages(`GET ${BASE}/leases?`),
    bad('a cursor of another name', `GET ${BASE}/leases?name=b&cursor=${cursor('1 a')}`),
    ...badFreshness(`GET ${BASE}/leases`),
  ],
  [`GET ${LEASE}`]: [...LEASE_ID_ROWS('GET'), ...badFreshness(`GET ${BASE}/leases/7`)],
  [`POST ${LEASE}/keepalive`]: LEASE_ID_ROWS('POST', '/keepalive'),
  [`DELETE ${LEASE}`]: LEASE_ID_ROWS('DELETE'),
  [`POST ${BASE}/leases/keepalive`]: [
    ...[[0], [-1], [1.5], ['7'], [null], {}, null].map((ids) => ({
      what: `ids ${JSON.stringify(ids)}`,
      code: 'invalid_argument' as const,
      body: { ids },
    })),
    { what: 'no ids', code: 'invalid_argument', body: {}, field: 'body' },
  ],
  [`DELETE ${BASE}/holders`]: [
    bad('no owner', `DELETE ${BASE}/holders`),
    bad('an empty owner', `DELETE ${BASE}/holders?owner=`),
    bad('an unknown kind', `DELETE ${BASE}/holders?owner=a&kind=lock`),
  ],
  [`GET ${BASE}/holders`]: [
    ...badPages(`GET ${BASE}/holders?`),
    bad('an unknown kind', `GET ${BASE}/holders?kind=lock`),
    bad(
      'a cursor without a holder',
      `GET ${BASE}/holders?cursor=${nextOf('lease x y', ['holders', '', undefined])}`,
    ),
    ...badFreshness(`GET ${BASE}/holders`),
  ],
  [`GET ${BASE}/held-keys`]: [
    ...badPages(`GET ${BASE}/held-keys?`),
    bad('an empty session', `GET ${BASE}/held-keys?session=`),
    ...badFreshness(`GET ${BASE}/held-keys`),
  ],
  [`GET ${SESSION}`]: [
    bad('an unknown session', `GET ${BASE}/sessions/a`, 'session_not_found'),
    ...badFreshness(`GET ${BASE}/sessions/a`),
  ],
  [`DELETE ${SESSION}`]: [
    bad('an unknown session', `DELETE ${BASE}/sessions/a`, 'session_not_found'),
  ],
  ...LOCK_ROWS,
  ...ELECTION_ROWS,
  ...GROUP_ROWS,
  ...SENTINEL_ROWS,
  [`POST ${BASE}/restore`]: RESTORE_ROWS,
  ...RESOURCE_ROWS,
  [`POST ${BASE}/cluster/leader/transfer`]: [notACluster({})],
  [`POST ${BASE}/cluster/members`]: [
    notACluster({ id: 'n4', raft: 'h:1', http: 'h:2' }),
    { what: 'no id', code: 'invalid_argument', body: { raft: 'h:1', http: 'h:2' } },
  ],
  [`POST ${BASE}/cluster/members/{id}/promote`]: [notACluster('')],
  [`POST ${BASE}/cluster/members/recover`]: [
    notACluster({ force: true }),
    { what: 'no force', code: 'invalid_argument', body: { force: false } },
  ],
}

function notACluster(body: unknown): Row {
  return { what: 'an operation for clusters', code: 'not_a_cluster', body }
}

function cursor(text: string): string {
  return Buffer.from(text).toString('base64url')
}
