/**
 * The protocol of bilibili's discovery, under `/discovery`, for its existing clients.
 * `docs/reference/bilibili.md` lists the differences from the original.
 *
 *      request ─▶ parameters ─▶ write-routes ─────────────────▶ the instance plane
 *                          ├─▶ read-routes ─┬─▶ app-bodies ◀── latest-times, traffic-plans
 *                          └─▶ poll-routes ─┴─▶ polls
 *
 * @module
 */

import type { FastifyInstance, FastifyReply } from 'fastify'
import { answerFailures, type FailedRequest } from '../shared/answer-failures.ts'
import { messageOf } from '../shared/requests/foreign-names.ts'
import { takeForms } from '../shared/requests/form-fields.ts'
import { below, type FrontOptions } from '../shared/front.ts'
import { BAD_REQUEST, checkCallback, CODE_OF, headersOf, send, SERVER_ERROR } from './answers.ts'
import { AppBodies } from './app-bodies.ts'
import { LatestTimes } from './latest-times.ts'
import { JSON_BODY } from './parameters.ts'
import { addPollRoutes } from './poll-routes.ts'
import { LongPolls } from './polls.ts'
import { addReadRoutes } from './read-routes.ts'
import { TrafficPlans } from './traffic-plans.ts'
import { addWriteRoutes } from './write-routes.ts'

export { parsePlans, TrafficPlans, type TrafficPlan } from './traffic-plans.ts'

type BilibiliOptions = FrontOptions & { readonly trafficPlans?: TrafficPlans | undefined }

export const bilibiliRoutes = below<BilibiliOptions>('/discovery', (api, options) => {
  const { bodies, waits, clock, trafficPlans: plans = new TrafficPlans() } = options
  const latestTimes = new LatestTimes()
  const apps = new AppBodies({ answers: options.answers, bodies, plans, latestTimes, clock })
  const polls = new LongPolls({ apps, plans, waits })
  // Subscribe before any poll, so that polls see the increased time of the app.
  plans.subscribe((key) => {
    latestTimes.raise(key, clock.wallMs())
  })
  takeAnyBody(api)
  answerFailures(api, options.readiness, fail)
  api.addHook('onRequest', (request, _reply, done) => {
    checkCallback(request)
    done()
  })
  addWriteRoutes(api)
  addReadRoutes(api, apps, clock)
  addPollRoutes(api, polls, apps)
})

/**
 * Sets the body parsers. JSON is left as text, so that numbers stay as written, and every other
 * type is parsed as a form.
 */
function takeAnyBody(api: FastifyInstance): void {
  takeForms(api)
  api.addContentTypeParser<string>(JSON_BODY, { parseAs: 'string' }, (_request, text, done) => {
    done(null, text)
  })
}

function fail(reply: FastifyReply, { failure, refusal }: FailedRequest): FastifyReply {
  const code = failure ? CODE_OF[failure.code] : SERVER_ERROR
  if (failure && (code === BAD_REQUEST || failure.code === 'engine_full')) {
    return send(reply, code, JSON.stringify({ code, message: messageOf(failure), ttl: 1 }))
  }
  if (!refusal) return send(reply, code)
  const body = JSON.stringify({ code, message: refusal.message, ttl: 1 })
  return reply.code(refusal.status).headers(headersOf(code)).send(body)
}
