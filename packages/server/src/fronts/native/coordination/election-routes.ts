/**
 * Elections: campaign, proclaim, resign, and reads that can wait for another leader.
 *
 * @module
 */

import type { FastifyReply } from 'fastify'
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
import type { FrontOptions, Routes } from '../../shared/front.ts'
import { mustShareCatalog } from '../../shared/separate-catalogs.ts'
import { commit, readable, readRoute, tellRead } from '../catalog-reads.ts'
import { presentElection, presentLeader, presentSummary, streamLeaders } from './leader-streams.ts'
import { pollLeader, parseWait } from '../long-polls.ts'
import { enterAndWait, queuePageOf } from './queue-calls.ts'

const EVENTS = 'text/event-stream'
const ANSWERS = ['application/json', EVENTS]

export const electionRoutes: Routes = async (app, options) => {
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

  route(app, 'POST /elections/{name}/proclaim', async ({ operations, params, body }, reply) => {
    const { leaders } = operations.catalog
    const { valueBase64, ...place } = { ...params, ...body }
    const value = decodeValue(valueBase64)
    const { revision } = await commit(reply, (how) => leaders.proclaim({ ...place, value, ...how }))
    return { token: place.token, modRevision: revision }
  })

  route(app, 'POST /elections/{name}/resign', async ({ operations, params, body }, reply) => {
    await commit(reply, (how) => operations.catalog.leaders.leave({ ...params, ...body, ...how }))
    return NO_CONTENT
  })

  route(app, 'GET /elections/{name}', {
    config: { answers: ANSWERS },
    handle: (request, reply) => readElection(options, request, reply),
  })

  readRoute(app, 'GET /elections', ({ operations: { catalog }, query }) => {
    const { queues, next } = queuePageOf(catalog.leaders, query, options.limits.pageMax)
    return { elections: queues.map(presentSummary), next }
  })
}

async function readElection(
  options: FrontOptions,
  request: RequestTo<'GET /elections/{name}'>,
  reply: FastifyReply,
): Promise<ResultOf<'GET /elections/{name}'>> {
  const { catalog } = request.operations
  const { name } = request.params
  const { after, wait } = request.query
  await readable(request, reply)
  if (request.method === 'GET' && request.accepts().type([...ANSWERS]) === EVENTS) {
    // Check the right before the stream opens, while the request can still be refused.
    request.operations.demand('catalog.leaders.subscribe', [
      { area: 'coordination', may: 'read', name },
    ])
    // The client may have disconnected while we awaited; `whenGone` would not fire for it.
    if (request.raw.socket.destroyed) reply.hijack()
    else streamLeaders(options, reply, name)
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
