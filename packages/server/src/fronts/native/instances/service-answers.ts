/**
 * The answers to a read of a service. Thousands of clients read the same state, and share one answer.
 *
 * @module
 */

import { HEADERS, type ServiceView } from '@rollcall/protocol'
import type { Later } from '@rollcall/runtime'
import type { PlainAnswer, PlainRequest } from '../../../http/frequent-calls.ts'
import type { Instances } from '../../../operations/index.ts'
import { acceptsGzip } from '../../shared/answers/gzip.ts'
import { tokenHeaders, type ServiceBody } from '../../shared/answers/service-bodies.ts'
import { withHeader } from '../../shared/answers/shared-body.ts'

/** Returns 200 with the body, compressed if the client accepts that. */
export function serviceAnswer(
  body: ServiceBody,
  request: Pick<PlainRequest, 'headers' | 'operations'>,
): Later<PlainAnswer<ServiceView>> {
  const { gap } = request.operations.instances
  const shared = body.answer(acceptsGzip(request))
  const answer = gap ? withHeader(shared, HEADERS.incomplete, gap) : shared
  return answer as Later<PlainAnswer<ServiceView>>
}

export function notModified({ token }: ServiceBody, { gap }: Instances): PlainAnswer<never> {
  const headers = tokenHeaders(token)
  return { status: 304, headers: gap ? { ...headers, [HEADERS.incomplete]: gap } : headers }
}
