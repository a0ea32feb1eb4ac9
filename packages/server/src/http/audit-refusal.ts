/**
 * Records the refusals that no operation has seen: those of credentials, of pages, and of routes.
 *
 * @module
 */

import type { FastifyRequest } from 'fastify'
import { isRefusal, type Audit, type Caller } from '../security/index.ts'

export interface RefusedRequest {
  readonly request: FastifyRequest
  readonly caller: Pick<Caller, 'principal' | 'by' | 'address'>
  readonly error: unknown
}

/** Ignores other errors. Omits the query, which may contain values or a token. */
export function auditRefusal(audit: Audit, { request, caller, error }: RefusedRequest): void {
  if (!isRefusal(error)) return
  const { principal, by, address } = caller
  const { method, routeOptions, url, headers } = request
  const operation = `${method} ${routeOptions.url ?? 'unmatched'}`
  const [name] = url.split('?', 1)
  audit.refused(error, { principal, by, address, operation, name, origin: headers.origin })
}
