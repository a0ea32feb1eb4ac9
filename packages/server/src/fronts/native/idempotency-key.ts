/**
 * The `Idempotency-Key` header, with which a client can safely retry a write.
 *
 * @module
 */

import { hash } from 'node:crypto'
import { HEADERS, LIMITS, invalidArgument } from '@rollcall/protocol'
import type { FastifyRequest } from 'fastify'
import type { Idempotency } from '../../operations/index.ts'
import { CALLERS, ownerOf } from '../../security/index.ts'

const KEY = new RegExp(`^[!-~]{1,${LIMITS.idempotencyKeyMaxLength}}$`)

/**
 * Returns the request's idempotency key, with a digest of the request that detects reuse of the key
 * for a different request. Returns undefined if the request has no key.
 */
export function idempotencyOf(
  request: Pick<FastifyRequest, 'method' | 'url' | 'headers' | 'body' | 'operations'>,
): Idempotency | undefined {
  const key = request.headers[HEADERS.idempotencyKey]
  if (key === undefined) return undefined
  if (typeof key !== 'string' || !KEY.test(key)) {
    const message = `Idempotency-Key must be 1 to ${LIMITS.idempotencyKeyMaxLength} visible ASCII characters, given once.`
    throw invalidArgument(message, { field: `headers.${HEADERS.idempotencyKey}` })
  }
  const principal = ownerOf(request.operations.caller)
  // Record no principal for the root token, so that its idempotency keys stay valid when the node
  // gets an access file.
  const isRoot = principal === CALLERS.root.principal
  return { key, request: digestOf(request), principal: isRoot ? undefined : principal }
}

function digestOf({ method, url, body }: Pick<FastifyRequest, 'method' | 'url' | 'body'>): string {
  const line = `${method} ${url}\n`
  if (Buffer.isBuffer(body))
    return hash('sha256', Buffer.concat([Buffer.from(line), body]), 'base64')
  // Hash the parsed body, so that different whitespace does not make a different request.
  return hash('sha256', body === undefined ? line : line + JSON.stringify(body), 'base64')
}
