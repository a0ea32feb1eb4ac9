/**
 * Locks: acquire, release, read, check.
 *
 * @module
 */

import type { LockSummary } from '@rollcall/protocol'
import type { QueueSummary } from '../../../operations/index.ts'
import { NO_CONTENT, route, WithStatus } from '../../shared/declared-routes.ts'
import type { Routes } from '../../shared/front.ts'
import { mustShareCatalog } from '../../shared/separate-catalogs.ts'
import { commit, readable, readRoute } from '../catalog-reads.ts'
import { enterAndWait, queuePageOf } from './queue-calls.ts'

export const lockRoutes: Routes = async (app, options) => {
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

  route(app, 'POST /locks/{name}/release', async ({ operations, params, body }, reply) => {
    const place = { name: params.name, candidate: body.owner, token: body.token }
    await commit(reply, (how) => operations.catalog.locks.leave({ ...place, ...how }))
    return NO_CONTENT
  })

  route(app, 'POST /locks/{name}/check', async ({ operations, params, body, headers }, reply) => {
    // An older view could confirm a token whose owner has lost the lock.
    await readable({ operations, query: { consistency: 'linearizable' }, headers }, reply)
    const holder = operations.catalog.locks.first(params.name)
    return { current: holder?.token === body.token, token: holder?.token ?? null }
  })

  readRoute(app, 'GET /locks/{name}', ({ operations, params: { name } }) => {
    const [holder, ...others] = operations.catalog.locks.queue(name)
    if (!holder) return { name, owner: null, waiting: 0 }
    return { name, owner: holder.candidate, token: holder.token, waiting: others.length }
  })

  readRoute(app, 'GET /locks', ({ operations: { catalog }, query }) => {
    const { queues, next } = queuePageOf(catalog.locks, query, options.limits.pageMax)
    return { locks: queues.map(presentLock), next }
  })
}

function presentLock({ name, first, waiting }: QueueSummary): LockSummary {
  const { candidate: owner, token, lease, sinceMs: since } = first
  return { name, owner, token, lease, since, waiting }
}
