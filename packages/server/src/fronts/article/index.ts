/**
 * The protocol of the registry from an article, under `/api`.
 * `docs/reference/article.md` lists the differences from the original.
 *
 * @module
 */

import { DISCOVERY_SERVICE, originalName, RegistryError, type ErrorCode } from '@rollcall/protocol'
import { stepwise, type Clock, type Steps } from '@rollcall/runtime'
import type { FastifyInstance, FastifyReply } from 'fastify'
import { URGENT } from '../../http/order/urgent-routes.ts'
import type { Instances, ServiceKey, ShownInstance } from '../../operations/index.ts'
import { answerFailures, type FailedRequest } from '../shared/answer-failures.ts'
import {
  statusBitOf,
  UP,
  encodeTimes,
  lastChangeOf,
  type OuterTimes,
} from '../shared/discovery-instances.ts'
import { codesByStatus } from '../shared/plain-status.ts'
import { takeAsJson } from '../shared/requests/body-parsers.ts'
import { streamByName } from '../shared/answers/by-name.ts'
import { messageOf } from '../shared/requests/foreign-names.ts'
import { LongText } from '../shared/answers/long-text.ts'
import { lookUpsOf } from '../shared/readers.ts'
import { declareFrequent, sendPlain, type PlainAnswer } from '../../http/frequent-calls.ts'
import { below } from '../shared/front.ts'
import { ArticleRequest, OWN_APP } from './requests.ts'
import { JSON_TYPE } from '../shared/json-type.ts'

const OK = 200
const SERVER_ERROR = 500

/**
 * The protocol's code for each error. It is sent in the body; the HTTP status is 200 unless the
 * caller lacks a right or has reached a limit. Clients register again after 404.
 */
const CODE_OF: Readonly<Record<ErrorCode, number>> = {
  ...codesByStatus((status) => {
    if (status === 404 || status === 410) return 404
    if (status === 409 || status === 412) return 409
    return status === 429 || status >= 500 ? SERVER_ERROR : 400
  }),
  ambiguous_zone: 400,
}

const [BEFORE = '', AFTER = ''] = envelope(OK, '', '|').split('|')
const DONE: PlainAnswer = {
  status: 200,
  headers: { 'content-type': JSON_TYPE },
  body: envelope(OK, ''),
  isShared: true,
}

export const articleRoutes = below('/api', (api, options) => {
  // Clients often omit the content type, or send a form type.
  takeAsJson(api, { types: '*', clock: options.clock })
  answerFailures(api, options.readiness, fail)
  addWriteRoutes(api)
  addReadRoutes(api, options.clock)
})

function addWriteRoutes(api: FastifyInstance): void {
  declareFrequent(api, {
    method: 'POST',
    url: '/register',
    handle({ body, operations: { instances } }) {
      const request = new ArticleRequest(body)
      const written = { ref: request.key(instances.place.zone), facts: request.facts() }
      instances.register({ protocol: 'article', ...written, ...request.context() })
      return DONE
    },
  })

  declareFrequent(api, {
    method: 'POST',
    url: '/renew',
    config: URGENT,
    handle({ body, operations: { instances } }) {
      instances.renew(new ArticleRequest(body).key(instances.place.zone))
      return DONE
    },
  })

  api.post('/cancel', async ({ body, operations }, reply) => {
    const { instances } = operations
    const request = new ArticleRequest(body)
    const key = request.key(instances.place.zone)
    const context = request.context()
    instances.cancel(key, undefined, context)
    if (context.local !== true) await instances.shipped(key)
    return sendPlain(reply, DONE)
  })
}

function addReadRoutes(api: FastifyInstance, clock: Clock): void {
  api.post('/fetch', async ({ body, operations, headers }, reply) => {
    const { instances } = operations
    const request = new ArticleRequest(body)
    const key = request.service()
    const steps = fetched(instances, key, request.wantedStatus())
    lookUpsOf({ operations, headers }, 'article').service(key)
    const answer = await stepwise(clock, steps)
    return asJson(reply).send(answer)
  })

  api.post('/fetchall', (request, reply) => {
    const { instances } = request.operations
    lookUpsOf(request, 'article').all()
    const encode = (shown: ShownInstance, latest: bigint) =>
      encodeInstance(shown, { latest, renewedAtMs: undefined })
    return asJson(reply).send(
      streamByName(instances, { clock, scope: 'chosen', before: BEFORE, after: AFTER, encode }),
    )
  })

  api.post('/nodes', async ({ body, operations }, reply) => {
    const { instances } = operations
    const env = new ArticleRequest(body).env()
    const answer = await stepwise(
      clock,
      fetched(instances, { env, service: DISCOVERY_SERVICE }, UP),
    )
    return asJson(reply).send(answer)
  })
}

/** Returns the instances in one list. Throws `service_not_found` if none has one of these statuses. */
function* fetched(instances: Instances, key: ServiceKey, status: number): Steps<Buffer> {
  // The registry nodes are visible in every env.
  const isRegistry = key.service === DISCOVERY_SERVICE
  const source = isRegistry ? { ...key, env: instances.place.env } : key
  const snapshot = instances.snapshot(source, 'chosen')
  const latest = lastChangeOf(snapshot)
  const found = new LongText().add(`${BEFORE}{"instances":[`)
  for (const shown of snapshot.instances) {
    if ((statusBitOf(shown) & status) !== 0) {
      const { lastRenewedAtMs } = instances.instance({ ...source, zone: shown.zone, id: shown.id })
      const as = isRegistry ? { env: key.env, name: OWN_APP } : shown.service
      found.addItem(encodeInstance(shown, { latest, renewedAtMs: lastRenewedAtMs }, as))
    }
    yield 1
  }
  if (found.hasItems) return found.add(`],"latest_timestamp":${latest}}${AFTER}`).bytes()
  const message = `"${key.service}" has no instance with this status in env "${key.env}".`
  throw new RegistryError('service_not_found', message)
}

function encodeInstance(
  shown: ShownInstance,
  seen: OuterTimes,
  { env, name }: { readonly env: string; readonly name: string } = shown.service,
): string {
  const { addresses, version } = shown.record.content
  const fields = {
    env: originalName(env),
    appid: originalName(name),
    hostname: originalName(shown.id),
    addrs: addresses,
    version,
  }
  return `${JSON.stringify(fields).slice(0, -1)},"status":${statusBitOf(shown)},${encodeTimes(shown, seen)}}`
}

function fail(reply: FastifyReply, { failure, refusal }: FailedRequest): FastifyReply {
  if (refusal) {
    return asJson(reply).code(refusal.status).send(envelope(refusal.status, refusal.message))
  }
  const code = failure ? CODE_OF[failure.code] : SERVER_ERROR
  return asJson(reply).send(envelope(code, failure ? messageOf(failure) : 'internal error'))
}

/** `data` is encoded JSON. */
function envelope(code: number, message: string, data: string = '""'): string {
  return `{"code":${code},"message":${JSON.stringify(message)},"data":${data}}`
}

function asJson(reply: FastifyReply): FastifyReply {
  return reply.code(200).type(JSON_TYPE)
}
