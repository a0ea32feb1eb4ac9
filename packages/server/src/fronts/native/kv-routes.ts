/**
 * Keys and their values: single keys as bytes, and lists of keys by prefix as JSON.
 *
 * @module
 */

import {
  HEADERS,
  invalidArgument,
  Key,
  KvDeleted,
  KvList,
  KvPutAnswer,
  LeaseId,
  Problem,
  Revision,
  WAIT_PATTERN,
} from '@rollcall/protocol'
import type { FastifyInstance, FastifyPluginAsync, FastifyReply, FastifyRequest } from 'fastify'
import { Type, type Static } from 'typebox'
import {
  declareFrequent,
  sendPlain,
  type PlainAnswer,
  type PlainRequest,
} from '../../http/frequent-calls.ts'
import { keyNotFound, type KvCondition, type ReadPoint } from '../../operations/index.ts'
import { waitOnPurpose } from '../../http/request-order.ts'
import {
  catalogAnswer,
  FRESHNESS,
  readable,
  readPointOf,
  tellRead,
  tellWritten,
} from './catalog-reads.ts'
import { PAGING } from './cursors.ts'
import { isSeen } from './entity-tags.ts'
import { idempotencyOf } from '../shared/idempotency-key.ts'
import { kvPageOf } from './kv-pages.ts'
import type { PollWaits } from '../shared/poll-waits.ts'
import { pollKeys, type KvPoll } from './long-polls.ts'
import { preconditionOf, PRECONDITION_HEADERS } from './preconditions.ts'
import { parseWait } from './wait.ts'

const KeyParams = Type.Object({ '*': Key })
type KeyParams = Static<typeof KeyParams>

const closed = { additionalProperties: false } as const

const WAITING = {
  after: Type.Optional(
    Type.Integer({ ...Revision, description: 'The revision that the client already has.' }),
  ),
  wait: Type.Optional(
    Type.String({ pattern: WAIT_PATTERN, description: 'How long to wait for a change: `30s`.' }),
  ),
}
const ReadQuery = Type.Object({ ...FRESHNESS, ...WAITING }, closed)
type ReadQuery = Static<typeof ReadQuery>

const ListQuery = Type.Object(
  {
    prefix: Type.Optional(Type.String({ description: 'Default: every key.' })),
    ...PAGING,
    keysOnly: Type.Optional(Type.Enum(['0', '1'], { description: '1: omit the values.' })),
    separator: Type.Optional(
      Type.String({
        minLength: 1,
        maxLength: 16,
        description: 'Return keys that contain it after the prefix as `folders`.',
      }),
    ),
    contains: Type.Optional(
      Type.String({
        maxLength: 512,
        description: 'Only keys that contain all these words, in any letter case.',
      }),
    ),
    ...ReadQuery.properties,
  },
  closed,
)
type ListQuery = Static<typeof ListQuery>

const IF_REVISION = Type.Optional(
  Type.Integer({
    ...Revision,
    description:
      'Write only if this is the modRevision of the key; 0: only if the key does not exist.',
  }),
)
const PutQuery = Type.Object({ ifRevision: IF_REVISION, lease: Type.Optional(LeaseId) }, closed)
const DeleteQuery = Type.Object({ ifRevision: IF_REVISION }, closed)
const PrefixQuery = Type.Object({ prefix: Type.String({ minLength: 1 }) }, closed)

interface Read {
  Params: KeyParams
  Querystring: ReadQuery
}

interface Put {
  Params: KeyParams
  Querystring: Static<typeof PutQuery>
  Body: Buffer | undefined
}

export interface KvRoutesOptions {
  readonly waits: PollWaits
  readonly limits: {
    readonly catalogBodyMaxBytes: number
    readonly waitMaxMs: number
    readonly pageMax: number
  }
}

const tags = ['kv']
const params = KeyParams
/** The schema accepts any body as a value. */
const Bytes = {
  content: { 'application/octet-stream': { schema: Type.Unknown({ description: 'The value.' }) } },
}

