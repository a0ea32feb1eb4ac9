/**
 * The answers to a read of a service. Thousands of clients read the same state, and share one answer.
 *
 * @module
 */

import { HEADERS, type ServiceView } from '@rollcall/protocol'
import type { PlainAnswer, PlainRequest } from '../../http/frequent-calls.ts'
import type { Instances } from '../../operations/index.ts'
import { acceptsGzip, VARY } from '../shared/gzip.ts'
import { JSON_TYPE } from '../shared/json-type.ts'
import type { ServiceBody } from '../shared/service-bodies.ts'

/** By the bytes of the body, which are plain or compressed. */
const answers = new WeakMap<Buffer, PlainAnswer<ServiceView>>()

/** Returns 200 with the body, compressed if the client accepts that. */
export function serviceAnswer(
  body: ServiceBody,
  request: Pick<PlainRequest, 'headers' | 'operations'>,
): PlainAnswer<ServiceView> {
  const { instances } = request.operations
  const gzipped = acceptsGzip(request) ? body.gzipped() : undefined
  const bytes = gzipped ?? body.json
  const known = answers.get(bytes)
  if (known && known.headers[HEADERS.incomplete] === instances.gap) return known
  const headers = {
    'content-type': JSON_TYPE,
    ...notModified(body, instances).headers,
    vary: VARY,
    ...(gzipped && { 'content-encoding': 'gzip' }),
  }
  const answer = { status: 200, headers, body: bytes, isShared: true }
  answers.set(bytes, answer)
  return answer
}

/** The ETag is weak, since the token is the same for every encoding. */
export function notModified({ token }: ServiceBody, { gap }: Instances): PlainAnswer<never> {
  const headers = { etag: `W/"${token}"`, [HEADERS.token]: token }
  return { status: 304, headers: gap ? { ...headers, [HEADERS.incomplete]: gap } : headers }
}
