/**
 * Routes at the root: liveness, readiness and metrics.
 *
 * @module
 */

import { Health, NotReady, Problem } from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import { Type, type Static } from 'typebox'
import type { NodeMetrics } from '../../telemetry/index.ts'
import type { Readiness } from '../../http/readiness.ts'

const SWITCH = ['1', 'true', '0', 'false']

/** Other parameters are ignored, since some load balancers add their own. */
const ReadyQuery = Type.Object({
  catalog: Type.Optional(
    Type.Enum(SWITCH, {
      description:
        'With `1`, the node is only ready while its catalog accepts writes, and its own member takes part in it.',
    }),
  ),
  rollout: Type.Optional(
    Type.Enum(SWITCH, {
      description:
        'With `1`, the node is only ready while its own member takes part in the catalog, or the catalog has no majority.',
    }),
  ),
})

export interface RootRoutesOptions {
  readonly readiness: Readiness
  readonly metrics: Pick<NodeMetrics, 'contentType'>
}

export const rootRoutes: FastifyPluginAsync<RootRoutesOptions> = async (app, options) => {
  const { readiness, metrics } = options

  app.get(
    '/healthz',
    {
      schema: {
        operationId: 'getHealth',
        summary: 'Whether the process is running',
        tags: ['node'],
        response: { 200: Health },
      },
    },
    () => ({ status: 'ok' }),
  )

  app.get<{ Querystring: Static<typeof ReadyQuery> }>(
    '/readyz',
    {
      schema: {
        operationId: 'getReadiness',
        summary: 'Whether the node is ready, with the reasons if not',
        tags: ['node'],
        querystring: ReadyQuery,
        response: { 200: Health, '4xx': Problem, 503: NotReady },
      },
    },
    ({ operations, query }, reply) => {
      const reasons = readiness.probeReasons()
      if (isOn(query.catalog) && !reasons.some(({ part }) => part === 'catalog')) {
        const { state, reason = 'loading the catalog' } = operations.catalog.status()
        if (state !== 'ok') reasons.push({ part: 'catalog', reason })
      }
      const absence = operations.catalogMembers?.absence
      if (absence && (isOn(query.catalog) || (isOn(query.rollout) && !absence.isMajorityLost))) {
        reasons.push({ part: 'member', reason: absence.reason })
      }
      if (reasons.length === 0) return { status: 'ok' }
      void reply.code(503).header('retry-after', 1)
      return { status: 'not_ready', reasons }
    },
  )

  // The default check of HAProxy and of other load balancers.
  app.options('/', { schema: { hide: true } }, (_request, reply) => {
    readiness.checkProbe()
    return reply.header('allow', 'GET, HEAD, OPTIONS').send()
  })

  app.get(
    '/metrics',
    {
      schema: {
        operationId: 'getMetrics',
        summary: 'Metrics in the text format of Prometheus',
        tags: ['node'],
        response: { 200: { content: { 'text/plain': { schema: Type.String() } } } },
      },
    },
    async ({ operations }, reply) => {
      void reply.type(metrics.contentType)
      return operations.metrics.text()
    },
  )
}

function isOn(value: string | undefined): boolean {
  return value === '1' || value === 'true'
}
