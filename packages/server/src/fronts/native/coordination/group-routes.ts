/**
 * Routes for worker groups, their shards, and the shards' checkpoints.
 *
 * @module
 */

import { GROUP_DEFAULTS, HEADERS, invalidArgument, type GroupSettings } from '@rollcall/protocol'
import type { GroupSpec } from '../../../operations/index.ts'
import { decodeBase64 } from '../../shared/base64.ts'
import { NO_CONTENT, route, WithStatus } from '../../shared/declared-routes.ts'
import type { Routes } from '../../shared/front.ts'
import { idempotencyOf } from '../idempotency-key.ts'
import { mustShareCatalog } from '../../shared/separate-catalogs.ts'
import { commit, readRoute, tellWritten } from '../catalog-reads.ts'
import { groupPageOf, groupView, shardPageOf } from './group-answers.ts'
import { groupMemberRoutes } from './group-member-routes.ts'

export const groupRoutes: Routes = async (app, options) => {
  const { pageMax } = options.limits

  app.addHook('preHandler', mustShareCatalog)
  await app.register(groupMemberRoutes, options)

  readRoute(app, 'GET /groups/{name}/shards', ({ operations, params, query }) =>
    shardPageOf(operations, { ...query, name: params.name }, pageMax),
  )

  route(app, 'PUT /groups/{name}/shards/{shard}/checkpoint', async (request, reply) => {
    const { groups } = request.operations.catalog
    const { name: group, shard } = request.params
    const { dataBase64, ...owner } = request.body
    const data = decodeBase64(dataBase64, 'body.dataBase64')
    const sequence = sequenceOf(request.headers[HEADERS.sequence])
    tellWritten(reply, await groups.saveCheckpoint({ ...owner, group, shard, data, sequence }))
    return NO_CONTENT
  })

  readRoute(app, 'GET /groups/{name}/shards/{shard}/checkpoint', ({ operations, params }) => {
    const checkpoint = operations.catalog.groups.get(params.name).checkpoints.get(params.shard)
    return checkpoint ? { token: checkpoint.token, dataBase64: checkpoint.dataBase64 } : NO_CONTENT
  })

  route(app, 'DELETE /groups/{name}/shards/{shard}/checkpoint', async (request, reply) => {
    const { name, shard } = request.params
    const how = { idempotency: idempotencyOf(request) }
    tellWritten(reply, await request.operations.catalog.groups.deleteCheckpoint(name, shard, how))
    return NO_CONTENT
  })

  route(app, 'PUT /groups/{name}', async ({ operations, params: { name }, query, body }, reply) => {
    const { created } = await commit(reply, (how) =>
      operations.catalog.groups.put(name, specOf(body), { ifRevision: query.ifRevision, ...how }),
    )
    const view = groupView(operations, name)
    return created ? new WithStatus(201, view) : view
  })

  readRoute(app, 'GET /groups/{name}', ({ operations, params }) =>
    groupView(operations, params.name),
  )

  readRoute(app, 'GET /groups', ({ operations, query }) => groupPageOf(operations, query, pageMax))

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

/**
 * Parses the sequence number of a checkpoint. It is sent as a header, because nodes of 0.2.0 reject
 * a body with an unknown field.
 */
function sequenceOf(header: string | string[] | undefined): number | undefined {
  if (header === undefined) return undefined
  if (typeof header === 'string' && /^\d{1,15}$/.test(header)) return Number(header)
  const message = 'X-Rollcall-Sequence must be a whole number, such as 7.'
  throw invalidArgument(message, { field: `headers.${HEADERS.sequence}` })
}
