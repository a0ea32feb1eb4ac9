/**
 * Explains why clients can or cannot see an instance, now and earlier.
 *
 * @module
 */

import type { FastifyPluginAsync } from 'fastify'
import { route } from '../shared/declared-routes.ts'
import { presentInDetail } from '../shared/present-instance.ts'

export interface ExplainRoutesOptions {
  readonly node: string
}

export const explainRoutes: FastifyPluginAsync<ExplainRoutesOptions> = async (app, options) => {
  const { node } = options

  route(app, 'GET /explain', ({ operations: { instances }, query }) => {
    const explained = instances.explain({ ...query, env: query.env ?? instances.place.env })
    const { verdict, sentence, instance, elsewhere, similar, history } = explained
    return {
      verdict,
      sentence,
      ...(instance && { instance: presentInDetail(instance) }),
      elsewhere: [...elsewhere],
      ...(similar.length > 0 && { similar: [...similar] }),
      history: history.map(({ atMs, event, detail }) => ({
        at: atMs,
        event,
        node,
        ...(detail !== undefined && { detail }),
      })),
      node,
    }
  })

  route(app, 'GET /services/{service}/timeline', async ({ operations, params, query }) => {
    const { instances } = operations
    const { env = instances.place.env, at, since } = query
    return { ...(await instances.lookBack({ ...params, env, at, since })), node }
  })
}
