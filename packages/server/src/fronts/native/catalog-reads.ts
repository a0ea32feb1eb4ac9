/**
 * The parameters and headers that control how fresh a read of the catalog is.
 *
 * @module
 */

import { HEADERS, invalidArgument } from '@rollcall/protocol'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { Type, type Static } from 'typebox'
import type { ReadPoint, Written } from '../../operations/index.ts'

const CONSISTENCIES = ['view', 'linearizable'] as const

/** Query parameters that all reads of the catalog share. */
export const FRESHNESS = {
  consistency: Type.Optional(
    Type.Enum([...CONSISTENCIES], {
      description:
        'linearizable: includes every write that any node has answered before. Default view: the state that this node has received.',
    }),
  ),
}

const FreshnessQuery = Type.Object(FRESHNESS)

export type ReadRequest = Pick<
  FastifyRequest<{ Querystring: Static<typeof FreshnessQuery> }>,
  'operations' | 'query' | 'headers'
>

/**
 * Waits until the view is as fresh as the request requires, and sets the headers that describe the
 * state. Throws `unavailable` on timeout. A synchronous read right after the call sees that state.
 */
export async function readable(
  { operations, query, headers }: ReadRequest,
  reply: FastifyReply,
): Promise<ReadPoint> {
  const minRevision = minRevisionOf(headers[HEADERS.minRevision])
  const point = await operations.catalog.readable({ consistency: query.consistency, minRevision })
  tellRead(reply, point)
  return point
}

/** Sets the headers with the revision of the answer and how long the view may have been stale. */
export function tellRead(reply: FastifyReply, { revision, staleMs }: ReadPoint): void {
  void reply.header(HEADERS.revision, revision)
  if (staleMs === undefined) void reply.removeHeader(HEADERS.stale)
  else void reply.header(HEADERS.stale, Math.round(staleMs))
}

/** Sets the headers with the revision of a write and whether the view of this node contains it yet. */
export function tellWritten(reply: FastifyReply, { revision, isBehind }: Written): void {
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
