/**
 * Worker groups, their shards, and the checkpoints of those.
 *
 * @module
 */

import { GROUP_DEFAULTS, HEADERS, invalidArgument, type GroupSettings } from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import type { GroupSpec } from '../../../operations/index.ts'
import { decodeBase64 } from '../../shared/base64.ts'
import { NO_CONTENT, route, WithStatus } from '../../shared/declared-routes.ts'
import { idempotencyOf } from '../idempotency-key.ts'
import { mustShareCatalog } from '../../shared/separate-catalogs.ts'
import { readable, tellWritten } from '../catalog-reads.ts'
import type { NativeOptions } from '../options.ts'
import { groupPageOf, groupView, shardPageOf } from './group-answers.ts'
import { groupMemberRoutes } from './group-member-routes.ts'

export const groupRoutes: FastifyPluginAsync<NativeOptions> = async (app, options) => {
  const { pageMax } = options.limits

  app.addHook('preHandler', mustShareCatalog)
  await app.register(groupMemberRoutes, options)

  route(app, 'GET /groups/{name}/shards', async (request, reply) => {
    const { catalog, coordinator } = request.operations
    await readable(request, reply)
    const { name } = request.params
    const group = catalog.groups.get(name)
    return shardPageOf({ name, group, plan: coordinator.planOf(group) }, request.query, pageMax)
  })

  route(app, 'PUT /groups/{name}/shards/{shard}/checkpoint', async (request, reply) => {
    const { groups } = request.operations.catalog
    const { name: group, shard } = request.params
    const { dataBase64, ...owner } = request.body
    const data = decodeBase64(dataBase64, 'body.dataBase64')
    const sequence = sequenceOf(request.headers[HEADERS.sequence])
    tellWritten(reply, await groups.saveCheckpoint({ ...owner, group, shard, data, sequence }))
    return NO_CONTENT
  })

  route(app, 'GET /groups/{name}/shards/{shard}/checkpoint', async (request, reply) => {
    await readable(request, reply)
    const { name, shard } = request.params
    const checkpoint = request.operations.catalog.groups.get(name).checkpoints.get(shard)
    return checkpoint ? { token: checkpoint.token, dataBase64: checkpoint.dataBase64 } : NO_CONTENT
  })

  route(app, 'PUT /groups/{name}', async (request, reply) => {
    const { catalog, coordinator } = request.operations
    const { name } = request.params
    const how = { ifRevision: request.query.ifRevision, idempotency: idempotencyOf(request) }
    const written = await catalog.groups.put(name, specOf(request.body), how)
    tellWritten(reply, written)
    const view = groupView({ groups: catalog.groups, coordinator }, name)
    return written.created ? new WithStatus(201, view) : view
  })

  route(app, 'GET /groups/{name}', async (request, reply) => {
    const { catalog, coordinator } = request.operations
    await readable(request, reply)
    return groupView({ groups: catalog.groups, coordinator }, request.params.name)
  })

  route(app, 'GET /groups', async (request, reply) => {
    const { catalog, coordinator } = request.operations
    await readable(request, reply)
    return groupPageOf({ groups: catalog.groups, coordinator }, request.query, pageMax)
  })

  route(app, 'DELETE /groups/{name}', async (request, reply) => {
    const how = { force: request.query.force !== undefined, idempotency: idempotencyOf(request) }
    tellWritten(reply, await request.operations.catalog.groups.delete(request.params.name, how))
    return NO_CONTENT
  })
}

function specOf({ elastic, ...settings }: GroupSettings): GroupSpec {
  const { cooldownMs, ...defaults } = GROUP_DEFAULTS
  const spec = { ...defaults, ...settings }
  return elastic ? { ...spec, elastic: { cooldownMs, ...elastic } } : spec
}

/** It is a header, because nodes of 0.2.0 refuse a body with another field. */
function sequenceOf(header: string | string[] | undefined): number | undefined {
  if (header === undefined) return undefined
  if (typeof header === 'string' && /^\d{1,15}$/.test(header)) return Number(header)
  const message = 'X-Rollcall-Sequence must be a whole number, such as 7.'
  throw invalidArgument(message, { field: `headers.${HEADERS.sequence}` })
}
