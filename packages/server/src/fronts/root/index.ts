/**
 * Routes at the root: liveness, readiness and metrics.
 *
 * @module
 */

import type { FastifyPluginAsync } from 'fastify'
import { URGENT } from '../../http/order/urgent-routes.ts'
import type { NodeMetrics } from '../../telemetry/index.ts'
import type { Readiness } from '../../http/readiness.ts'
import { route, WithStatus } from '../shared/declared-routes.ts'

export interface RootRoutesOptions {
  readonly readiness: Readiness
  readonly metrics: Pick<NodeMetrics, 'contentType'>
}

export const rootRoutes: FastifyPluginAsync<RootRoutesOptions> = async (app, options) => {
  const { readiness, metrics } = options

  route(app, 'GET /healthz', { config: URGENT, handle: () => ({ status: 'ok' as const }) })

  route(app, 'GET /readyz', {
    config: URGENT,
    handle: ({ operations, query }, reply) => {
      const reasons = readiness.probeReasons()
      if (isOn(query.catalog) && !reasons.some(({ part }) => part === 'catalog')) {
        const { state, reason = 'loading the catalog' } = operations.catalog.status()
        if (state !== 'ok') reasons.push({ part: 'catalog', reason })
      }
      const absence = operations.catalogMembers?.absence
      if (absence && (isOn(query.catalog) || (isOn(query.rollout) && !absence.isMajorityLost))) {
        reasons.push({ part: 'member', reason: absence.reason })
      }
      if (reasons.length === 0) return { status: 'ok' as const }
      void reply.header('retry-after', 1)
      return new WithStatus(503, { status: 'not_ready' as const, reasons })
    },
  })

  // The default check of HAProxy and of other load balancers.
  app.options('/', { config: URGENT }, (_request, reply) => {
    readiness.checkProbe()
    return reply.header('allow', 'GET, HEAD, OPTIONS').send()
  })

  route(app, 'GET /metrics', ({ operations }, reply) => {
    void reply.type(metrics.contentType)
    return operations.metrics.text()
  })
}

function isOn(value: string | undefined): boolean {
  return value === '1' || value === 'true'
}
