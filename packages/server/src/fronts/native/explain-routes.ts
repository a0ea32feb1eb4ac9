/**
 * Explains why clients can or cannot see an instance, now and earlier.
 *
 * @module
 */

import { Explanation, Name, Problem, ServiceTimeline } from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import { Type, type Static } from 'typebox'
import { presentInDetail } from '../shared/present-instance.ts'
import { ENV, ServiceParams } from './places.ts'

const ExplainQuery = Type.Object(
  {
    service: Name,
    env: Type.Optional(Name),
    zone: Type.Optional(Name),
    id: Type.Optional(Name),
  },
  { additionalProperties: false },
)

const time = (description: string) => Type.Optional(Type.Integer({ minimum: 0, description }))

const TimelineQuery = Type.Object(
  {
    env: ENV,
    at: time('Judges the minute from this time. Epoch milliseconds.'),
    since: time('Judges the greatest loss since this time. Epoch milliseconds.'),
  },
  { additionalProperties: false },
)

export interface ExplainRoutesOptions {
  readonly node: string
}

export const explainRoutes: FastifyPluginAsync<ExplainRoutesOptions> = async (app, options) => {
  const { node } = options

  app.get<{ Querystring: Static<typeof ExplainQuery> }>(
    '/explain',
    {
      schema: {
        operationId: 'explainInstance',
        summary: 'Explain why clients can or cannot see an instance',
        tags: ['services'],
        querystring: ExplainQuery,
        response: { 200: Explanation, '4xx': Problem },
      },
    },
    (request): Explanation => {
      const { instances } = request.operations
      const { query } = request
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
    },
  )

  app.get<{ Params: ServiceParams; Querystring: Static<typeof TimelineQuery> }>(
    '/services/:service/timeline',
    {
      schema: {
        operationId: 'getServiceTimeline',
        summary: 'Explain why a service was short of instances',
        tags: ['services'],
        params: ServiceParams,
        querystring: TimelineQuery,
        response: { 200: ServiceTimeline, '4xx': Problem },
      },
    },
    async ({ operations, params, query }): Promise<ServiceTimeline> => {
      const { instances } = operations
      const { env = instances.place.env, at, since } = query
      return { ...(await instances.lookBack({ ...params, env, at, since })), node }
    },
  )
}