const SCHEMAS = {
  read: {
    operationId: 'getKey',
    summary: 'The value of a key, at once or when it changes',
    tags,
    params,
    querystring: ReadQuery,
    response: { 200: Bytes, 304: Type.Null(), '4xx': Problem },
  },
  put: {
    operationId: 'putKey',
    summary: 'Set a key to the bytes of the body',
    tags,
    params,
    querystring: PutQuery,
    headers: PRECONDITION_HEADERS,
    body: Bytes,
    response: { 200: KvPutAnswer, 412: Problem, '4xx': Problem },
  },
  remove: {
    operationId: 'deleteKey',
    summary: 'Delete a key',
    tags,
    params,
    querystring: DeleteQuery,
    headers: PRECONDITION_HEADERS,
    response: { 204: Type.Null(), 412: Problem, '4xx': Problem },
  },
  list: {
    operationId: 'listKeys',
    summary: 'Keys below a prefix, at once or when one changes',
    tags,
    querystring: ListQuery,
    response: { 200: KvList, 304: Type.Null(), '4xx': Problem },
  },
  removeAll: {
    operationId: 'deleteKeys',
    summary: 'Delete up to 10,000 keys below a prefix',
    tags,
    querystring: PrefixQuery,
    response: { 200: KvDeleted, '4xx': Problem },
  },
}

const PATH = '/kv/*'
/** Clients that send `Accept: application/json` with every request also get the bytes of a value. */
const VALUE_TYPES = ['application/octet-stream', 'application/json']
const NO_BYTES = new Uint8Array()
const VISIBLE = /^[!-~]{1,128}$/
const CHECKED = { checksTags: true }

export const kvRoutes: FastifyPluginAsync<KvRoutesOptions> = async (app, options) => {
  takeBytes(app)

  declareFrequent<Read>(app, {
    method: 'GET',
    url: PATH,
    schema: SCHEMAS.read,
    config: { answers: VALUE_TYPES },
    handle: (request) => {
      if (isPoll(request.query)) return undefined
      const point = readPointOf(request)
      if (point instanceof Promise) return point.then((reached) => valueAnswer(request, reached))
      return valueAnswer(request, point)
    },
    otherwise: async (request, reply) => {
      const key = request.params['*']
      const { isNew, point } = await changed(options, { request, reply, prefix: key, key })
      return isNew ? sendPlain(reply, valueAnswer(request, point)) : reply.code(304).send()
    },
  })

  declareFrequent<Put>(app, {
    method: 'PUT',
    url: PATH,
    schema: SCHEMAS.put,
    config: CHECKED,
    bodyLimit: options.limits.catalogBodyMaxBytes,
    takes: 'bytes',
    handle: async (request) => {
      const { operations, params, query, body = NO_BYTES } = request
      const idempotency = idempotencyOf(request)
      const how = { ...conditionOf(request), lease: query.lease, idempotency }
      const written = await operations.catalog.kv.put(params['*'], body, how)
      const { key, modRevision, createRevision, created } = written
      return catalogAnswer(operations, { key, modRevision, createRevision, created }, written)
    },
  })

  app.delete<{ Params: KeyParams; Querystring: Static<typeof DeleteQuery> }>(
    PATH,
    { schema: SCHEMAS.remove, config: CHECKED },
    async (request, reply) => {
      const options = { ...conditionOf(request), idempotency: idempotencyOf(request) }
      tellWritten(reply, await request.operations.catalog.kv.delete(request.params['*'], options))
      return reply.code(204).send()
    },
  )

  app.get<{ Querystring: ListQuery }>('/kv', { schema: SCHEMAS.list }, (request, reply) =>
    readList(options, request, reply),
  )

  app.delete<{ Querystring: Static<typeof PrefixQuery> }>(
    '/kv',
    { schema: SCHEMAS.removeAll },
    async (request, reply) => {
      const idempotency = idempotencyOf(request)
      const written = await request.operations.catalog.kv.deletePrefix(request.query.prefix, {
        idempotency,
      })
      tellWritten(reply, written)
      return { deleted: written.deleted }
    },
  )
}

