/**
 * Rejects requests whose `Accept` header excludes the media type of the answer.
 *
 * @module
 */

import type { FastifyRequest } from 'fastify'
import { PROBLEM_TYPE, refusal } from '../../http/problem.ts'

const JSON_ONLY = ['application/json']

/**
 * Throws `not_acceptable` if the request does not accept the route's media type. A route that
 * answers with anything but JSON declares its types in `config.answers`.
 *
 * The media type of errors is allowed on every route. Generated clients accept only that type if it
 * is the only type, or the only JSON type, that OpenAPI lists for the route.
 */
export function mustAccept(request: FastifyRequest): void {
  const types = request.routeOptions.config.answers ?? JSON_ONLY
  if (request.accepts().type([...types, PROBLEM_TYPE]) !== false) return
  throw refusal(
    'not_acceptable',
    `This route answers with ${types.join(' or ')}; send a matching "Accept" header.`,
  )
}

declare module 'fastify' {
  interface FastifyContextConfig {
    /** Media types of the answers of a route. Default: JSON. */
    answers?: readonly string[]
  }
}
