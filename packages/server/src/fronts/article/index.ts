/**
 * The protocol of the registry from an article, under `/api`.
 * `docs/reference/article.md` lists the differences from the original.
 *
 * @module
 */

import { DISCOVERY_SERVICE, originalName, RegistryError } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import type { FastifyInstance, FastifyPluginAsync, FastifyReply } from 'fastify'
import {
  effectiveStatus,
  type Instances,
  type ServiceKey,
  type ShownInstance,
} from '../../operations/index.ts'
import { answerFailures, type Failed } from '../shared/answer-failures.ts'
import { takeAsJson } from '../shared/body-parsers.ts'
import { streamByName } from '../shared/by-name.ts'
import { messageOf } from '../shared/foreign-names.ts'
import { encodeTimes, lastChangeOf, type Seen } from '../shared/nanoseconds.ts'
import { declareFrequent, sendPlain, type PlainAnswer } from '../../http/frequent-calls.ts'
import type { Readiness } from '../../http/readiness.ts'
import { CODE_OF, OK, SERVER_ERROR } from './codes.ts'
import { ArticleRequest, OWN_APP, UP, WAITING } from './requests.ts'
import { JSON_TYPE } from '../shared/json-type.ts'

export interface ArticleOptions {
  readonly readiness: Readiness
  readonly clock: Clock
}

const schema = { hide: true }
const DONE: PlainAnswer = {
  status: 200,
  headers: { 'content-type': JSON_TYPE },
  body: envelope(OK, ''),
  isShared: true,
}

export const articleRoutes: FastifyPluginAsync<ArticleOptions> = async (app, options) => {
  await app.register(
    async (api) => {
      // Clients often omit the content type, or send that of a form.
      takeAsJson(api, { types: '*', clock: options.clock })
      answerFailures(api, { ...options, answer: fail })
      addWriteRoutes(api)
      addReadRoutes(api)
    },
    { prefix: '/api' },
  )
}

function addWriteRoutes(api: FastifyInstance): void {
  declareFrequent(api, {
    method: 'POST',
    url: '/register',
    schema,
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
    schema,
    handle({ body, operations: { instances } }) {
      instances.renew(new ArticleRequest(body).key(instances.place.zone))
      return DONE
    },
  })

  api.post('/cancel', { schema }, async ({ body, operations }, reply) => {
    const { instances } = operations
    const request = new ArticleRequest(body)
    const key = request.key(instances.place.zone)
    const context = request.context()
    instances.cancel(key, undefined, context)
    if (context.local !== true) await instances.shipped(key)
    return sendPlain(reply, DONE)
  })
}

function addReadRoutes(api: FastifyInstance): void {
  api.post('/fetch', { schema }, ({ body, operations }, reply) => {
    const { instances } = operations
    const request = new ArticleRequest(body)
    return send(reply, fetched(instances, request.service(), request.wantedStatus()))
  })

  api.post('/fetchall', { schema }, (request, reply) => {
    const { instances } = request.operations
    const [before = '', after = ''] = envelope(OK, '', '|').split('|')
    const encode = (shown: ShownInstance, latest: bigint) =>
      encodeInstance(shown, { latest, renewedAtMs: undefined })
    return asJson(reply).send(streamByName(instances, { before, after, encode }))
  })

  api.post('/nodes', { schema }, ({ body, operations }, reply) => {
    const { instances } = operations
    const env = new ArticleRequest(body).env()
    return send(reply, fetched(instances, { env, service: DISCOVERY_SERVICE }, UP))
  })
}

/** Returns the instances of all zones in one list. Throws `service_not_found` if none has one of these statuses. */
function fetched(instances: Instances, key: ServiceKey, status: number): string {
  // The registry nodes are visible in every env.
  const isRegistry = key.service === DISCOVERY_SERVICE
  const source = isRegistry ? { ...key, env: instances.place.env } : key
  const snapshot = instances.snapshot(source)
  const latest = lastChangeOf(snapshot)
  const found: string[] = []
  for (const shown of snapshot.instances) {
    if ((statusOf(shown) & status) === 0) continue
    const { lastRenewedAtMs } = instances.instance({ ...source, zone: shown.zone, id: shown.id })
    const as = isRegistry ? { env: key.env, name: OWN_APP } : shown.service
    found.push(encodeInstance(shown, { latest, renewedAtMs: lastRenewedAtMs }, as))
  }
  if (found.length > 0) return `{"instances":[${found.join(',')}],"latest_timestamp":${latest}}`
  const message = `"${key.service}" has no instance with this status in env "${key.env}".`
  throw new RegistryError('service_not_found', message)
}

function encodeInstance(
  shown: ShownInstance,
  seen: Seen,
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
  return `${JSON.stringify(fields).slice(0, -1)},"status":${statusOf(shown)},${encodeTimes(shown, seen)}}`
}

function statusOf({ record }: ShownInstance): number {
  return effectiveStatus(record) === 'up' ? UP : WAITING
}

function fail(reply: FastifyReply, { failure, refusal }: Failed): FastifyReply {
  if (refusal) {
    return asJson(reply).code(refusal.status).send(envelope(refusal.status, refusal.message))
  }
  const code = failure ? CODE_OF[failure.code] : SERVER_ERROR
  return asJson(reply).send(envelope(code, failure ? messageOf(failure) : 'internal error'))
}

function send(reply: FastifyReply, data: string): FastifyReply {
  return asJson(reply).send(envelope(OK, '', data))
}

/** `data` is encoded JSON. */
function envelope(code: number, message: string, data: string = '""'): string {
  return `{"code":${code},"message":${JSON.stringify(message)},"data":${data}}`
}

function asJson(reply: FastifyReply): FastifyReply {
  return reply.code(200).type(JSON_TYPE)
}
