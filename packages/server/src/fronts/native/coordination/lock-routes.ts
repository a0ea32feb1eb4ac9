/**
 * Locks: acquire, release, read, check.
 *
 * @module
 */

import type { LockSummary } from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import type { QueueSummary } from '../../../operations/index.ts'
import { NO_CONTENT, route, WithStatus } from '../../shared/declared-routes.ts'
import { idempotencyOf } from '../idempotency-key.ts'
import { mustShareCatalog } from '../../shared/separate-catalogs.ts'
import { readable, tellWritten } from '../catalog-reads.ts'
import type { NativeOptions } from '../options.ts'
import { enterAndWait, queuePageOf } from './queue-calls.ts'

export const lockRoutes: FastifyPluginAsync<NativeOptions> = async (app, options) => {
  app.addHook('preHandler', mustShareCatalog)

  route(app, 'POST /locks/{name}/acquire', async ({ operations, params, query, body }, reply) => {
    const { locks } = operations.catalog
    const { name } = params
    const { owner, lease } = body
    const keepsPlace = query.queue === 'keep'
    const entering = { queues: locks, name, candidate: owner, lease, keepsPlace }
    const { token, position } = await enterAndWait(options, reply, entering)
    if (position === 0) return { name, owner, held: true, token }
    if (!keepsPlace) throw locks.held(name)
    return new WithStatus(202, { held: false, token, position })
  })

  route(app, 'POST /locks/{name}/release', async (request, reply) => {
    const { locks } = request.operations.catalog
    const { owner: candidate, token } = request.body
    const [{ name }, idempotency] = [request.params, idempotencyOf(request)]
    tellWritten(reply, await locks.leave({ name, candidate, token, idempotency }))
    return NO_CONTENT
  })

  route(app, 'POST /locks/{name}/check', async ({ operations, params, body, headers }, reply) => {
    // An older view could confirm a token whose owner has lost the lock.
    await readable({ operations, query: { consistency: 'linearizable' }, headers }, reply)
    const holder = operations.catalog.locks.first(params.name)
    return { current: holder?.token === body.token, token: holder?.token ?? null }
  })

  route(app, 'GET /locks/{name}', async (request, reply) => {
    await readable(request, reply)
    const { name } = request.params
    const [holder, ...others] = request.operations.catalog.locks.queue(name)
    if (!holder) return { name, owner: null, waiting: 0 }
    return { name, owner: holder.candidate, token: holder.token, waiting: others.length }
  })

  route(app, 'GET /locks', async (request, reply) => {
    const { locks } = request.operations.catalog
    await readable(request, reply)
    const { queues, next } = queuePageOf(locks, request.query, options.limits.pageMax)
    return { locks: queues.map(presentLock), next }
  })
}

function presentLock({ name, first, waiting }: QueueSummary): LockSummary {
  const { candidate: owner, token, lease, sinceMs: since } = first
  return { name, owner, token, lease, since, waiting }
}