/** Reads the condition of a write from its query or its headers. */
function conditionOf({
  query: { ifRevision },
  headers,
}: PlainRequest<{ Querystring: Static<typeof DeleteQuery> }>): KvCondition {
  const check = preconditionOf(headers)
  if (!check) return { ifRevision }
  if (ifRevision === undefined)
    return {
      check: (revision) => {
        check(tagOf(revision))
      },
    }
  const message = 'Use either ifRevision or the headers If-Match and If-None-Match.'
  throw invalidArgument(message, { field: 'query.ifRevision' })
}

/** Returns the ETag of a key at this revision; undefined if the key does not exist. */
function tagOf(modRevision: number): string | undefined {
  return modRevision === 0 ? undefined : `"${modRevision}"`
}

/** Reads each body as bytes, whatever its content type is. */
function takeBytes(app: FastifyInstance): void {
  app.removeAllContentTypeParsers()
  app.addContentTypeParser('*', { parseAs: 'buffer' }, (_request, bytes, done) => {
    done(null, bytes)
  })
}

/** Returns the value of a key, from a view that is at `point`. */
function valueAnswer(request: PlainRequest<Read>, point: ReadPoint): PlainAnswer {
  const key = request.params['*']
  const held = request.operations.catalog.kv.peek(key)
  if (!held) throw keyNotFound(key)
  const { value, modRevision, createRevision, lease, session } = held
  const headers: Record<string, string | number> = { etag: `"${modRevision}"` }
  headers[HEADERS.revision] = point.revision
  headers[HEADERS.createRevision] = createRevision
  if (point.staleMs !== undefined) headers[HEADERS.stale] = Math.round(point.staleMs)
  if (lease > 0) headers[HEADERS.lease] = lease
  // A restored backup may name any holder.
  if (session !== undefined && VISIBLE.test(session)) headers[HEADERS.session] = session
  const seen = request.headers['if-none-match']
  if (seen !== undefined && isSeen(seen, String(modRevision))) return { status: 304, headers }
  headers['content-type'] = 'application/octet-stream'
  const body =
    typeof value === 'string'
      ? Buffer.from(value, 'latin1')
      : Buffer.from(value.buffer, value.byteOffset, value.byteLength)
  return { status: 200, headers, body }
}

async function readList(
  options: KvRoutesOptions,
  request: FastifyRequest<{ Querystring: ListQuery }>,
  reply: FastifyReply,
): Promise<KvList | FastifyReply> {
  const { prefix = '', limit, cursor, keysOnly, separator, contains } = request.query
  const { isNew, point } = await changed(options, { request, reply, prefix })
  if (!isNew) return reply.code(304).send()
  const query = { prefix, limit, cursor, separator, contains, keysOnly: keysOnly === '1' }
  const page = kvPageOf(request.operations.catalog.kv, query, options.limits.pageMax)
  return { ...page, revision: point.revision }
}

interface Watched extends Pick<KvPoll, 'prefix' | 'key'> {
  readonly request: FastifyRequest<{ Querystring: ReadQuery }>
  readonly reply: FastifyReply
}

function isPoll({ after, wait }: ReadQuery): boolean {
  return after !== undefined || wait !== undefined
}

/** Waits for a change if requested. A synchronous read right after the call sees the state at `point`. */
async function changed(
  { waits, limits }: KvRoutesOptions,
  { request, reply, prefix, key }: Watched,
): Promise<{ readonly isNew: boolean; readonly point: ReadPoint }> {
  const first = await readable(request, reply)
  if (!isPoll(request.query)) return { isNew: true, point: first }
  waitOnPurpose(reply.raw)
  const { after, wait } = request.query
  const waitMs = parseWait(wait, limits.waitMaxMs)
  const isNew = await pollKeys(waits, reply, { prefix, key, after, waitMs })
  const point = await request.operations.catalog.readable({})
  tellRead(reply, point)
  return { isNew, point }
}
