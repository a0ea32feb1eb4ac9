/**
 * The protocol of Netflix's Eureka, below `/eureka` and `/eureka/v2`. `docs/reference/eureka.md` lists
 * the differences from the original.
 *
 *      request ─┬─▶ write-routes ─▶ registration, fields ─────────▶ the instance plane
 *               └─▶ read-routes ─▶ list-answers ◀── rows ◀── directory ◀──┘
 *
 * @module
 */

import { withShownNames, type RegistryError } from '@rollcall/protocol'
import type { FastifyInstance, FastifyReply } from 'fastify'
import { INTERNAL, retryHeader, STATUS_OF } from '../../http/problem.ts'
import { CALLERS } from '../../security/index.ts'
import { answerFailures } from '../shared/answer-failures.ts'
import { takeAnyBody } from '../shared/requests/body-parsers.ts'
import type { Routes } from '../shared/front.ts'
import { addReadRoutes, EurekaReads, type Scope } from './read-routes.ts'
import { addWriteRoutes } from './write-routes.ts'

const BEARER_HINT = /send the header "Authorization: Bearer <token>"/
const BASIC_HINT = 'send the token as the password in http://user:TOKEN@HOST:PORT/eureka/'
const HEARTBEAT = /\/apps\/:app\/:id\/?$/

/** The Eureka calls that Rollcall does not support and answers with 501. */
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

export const eurekaRoutes: Routes = async (app, options) => {
  const readers: Partial<Record<Scope, EurekaReads>> = {}
  const readerOf = (scope: Scope): EurekaReads =>
    (readers[scope] ??= new EurekaReads({
      ...options,
      scope,
      all: options.operationsOf(CALLERS.node),
    }))
  app.addHook('onClose', async () => {
    for (const reader of Object.values(readers)) reader[Symbol.dispose]()
  })
  takeAnyBody(app, 'text')
  answerFailures(app, options.readiness, (reply, { failure }) => sendEurekaError(reply, failure))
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

export function sendEurekaError(
  reply: FastifyReply,
  failure: RegistryError = INTERNAL,
): FastifyReply {
  const { code, message } = failure
  void reply.code(STATUS_OF[code]).headers(retryHeader(failure))
  // Some clients send their password only after this challenge.
  if (code === 'unauthenticated') void reply.header('www-authenticate', 'Basic realm="rollcall"')
  if (code === 'instance_not_found' || expectsDocument(reply)) return reply.send()
  return reply
    .type('text/plain; charset=utf-8')
    .header('x-content-type-options', 'nosniff')
    .send(withShownNames(message).replace(BEARER_HINT, BASIC_HINT))
}

/**
 * Whether the error must be sent without a body. Java clients parse the body of these answers
 * before they check the status, and fail on plain text.
 */
function expectsDocument({ request }: FastifyReply): boolean {
  const { method, headers, routeOptions } = request
  const isParsed = method === 'GET' || (method === 'PUT' && HEARTBEAT.test(routeOptions.url ?? ''))
  return isParsed && headers.accept?.includes('json') === true
}
