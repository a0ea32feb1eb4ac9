/**
 * Routes at the root: liveness, readiness and metrics.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import type { FastifyPluginAsync } from 'fastify'
import { sendPlain } from '../../http/frequent-calls.ts'
import { URGENT } from '../../http/order/urgent-routes.ts'
import type { NodeMetrics } from '../../telemetry/index.ts'
import type { Readiness } from '../../http/readiness.ts'
import { checkComplete } from '../../operations/index.ts'
import type { AnswerCache, CacheRecipe } from '../shared/answers/answer-cache.ts'
import { SharedBody } from '../shared/answers/shared-body.ts'
import { route, SENT, WithStatus } from '../shared/declared-routes.ts'
import { serviceMetricsOf } from './service-metrics.ts'

export interface RootRoutesOptions {
  readonly readiness: Readiness
  readonly metrics: Pick<NodeMetrics, 'contentType'>
  readonly answers: AnswerCache
  readonly clock: Clock
}

export const rootRoutes: FastifyPluginAsync<RootRoutesOptions> = async (app, options) => {
  const { readiness, metrics, answers, clock } = options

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

  route(app, 'GET /metrics/services', async (request, reply): Promise<typeof SENT> => {
    const { operations } = request
    readiness.check()
    checkComplete(operations.instances)
    const head = { status: 200, headers: { 'content-type': metrics.contentType } }
    const page: CacheRecipe<SharedBody> = {
      id: `metrics ${operations.caller.rights.digest}`,
      // The idle times change each second.
      version: () => `${operations.instances.revision} ${Math.floor(clock.monotonicMs() / 1_000)}`,
      *make(slot) {
        return new SharedBody(slot, head, (yield* serviceMetricsOf(operations)).pieces())
      },
    }
    void sendPlain(reply, await answers.answer(page, request))
    return SENT
  })
}

function isOn(value: string | undefined): boolean {
  return value === '1' || value === 'true'
}
