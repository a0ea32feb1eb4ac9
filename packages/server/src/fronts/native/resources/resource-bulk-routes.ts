/**
 * Routes that write many resources in one transaction: replace, batch, move and copy. Also two
 * reads that help to prepare a batch: checking it, and finding where machines would be placed.
 *
 * @module
 */

import type { FastifyPluginAsync } from 'fastify'
import { route } from '../../shared/declared-routes.ts'
import { presentResource } from './present-resources.ts'
import { commitChange } from './history-routes.ts'
import { isTemplate } from './resource-routes.ts'

/** Resources whose id is `batch`, `check`, `move` or `copy` stay reachable. */
const config = { sharesPathWith: '/resources/:type/:id' }

export const resourceBulkRoutes: FastifyPluginAsync = async (app) => {
  route(app, 'PUT /resources/{type}', async ({ operations, params, query, body }, reply) => {
    const { resources, ifRevision } = body
    const place = { type: params.type, ns: query.ns, template: isTemplate(query.template) }
    const written = await commitChange(reply, (how) =>
      operations.catalog.resources.replace(place, resources, { ifRevision, ...how }),
    )
    return { revision: written.revision, ids: written.resources.map(({ id }) => id) }
  })

  route(app, 'POST /resources/{type}/batch', {
    config,
    handle: async ({ operations, params, query, body }, reply) => {
      const template = isTemplate(query.template)
      const written = await commitChange(reply, (how) =>
        operations.catalog.resources.batch(params.type, body.ops, { template, ...how }),
      )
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
        const written = await commitChange(reply, (how) => resources[kind](transfer, how))
        return { revision: written.revision, resources: written.resources.map(presentResource) }
      },
    })
  }
}
