/**
 * Errors in the form of the original: a status, and at most a line of text.
 *
 * @module
 */

import { withShownNames, type RegistryError } from '@rollcall/protocol'
import type { FastifyReply } from 'fastify'
import { INTERNAL, retryHeader, STATUS_OF } from '../../http/problem.ts'

const BEARER_HINT = /send the header "Authorization: Bearer <token>"/
const BASIC_HINT = 'send the token as the password in http://user:TOKEN@HOST:PORT/eureka/'
const HEARTBEAT = /\/apps\/:app\/:id\/?$/

/** Whether a URL belongs to this protocol. */
export function isEurekaUrl(url: string): boolean {
  return url.startsWith('/eureka/')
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

/** Java clients parse the body of these answers before they look at the status, and fail on any text. */
function expectsDocument({ request }: FastifyReply): boolean {
  const { method, headers, routeOptions } = request
  const isParsed = method === 'GET' || (method === 'PUT' && HEARTBEAT.test(routeOptions.url ?? ''))
  return isParsed && headers.accept?.includes('json') === true
}
