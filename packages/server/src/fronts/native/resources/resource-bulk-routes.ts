/**
 * Writes of many resources in one transaction: replace, batch, move, copy. Also the two reads that
 * prepare a batch: its check, and the placement of machines.
 *
 * @module
 */

import type { FastifyPluginAsync } from 'fastify'
import { route } from '../../shared/declared-routes.ts'
import { idempotencyOf } from '../idempotency-key.ts'
import { presentResource } from './present-resources.ts'
import { commit, tellWritten } from '../catalog-reads.ts'
import { isTemplate } from './resource-routes.ts'

/** Resources whose id is `batch`, `check`, `move` or `copy` stay reachable. */
const config = { sharesPathWith: '/resources/:type/:id' }

export const resourceBulkRoutes: FastifyPluginAsync = async (app) => {
  route(app, 'PUT /resources/{type}', async (request, reply) => {
    const { resources } = request.operations.catalog
    const { ns, template } = request.query
    const { resources: given, ifRevision } = request.body
    const idempotency = idempotencyOf(request)
    const place = { type: request.params.type, ns, template: isTemplate(template) }
    const written = await resources.replace(place, given, { ifRevision, idempotency })
    tellWritten(reply, written)
    return { revision: written.revision, ids: written.resources.map(({ id }) => id) }
  })

  route(app, 'POST /resources/{type}/batch', {
    config,
    handle: async (request, reply) => {
      const { resources } = request.operations.catalog
      const { ops } = request.body
      const template = isTemplate(request.query.template)
      const idempotency = idempotencyOf(request)
      const written = await resources.batch(request.params.type, ops, { template, idempotency })
      tellWritten(reply, written)
      return { revision: written.revision, results: written.resources.map(presentResource) }
    },
  })

  route(app, 'POST /resources/{type}/check', {
    config,
    handle: async ({ operations, params: { type }, body }) => {
      const found = await operations.catalog.resources.check(type, body.ops)
      return {
        problems: found.map(({ index, error }) => ({
          index,
          code: error.code,
          detail: error.message,
        })),
      }
    },
  })

  route(app, 'POST /placements', async ({ operations, body }) => ({
    namespaces: await operations.catalog.machines.placements(body.hostnames),
  }))

  for (const kind of ['move', 'copy'] as const) {
    route(app, `POST /resources/{type}/${kind}`, {
      config,
      handle: async (request, reply) => {
        const { resources } = request.operations.catalog
        const transfer = { type: request.params.type, ...request.body }
        const written = await commit(reply, (how) => resources[kind](transfer, how))
        return { revision: written.revision, resources: written.resources.map(presentResource) }
      },
    })
  }
}
