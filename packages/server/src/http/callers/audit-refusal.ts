/**
 * Writes audit records for the refusals that happen before any operation runs: refused credentials,
 * refused browser pages, and refusals by a route.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import type { FastifyRequest } from 'fastify'
import {
  attributionOf,
  CALLERS,
  isRefusal,
  type Audit,
  type Authorize,
  type Caller,
  type Credentials,
} from '../../security/index.ts'

/** Matches the end of a path. What follows may contain values or a token, and is not recorded. */
const END_OF_PATH = /[?#;]/
const START = /^(?:\/{1,8}[^/?#;]{1,64}){0,3}/

export interface RefusedRequest {
  readonly request: FastifyRequest
  readonly caller: Caller
  readonly error: unknown
}

/** Records a refused request. Errors that are not refusals are ignored. */
export function auditRefusal(audit: Audit, { request, caller, error }: RefusedRequest): void {
  if (!isRefusal(error)) return
  const { method, routeOptions, url, headers } = request
  const operation = `${method} ${routeOptions.url ?? 'unmatched'}`
  const name = routeOptions.url === undefined ? startOfPath(url) : url.split(END_OF_PATH, 1)[0]
  audit.refused(error, { ...attributionOf(caller), operation, name, origin: headers.origin })
}

/**
 * Returns the first three segments of an unknown path. A later segment may be a token, as in
 * `/v1/acl/info/TOKEN`.
 */
export function startOfPath(url: string): string {
  return START.exec(url)?.[0] ?? ''
}

/**
 * Identifies the sender of a refused request as far as possible. A request that was refused because
 * of its page may still have a valid principal.
 */
export function senderOf(
  credentials: Credentials,
  authorize: Authorize,
  refusal: RegistryError,
): Caller {
  try {
    return authorize(credentials)
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error
    const by = credentials.authorizationHeader === undefined ? 'nothing' : 'token'
    // An expired token still names its principal, or its subject.
    const details = { ...error.details, ...refusal.details } as Partial<Record<string, string>>
    const { address, principal, token, subject: id, user } = details
    const { anonymous } = CALLERS
    return {
      ...anonymous,
      principal: principal ?? anonymous.principal,
      by,
      address,
      tokenName: token,
      subject: id === undefined ? undefined : { id, user, signature: '' },
    }
  }
}
