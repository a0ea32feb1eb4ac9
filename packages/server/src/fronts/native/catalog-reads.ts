/**
 * Enforces how fresh a catalog read must be, and sets the headers that report the revision of a
 * read or a write.
 *
 * @module
 */

import { HEADERS, invalidArgument } from '@rollcall/protocol'
import type { Line } from '@rollcall/protocol/api'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import type { PlainAnswer } from '../../http/frequent-calls.ts'
import type { Idempotency, Operations, ReadPoint, WriteOutcome } from '../../operations/index.ts'
import { JSON_TYPE } from '../shared/json-type.ts'
import { areSeparate } from '../shared/separate-catalogs.ts'
import { route, type Handler } from '../shared/declared-routes.ts'
import { idempotencyOf } from './idempotency-key.ts'

export type ReadRequest = Pick<
  FastifyRequest<{ Querystring: { readonly consistency?: 'view' | 'linearizable' } }>,
  'operations' | 'query' | 'headers'
>

/**
 * Waits until the view is as fresh as the request requires, and sets the headers that describe the
 * state. Throws `unavailable` on timeout. A synchronous read right after the call sees that state.
 */
export async function readable(request: ReadRequest, reply: FastifyReply): Promise<ReadPoint> {
  const point = await readPointOf(request)
  tellRead(reply, point)
  return point
}

/** Adds a route whose handler runs as soon as the view is `readable`. */
export function readRoute<L extends Line>(
  app: FastifyInstance,
  line: L,
  read: NoInfer<Handler<L>>,
): void {
  route(app, line, async (request, reply) => {
    await readable(request as ReadRequest, reply)
    return read(request, reply)
  })
}

/** Performs a write with the request's idempotency key, and sets the revision headers. */
export async function commit<Result extends WriteOutcome>(
  reply: FastifyReply,
  write: (how: { readonly idempotency: Idempotency | undefined }) => Promise<Result>,
): Promise<Result> {
  const written = await write({ idempotency: idempotencyOf(reply.request) })
  tellWritten(reply, written)
  return written
}

/** Returns the state for a read, and waits only if the view is not as fresh as the request requires. */
export function readPointOf(request: ReadRequest): ReadPoint | Promise<ReadPoint> {
  const { catalog } = request.operations
  const { consistency } = request.query
  const minRevision = minRevisionOf(request.headers[HEADERS.minRevision])
  const now = consistency === 'linearizable' ? undefined : catalog.readNow()
  if (now && now.revision >= (minRevision ?? 0)) return now
  return catalog.readable({ consistency, minRevision })
}

/** Returns the JSON answer to a write, with the headers that `index.ts` adds for routes. */
export function catalogAnswer<Value>(
  operations: Operations,
  value: Value,
  written?: WriteOutcome,
): PlainAnswer<Value> {
  const { catalog } = operations
  const revision = (written ?? catalog.readNow())?.revision ?? catalog.status().viewRevision
  const headers: Record<string, string | number> = { 'content-type': JSON_TYPE }
  headers[HEADERS.revision] = revision
  if (written?.isBehind === true) headers[HEADERS.view] = 'behind'
  if (areSeparate(operations)) headers[HEADERS.catalog] = 'local'
  return { status: 200, headers, body: JSON.stringify(value) }
}

/** Sets the headers with the revision of the answer and how long the view may have been stale. */
export function tellRead(reply: FastifyReply, { revision, staleMs }: ReadPoint): void {
  void reply.header(HEADERS.revision, revision)
  if (staleMs === undefined) void reply.removeHeader(HEADERS.stale)
  else void reply.header(HEADERS.stale, Math.round(staleMs))
}

/** Sets the headers with the revision of a write and whether the view of this node contains it yet. */
export function tellWritten(reply: FastifyReply, { revision, isBehind }: WriteOutcome): void {
  void reply.header(HEADERS.revision, revision)
  if (isBehind) void reply.header(HEADERS.view, 'behind')
}

const REVISION = /^[0-9]{1,16}$/

function minRevisionOf(header: string | string[] | undefined): number | undefined {
  if (header === undefined) return undefined
  const revision = typeof header === 'string' && REVISION.test(header) ? Number(header) : Number.NaN
  if (Number.isSafeInteger(revision)) return revision
  throw invalidArgument('X-Rollcall-Min-Revision must be a revision, which is a whole number.', {
    field: `headers.${HEADERS.minRevision}`,
  })
}
