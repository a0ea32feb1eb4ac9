/**
 * The resources and the metrics of an application, which nodes read from its machines.
 *
 * @module
 */

import {
  limitExceeded,
  Name,
  Problem,
  SentinelMetrics,
  SentinelResources,
} from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import { Type, type Static } from 'typebox'

const closed = { additionalProperties: false } as const
/** A client of Sentinel tracks up to 6,000 resources. */
const RESOURCES = { what: 'resources of Sentinel in an answer', usual: 1_000, max: 10_000 }
const CHARTS = { what: 'resources with metrics in an answer', usual: 20, max: 200 }

const Params = Type.Object({ app: Name })
const search = Type.Optional(
  Type.String({
    maxLength: 1_024,
    description: 'Words, in any letter case. Each must be a part of the name of the resource.',
  }),
)
const resource = Type.Optional(
  Type.String({ minLength: 1, maxLength: 1_024, description: 'Only the resource of this name.' }),
)
const limit = Type.Optional(Type.Integer({ minimum: 1 }))
const ResourcesQuery = Type.Object({ search, limit }, closed)
const MetricsQuery = Type.Object({ search, resource, limit }, closed)

const SCHEMAS = {
  resources: {
    operationId: 'listSentinelResources',
    summary: 'The resources that the machines of an application know, by name',
    tags: ['sentinel'],
    params: Params,
    querystring: ResourcesQuery,
    response: { 200: SentinelResources, '4xx': Problem },
  },
  metrics: {
    operationId: 'getSentinelMetrics',
    summary: 'The calls of the last five minutes, summed over the machines of an application',
    tags: ['sentinel'],
    params: Params,
    querystring: MetricsQuery,
    response: { 200: SentinelMetrics, '4xx': Problem },
  },
}

export const trafficRoutes: FastifyPluginAsync = async (app) => {
  app.get<{ Params: Static<typeof Params>; Querystring: Static<typeof ResourcesQuery> }>(
    '/sentinel/apps/:app/resources',
    { schema: SCHEMAS.resources },
    ({ operations, params, query }) =>
      operations.sentinelTraffic.resources(params.app, withLimit(query, RESOURCES)),
  )

  app.get<{ Params: Static<typeof Params>; Querystring: Static<typeof MetricsQuery> }>(
    '/sentinel/apps/:app/metrics',
    { schema: SCHEMAS.metrics },
    ({ operations, params, query }) =>
      operations.sentinelTraffic.metrics(params.app, withLimit(query, CHARTS)),
  )
}

function withLimit<Query extends { readonly limit?: number }>(
  query: Query,
  { what, usual, max }: typeof RESOURCES,
): Query & { readonly limit: number } {
  const { limit: wanted = usual } = query
  if (wanted > max) throw limitExceeded(what, max, wanted)
  return { ...query, limit: wanted }
}
