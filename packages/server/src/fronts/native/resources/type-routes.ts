/**
 * Resource types: the primary key and the schema of each.
 *
 * @module
 */

import { API_BASE, RegistryError } from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import { NO_CONTENT, route, WithStatus } from '../../shared/declared-routes.ts'
import { idempotencyOf } from '../idempotency-key.ts'
import type { NativeOptions } from '../options.ts'
import { presentType } from './present-resources.ts'
import { readable, tellWritten } from '../catalog-reads.ts'
import { nextOf, pageOf } from '../cursors.ts'

export const typeRoutes: FastifyPluginAsync<NativeOptions> = async (app, options) => {
  const { limits } = options

  route(app, 'GET /types', async (request, reply) => {
    const { types } = request.operations.catalog
    await readable(request, reply)
    const { limit, after } = pageOf(request.query, ['types'], limits.pageMax)
    const all = types
      .list()
      .filter(({ type }) => after === undefined || type > after)
      .sort((one, other) => (one.type < other.type ? -1 : 1))
    const page = all.slice(0, limit)
    const next = page.length < all.length ? page.at(-1)?.type : undefined
    return { types: page.map(presentType), next: nextOf(next, ['types']) }
  })

  route(app, 'GET /types/{type}', async (request, reply) => {
    const { types } = request.operations.catalog
    await readable(request, reply)
    const { type } = request.params
    const described = types.get(type)
    if (!described) throw typeNotFound(type)
    return presentType(described)
  })

  route(app, 'PUT /types/{type}', async (request, reply) => {
    const { types } = request.operations.catalog
    const { type } = request.params
    const idempotency = idempotencyOf(request)
    const written = await types.put(type, request.body, { idempotency })
    tellWritten(reply, written)
    const described = presentType(written.described)
    if (!written.created) return described
    void reply.header('location', `${API_BASE}/types/${encodeURIComponent(type)}`)
    return new WithStatus(201, described)
  })

  route(app, 'DELETE /types/{type}', async (request, reply) => {
    const { types } = request.operations.catalog
    const idempotency = idempotencyOf(request)
    tellWritten(reply, await types.delete(request.params.type, { idempotency }))
    return NO_CONTENT
  })
}

function typeNotFound(type: string): RegistryError {
  const message = `The type "${type}" has no description; its resources may have any properties.`
  return new RegistryError('resource_not_found', message, { details: { type } })
}
