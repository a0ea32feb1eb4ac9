/**
 * Resource types: the primary key and the schema of each.
 *
 * @module
 */

import { API_BASE, RegistryError } from '@rollcall/protocol'
import { NO_CONTENT, route, WithStatus } from '../../shared/declared-routes.ts'
import type { Routes } from '../../shared/front.ts'
import { presentType } from './present-resources.ts'
import { commit, readRoute } from '../catalog-reads.ts'
import { nextOf, pageOf } from '../cursors.ts'

export const typeRoutes: Routes = async (app, options) => {
  const { limits } = options

  readRoute(app, 'GET /types', ({ operations, query }) => {
    const { types } = operations.catalog
    const { limit, after } = pageOf(query, ['types'], limits.pageMax)
    const all = types
      .list()
      .filter(({ type }) => after === undefined || type > after)
      .sort((one, other) => (one.type < other.type ? -1 : 1))
    const page = all.slice(0, limit)
    const next = page.length < all.length ? page.at(-1)?.type : undefined
    return { types: page.map(presentType), next: nextOf(next, ['types']) }
  })

  readRoute(app, 'GET /types/{type}', ({ operations, params: { type } }) => {
    const described = operations.catalog.types.get(type)
    if (!described) throw typeNotFound(type)
    return presentType(described)
  })

  route(app, 'PUT /types/{type}', async ({ operations, params: { type }, body }, reply) => {
    const written = await commit(reply, (how) => operations.catalog.types.put(type, body, how))
    const described = presentType(written.described)
    if (!written.created) return described
    void reply.header('location', `${API_BASE}/types/${encodeURIComponent(type)}`)
    return new WithStatus(201, described)
  })

  route(app, 'DELETE /types/{type}', async ({ operations, params }, reply) => {
    await commit(reply, (how) => operations.catalog.types.delete(params.type, how))
    return NO_CONTENT
  })
}

function typeNotFound(type: string): RegistryError {
  const message = `The type "${type}" has no description; its resources may have any properties.`
  return new RegistryError('resource_not_found', message, { details: { type } })
}
