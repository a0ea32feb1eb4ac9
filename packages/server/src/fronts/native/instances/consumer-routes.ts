/**
 * Who uses a service or watches a key, and what a service uses.
 *
 * @module
 */

import type { FastifyPluginAsync } from 'fastify'
import { route } from '../../shared/declared-routes.ts'

export const consumerRoutes: FastifyPluginAsync = async (app) => {
  route(app, 'GET /services/{service}/consumers', ({ operations, params, query }) => {
    const { env = operations.instances.place.env, limit } = query
    return operations.consumers.of({ env, service: params.service }, { limit })
  })

  route(app, 'GET /services/{service}/dependencies', ({ operations, params, query }) => {
    const { env = operations.instances.place.env } = query
    return operations.consumers.dependenciesOf({ env, service: params.service })
  })

  route(app, 'GET /kv-watchers/{key}', ({ operations, params, query }) =>
    operations.consumers.watchersOf(params['*'], { limit: query.limit }),
  )
}
