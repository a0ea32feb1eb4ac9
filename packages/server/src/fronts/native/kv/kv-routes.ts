/**
 * Keys and their values: single keys as bytes, and lists of keys by prefix as JSON.
 *
 * @module
 */

import { HEADERS, invalidArgument } from '@rollcall/protocol'
import type { QueryOf } from '@rollcall/protocol/api'
import type { FastifyReply } from 'fastify'
import { sendPlain, type PlainAnswer } from '../../../http/frequent-calls.ts'
import { waitOnPurpose } from '../../../http/order/request-order.ts'
import {
  bufferOf,
  keyNotFound,
  type KvCondition,
  type ReadPoint,
} from '../../../operations/index.ts'
import { takeAnyBody } from '../../shared/requests/body-parsers.ts'
import {
  frequentRoute,
  NO_CONTENT,
  NOT_MODIFIED,
  route,
  SENT,
  type PlainRequestTo,
  type RequestTo,
} from '../../shared/declared-routes.ts'
import type { FrontOptions, Routes } from '../../shared/front.ts'
import { idempotencyOf } from '../idempotency-key.ts'
import { lookUpsOf } from '../../shared/readers.ts'
import {
  catalogAnswer,
  commit,
  readable,
  readPointOf,
  tellRead,
  tellWritten,
} from '../catalog-reads.ts'
import { isSeen, preconditionOf } from '../preconditions.ts'
import { kvPageAnswer } from './kv-pages.ts'
import { pollKeys, parseWait, type KvPoll } from '../long-polls.ts'

/** Clients that send `Accept: application/json` with every request also get the bytes of a value. */
const VALUE_TYPES = ['application/octet-stream', 'application/json']
const NO_BYTES = new Uint8Array()
const VISIBLE = /^[!-~]{1,128}$/
const CHECKED = { checksTags: true }

export const kvRoutes: Routes = async (app, options) => {
  takeAnyBody(app, 'bytes')

  frequentRoute(app, 'GET /kv/{key}', {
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

  frequentRoute(app, 'PUT /kv/{key}', {
    config: CHECKED,
    bodyLimit: options.limits.catalogBodyMaxBytes,
    takes: 'bytes',
    handle: async (request) => {
      const { operations, params, query, body = NO_BYTES } = request
      const idempotency = idempotencyOf(request)
      const how = { lease: query.lease, idempotency, ...conditionOf(request) }
      const written = await operations.catalog.kv.put(params['*'], body, how)
      const { key, modRevision, createRevision, created } = written
      return catalogAnswer(operations, { key, modRevision, createRevision, created }, written)
    },
  })

  route(app, 'DELETE /kv/{key}', {
    config: CHECKED,
    handle: async (request, reply) => {
      const how = { ...conditionOf(request), idempotency: idempotencyOf(request) }
      tellWritten(reply, await request.operations.catalog.kv.delete(request.params['*'], how))
      return NO_CONTENT
    },
  })

  route(app, 'GET /kv', async (request, reply) => {
    const { prefix = '', keysOnly, details } = request.query
    const { isNew, point } = await changed(options, { request, reply, prefix })
    if (!isNew) return NOT_MODIFIED
    const query = { ...request.query, keysOnly: keysOnly === '1', details: details === '1' }
    void sendPlain(reply, await kvPageAnswer(options, request, { query, revision: point.revision }))
    return SENT
  })

  route(app, 'DELETE /kv', async ({ operations: { catalog }, query }, reply) => {
    const { deleted } = await commit(reply, (how) => catalog.kv.deletePrefix(query.prefix, how))
    return { deleted }
  })
}

/** Reads the condition of a write from its query or its headers. */
function conditionOf({
  query,
  headers,
}: Pick<RequestTo<'DELETE /kv/{key}'>, 'query' | 'headers'>): KvCondition {
  const { ifRevision } = query
  const check = preconditionOf(headers)
  if (!check) return { ifRevision }
  if (ifRevision === undefined) return { check: (revision) => check(tagOf(revision)) }
  const message = 'Use either ifRevision or the headers If-Match and If-None-Match.'
  throw invalidArgument(message, { field: 'query.ifRevision' })
}

/** Returns the ETag of a key at this revision; undefined if the key does not exist. */
function tagOf(modRevision: number): string | undefined {
  return modRevision === 0 ? undefined : `"${modRevision}"`
}

/** Returns the value of a key, from a view that is at `point`. */
function valueAnswer(
  request: PlainRequestTo<'GET /kv/{key}'>,
  point: ReadPoint,
): PlainAnswer<Uint8Array> {
  const key = request.params['*']
  const held = request.operations.catalog.kv.peek(key)
  if (!held) throw keyNotFound(key)
  const { value, modRevision, createRevision, lease, session } = held
  const headers: Record<string, string | number> = { etag: `"${modRevision}"` }
  headers[HEADERS.revision] = point.revision
  headers[HEADERS.createRevision] = createRevision
  if (point.staleMs !== undefined) headers[HEADERS.stale] = Math.round(point.staleMs)
  if (lease > 0) headers[HEADERS.lease] = lease
  // A restored backup may contain any text as a session id, even text that is invalid in a header.
  if (session !== undefined && VISIBLE.test(session)) headers[HEADERS.session] = session
  const seen = request.headers['if-none-match']
  if (seen !== undefined && isSeen(seen, String(modRevision))) return { status: 304, headers }
  headers['content-type'] = 'application/octet-stream'
  return { status: 200, headers, body: bufferOf(value) }
}

interface Watched extends Pick<KvPoll, 'prefix' | 'key'> {
  readonly request: Pick<RequestTo<'GET /kv/{key}'>, 'operations' | 'query' | 'headers'>
  readonly reply: FastifyReply
}

function isPoll({ after, wait }: QueryOf<'GET /kv/{key}'>): boolean {
  return after !== undefined || wait !== undefined
}

/** Waits for a change if requested. A synchronous read right after the call sees the state at `point`. */
async function changed(
  { waits, limits }: FrontOptions,
  { request, reply, prefix, key }: Watched,
): Promise<{ readonly isNew: boolean; readonly point: ReadPoint }> {
  const first = await readable(request, reply)
  if (!isPoll(request.query)) return { isNew: true, point: first }
  waitOnPurpose(reply.raw)
  const { after, wait } = request.query
  const waitMs = parseWait(wait, limits.waitMaxMs)
  const watched = key === undefined ? { prefixes: [prefix] } : { keys: [key] }
  using noted = lookUpsOf(request, 'native').watch(watched)
  const isNew = await pollKeys(waits, reply, { prefix, key, after, waitMs })
  const point = await request.operations.catalog.readable({})
  noted.answered()
  tellRead(reply, point)
  return { isNew, point }
}
