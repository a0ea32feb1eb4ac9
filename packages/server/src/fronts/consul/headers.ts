/**
 * The headers of answers, spelled exactly as Consul spells them. Some clients compare bytes:
 * lua-resty-consul parses no JSON whose type has a charset, and nginx's upsync module does not find
 * `X-Consul-Index` in lowercase.
 *
 * @module
 */

import type { FastifyInstance } from 'fastify'
import type { PlainAnswer } from '../../http/frequent-calls.ts'
import { JSON_TYPE as FRAMEWORK_JSON_TYPE } from '../shared/json-type.ts'

export const JSON_TYPE = 'application/json'
export const JSON_HEADERS: PlainAnswer['headers'] = { 'content-type': JSON_TYPE }

export const CONSUL_HEADERS = {
  index: 'X-Consul-Index',
  knownLeader: 'X-Consul-Knownleader',
  lastContact: 'X-Consul-Lastcontact',
  contentHash: 'X-Consul-Contenthash',
  reason: 'X-Consul-Reason',
} as const

export const LEADER_HEADERS: PlainAnswer['headers'] = {
  [CONSUL_HEADERS.knownLeader]: 'true',
  [CONSUL_HEADERS.lastContact]: 0,
}

/** The headers of a read that can block, without a content type. `index` is a safe integer above 0. */
export function indexHeaders(index: number): PlainAnswer['headers'] {
  return {
    [CONSUL_HEADERS.index]: index,
    [CONSUL_HEADERS.knownLeader]: 'true',
    [CONSUL_HEADERS.lastContact]: 0,
  }
}

/**
 * Undoes two changes of the framework, which adds a charset to the JSON type and converts names to
 * lowercase. The fast path sends headers unchanged.
 */
export function keepHeaderSpelling(api: FastifyInstance): void {
  api.addHook('onSend', async (_request, reply) => {
    if (reply.getHeader('content-type') === FRAMEWORK_JSON_TYPE) void reply.type(JSON_TYPE)
    for (const name of Object.values(CONSUL_HEADERS)) {
      const value = reply.getHeader(name)
      if (value !== undefined) reply.removeHeader(name).raw.setHeader(name, value)
    }
  })
}
