/**
 * The history of resources.
 *
 * @module
 */

import { HEADERS } from '@rollcall/protocol'
import type { FastifyReply } from 'fastify'
import type { Idempotency, WriteOutcome } from '../../../operations/index.ts'
import { NO_CONTENT, route } from '../../shared/declared-routes.ts'
import type { Routes } from '../../shared/front.ts'
import { commit, readRoute, tellWritten } from '../catalog-reads.ts'
import { nextOf, pageOf } from '../cursors.ts'

export const historyRoutes: Routes = async (app, { limits }) => {
  readRoute(app, 'GET /resource-changes', async ({ operations, query }) => {
    const { type, name, ns } = query
    const list = ['resource-changes', type, name, ns]
    const page = pageOf(query, list, limits.pageMax)
    const found = await operations.catalog.resourceHistory.list({ type, name, ns, ...page })
    return { ...found, changes: [...found.changes], next: nextOf(found.next, list) }
  })

  readRoute(app, 'GET /resource-changes/{id}', async ({ operations, params: { id }, query }) => {
    const list = ['resource-change', id]
    const page = pageOf(query, list, limits.pageMax)
    const { change, next } = await operations.catalog.resourceHistory.get(id, page)
    return { change, next: nextOf(next, list) }
  })

  route(app, 'DELETE /resource-changes/{id}', async ({ operations, params }, reply) => {
    tellWritten(reply, await operations.catalog.resourceHistory.purge(params.id))
    return NO_CONTENT
  })
}

interface ChangeOptions {
  readonly idempotency: Idempotency | undefined
  readonly change: string | undefined
  readonly undoes: string | undefined
}

/**
 * Like `commit`, but also passes on the change ids in the request's headers. The route's schema
 * must have validated those headers.
 */
export function commitChange<Result extends WriteOutcome>(
  reply: FastifyReply,
  write: (how: ChangeOptions) => Promise<Result>,
): Promise<Result> {
  const change = reply.request.headers[HEADERS.change]?.toString()
  const undoes = reply.request.headers[HEADERS.undoes]?.toString()
  return commit(reply, ({ idempotency }) => write({ idempotency, change, undoes }))
}
