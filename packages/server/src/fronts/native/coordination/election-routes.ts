/**
 * Elections: campaign, proclaim, resign, and reads that can wait for another leader.
 *
 * @module
 */

import type { FastifyPluginAsync, FastifyReply } from 'fastify'
import { waitOnPurpose } from '../../../http/order/request-order.ts'
import { decodeBase64 } from '../../shared/base64.ts'
import {
  NO_CONTENT,
  NOT_MODIFIED,
  route,
  SENT,
  type RequestTo,
  type ResultOf,
} from '../../shared/declared-routes.ts'
import { idempotencyOf } from '../idempotency-key.ts'
import { mustShareCatalog } from '../../shared/separate-catalogs.ts'
import { readable, tellRead, tellWritten } from '../catalog-reads.ts'
import type { NativeOptions } from '../options.ts'
import { LeaderStreams, presentElection, presentLeader, presentSummary } from './leader-streams.ts'
import { pollLeader, parseWait } from '../long-polls.ts'
import { enterAndWait, queuePageOf } from './queue-calls.ts'

const EVENTS = 'text/event-stream'
const ANSWERS = ['application/json', EVENTS]

export const electionRoutes: FastifyPluginAsync<NativeOptions> = async (app, options) => {
  app.addHook('preHandler', mustShareCatalog)

  route(app, 'POST /elections/{name}/campaign', async ({ operations, params, body }, reply) => {
    const { leaders } = operations.catalog
    const { name } = params
    const { candidate, lease, valueBase64 } = body
    const value = valueBase64 === undefined ? undefined : decodeValue(valueBase64)
    const entering = { queues: leaders, name, candidate, lease, value, keepsPlace: true }
    const { token, position } = await enterAndWait(options, reply, entering)
    const leader = presentLeader(leaders.first(name))
    return { name, candidate, leading: position === 0, token, position, leader }
  })

  route(app, 'POST /elections/{name}/proclaim', async (request, reply) => {
    const { leaders } = request.operations.catalog
    const { valueBase64, ...place } = { ...request.params, ...request.body }
    const value = decodeValue(valueBase64)
    const written = await leaders.proclaim({ ...place, value, idempotency: idempotencyOf(request) })
    tellWritten(reply, written)
    return { token: place.token, modRevision: written.revision }
  })

  route(app, 'POST /elections/{name}/resign', async (request, reply) => {
    const { leaders } = request.operations.catalog
    const place = { ...request.params, ...request.body }
    tellWritten(reply, await leaders.leave({ ...place, idempotency: idempotencyOf(request) }))
    return NO_CONTENT
  })

  route(app, 'GET /elections/{name}', {
    config: { answers: ANSWERS },
    handle: (request, reply) => readElection(options, request, reply),
  })

  route(app, 'GET /elections', async (request, reply) => {
    const { leaders } = request.operations.catalog
    await readable(request, reply)
    const { queues, next } = queuePageOf(leaders, request.query, options.limits.pageMax)
    return { elections: queues.map(presentSummary), next }
  })
}

async function readElection(
  options: NativeOptions,
  request: RequestTo<'GET /elections/{name}'>,
  reply: FastifyReply,
): Promise<ResultOf<'GET /elections/{name}'>> {
  const { catalog } = request.operations
  const { name } = request.params
  const { after, wait } = request.query
  await readable(request, reply)
  if (request.method === 'GET' && request.accepts().type([...ANSWERS]) === EVENTS) {
    // Before the stream opens, while the request can still be refused.
    request.operations.demand('catalog.leaders.subscribe', [
      { area: 'coordination', may: 'read', name },
    ])
    // The client may have disconnected while we awaited; `whenGone` would not fire for it.
    if (request.raw.socket.destroyed) reply.hijack()
    else new LeaderStreams(catalog.leaders, options).open(name, request, reply)
    return SENT
  }
  if (after !== undefined || wait !== undefined) {
    waitOnPurpose(reply.raw)
    const waitMs = parseWait(wait, options.limits.waitMaxMs)
    const isNew = await pollLeader(options.waits, reply, { name, after, waitMs })
    tellRead(reply, await catalog.readable({}))
    if (!isNew) return NOT_MODIFIED
  }
  return presentElection(name, catalog.leaders.queue(name))
}

function decodeValue(valueBase64: string): Uint8Array {
  return decodeBase64(valueBase64, 'body.valueBase64')
}
