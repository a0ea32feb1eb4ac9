/**
 * The protocol of Netflix's Eureka, below `/eureka` and `/eureka/v2`. `docs/reference/eureka.md` lists
 * the differences from the original.
 *
 *      request ─┬─▶ write-routes ─▶ registration, fields ─────────▶ the instance plane
 *               └─▶ read-routes ─▶ list-answers ◀── rows ◀── directory ◀──┘
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import type { FastifyInstance, FastifyPluginAsync } from 'fastify'
import type { Readiness } from '../../http/readiness.ts'
import type { Operations } from '../../operations/index.ts'
import { CALLERS, type Caller } from '../../security/index.ts'
import type { AnswerCache } from '../shared/answers/answer-cache.ts'
import { answerFailures } from '../shared/answer-failures.ts'
import { takeAnyBody } from '../shared/requests/body-parsers.ts'
import { sendEurekaError } from './errors.ts'
import { addReadRoutes, EurekaReads } from './read-routes.ts'
import { addWriteRoutes } from './write-routes.ts'

export { isEurekaUrl, sendEurekaError } from './errors.ts'

export interface EurekaOptions {
  readonly operationsOf: (caller: Caller) => Operations
  readonly answers: AnswerCache
  readonly readiness: Readiness
  readonly clock: Clock
}

/** The calls of the original that are answered with 501. */
const REFUSED: readonly (readonly [RegExp, string])[] = [
  [
    /^\/eureka(?:\/v2)?\/peerreplication\//,
    'Rollcall has no peer replication with Eureka servers. Remove it from their peers, and use "rollcall mirror eureka".',
  ],
  [
    /^\/eureka(?:\/v2)?\/asg\//,
    'Rollcall has no auto scaling groups. Set the status of each instance.',
  ],
]
const NO_ROUTE = 'Eureka has no such path. The service URL of a client ends with /eureka/.'

export const eurekaRoutes: FastifyPluginAsync<EurekaOptions> = async (app, options) => {
  let reader: EurekaReads | undefined
  const readerOf = (): EurekaReads =>
    (reader ??= new EurekaReads({ ...options, all: options.operationsOf(CALLERS.node) }))
  app.addHook('onClose', async () => reader?.[Symbol.dispose]())
  takeAnyBody(app, 'text')
  answerFailures(app, {
    ...options,
    answer: (reply, { failure }) => sendEurekaError(reply, failure),
  })
  const addRoutes = async (api: FastifyInstance): Promise<void> => {
    for (const end of ['', '/']) {
      addWriteRoutes(api, end)
      addReadRoutes(api, end, readerOf)
    }
    api.setNotFoundHandler(({ url }, reply) => {
      const [, message] = REFUSED.find(([path]) => path.test(url)) ?? []
      return reply
        .code(message ? 501 : 404)
        .type('text/plain')
        .send(message ?? NO_ROUTE)
    })
  }
  for (const prefix of ['/eureka', '/eureka/v2']) await app.register(addRoutes, { prefix })
}
