/**
 * Routes at the root: liveness, readiness and metrics.
 *
 * @module
 */

import { shownName, TRAFFIC_STATES } from '@rollcall/protocol'
import type { Steps } from '@rollcall/runtime'
import { sendPlain } from '../../http/frequent-calls.ts'
import { URGENT } from '../../http/order/urgent-routes.ts'
import { checkComplete, type Operations } from '../../operations/index.ts'
import { SERVICE_METRICS } from '../../telemetry/index.ts'
import type { CacheRecipe } from '../shared/answers/answer-cache.ts'
import { SharedBody } from '../shared/answers/shared-body.ts'
import { route, SENT, WithStatus } from '../shared/declared-routes.ts'
import type { Routes } from '../shared/front.ts'
import { LongText } from '../shared/answers/long-text.ts'

export const rootRoutes: Routes = async (app, options) => {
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
      const isUnjoined = isOn(query.rollout) && absence?.hasJoined === false
      if (reasons.length === 0)
        return { status: 'ok' as const, ...(isUnjoined && { hasJoined: false }) }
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

/** Encodes `/metrics/services`, in the text format of Prometheus. */
function* serviceMetricsOf({ consumers }: Operations): Steps<LongText> {
  const { instances, idle } = SERVICE_METRICS
  const counts = headOf(instances)
  const uses = headOf(idle)
  for (const { service, env, states, idleS } of yield* consumers.usage()) {
    const labels = `service="${labelOf(service)}",env="${labelOf(env)}"`
    for (const state of TRAFFIC_STATES) {
      const count = states[state] ?? 0
      // Omit zero counts, which would make the page seven times as long.
      if (count === 0 && state !== 'up') continue
      counts.add(`${instances.name}{${labels},state="${state}"} ${count}\n`)
    }
    if (idleS !== undefined) uses.add(`${idle.name}{${labels}} ${idleS}\n`)
    yield TRAFFIC_STATES.length
  }
  return counts.add(uses)
}

function headOf({ name, help }: { readonly name: string; readonly help: string }): LongText {
  return new LongText().add(`# HELP ${name} ${help}\n# TYPE ${name} gauge\n`)
}

/**
 * Returns a label value: the name in the form that commands show and accept, which has no line
 * break.
 */
function labelOf(stored: string): string {
  return shownName(stored).replaceAll(/["\\]/g, '\\$&')
}
