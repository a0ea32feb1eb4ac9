/**
 * Records the refusals that no operation has seen: those of credentials, of pages, and of routes.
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

/** The rest may contain values or a token. */
const END_OF_PATH = /[?#;]/
const START = /^(?:\/{1,8}[^/?#;]{1,64}){0,3}/

export interface RefusedRequest {
  readonly request: FastifyRequest
  readonly caller: Caller
  readonly error: unknown
}

/** Ignores other errors. */
export function auditRefusal(audit: Audit, { request, caller, error }: RefusedRequest): void {
  if (!isRefusal(error)) return
  const { method, routeOptions, url, headers } = request
  const operation = `${method} ${routeOptions.url ?? 'unmatched'}`
  const name = routeOptions.url === undefined ? startOfPath(url) : url.split(END_OF_PATH, 1)[0]
  audit.refused(error, { ...attributionOf(caller), operation, name, origin: headers.origin })
}

/** The first three segments of an unknown path. A later one may be a token, as in `/v1/acl/info/TOKEN`. */
export function startOfPath(url: string): string {
  return START.exec(url)?.[0] ?? ''
}

/** Identifies the sender of a refused request as far as possible. A refused page may have a principal. */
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
