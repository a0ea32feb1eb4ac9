/**
 * Long polls for one app or for several.
 *
 * @module
 */

import { invalidArgument, LIMITS, originalName } from '@rollcall/protocol'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { waitOnPurpose } from '../../http/order/request-order.ts'
import { sendPlain } from '../../http/frequent-calls.ts'
import { lookUpsOf } from '../shared/readers.ts'
import { NOT_FOUND, NOT_MODIFIED, OK, send, sharedAnswerOf } from './answers.ts'
import type { AppBodies, Around } from './app-bodies.ts'
import { APPS_MAX, LONG_URL, Parameters, parseInt64 } from './parameters.ts'
import type { Poll, LongPolls } from './polls.ts'

export function addPollRoutes(app: FastifyInstance, polls: LongPolls, apps: AppBodies): void {
  app.get('/poll', async (request, reply) => {
    const parameters = new Parameters(request)
    const service = parameters.name('appid')
    const since = new Map([[service, parameters.int64('latest_timestamp')]])
    const poll = readPoll(request, parameters, since)
    using _ = noteWatch(request, poll)
    if (!(await polls.body(poll, service)).exists) return notFound(reply, service)
    waitOnPurpose(reply.raw)
    const found = await polls.wait(reply, poll)
    const [body] = found?.changed ?? []
    if (!body) return send(reply, NOT_MODIFIED)
    if (!body.exists) return notFound(reply, service)
    return sendPlain(reply, await sharedAnswerOf(request, body))
  })

  app.get('/polls', { config: LONG_URL }, async (request, reply) => {
    const parameters = new Parameters(request)
    const since = readTimes(parameters)
    const poll = readPoll(request, parameters, since)
    using _ = noteWatch(request, poll)
    waitOnPurpose(reply.raw)
    const found = await polls.wait(reply, poll)
    if (!found) return send(reply, NOT_MODIFIED)
    const { changed, missing } = found
    const answer = await apps.join(`polls ${missing.join(' ')}`, changed, () => around(missing))
    return sendPlain(reply, await sharedAnswerOf(request, answer))
  })
}

function noteWatch(request: FastifyRequest, { env, since }: Poll): Disposable {
  const services = Array.from(since.keys(), (service) => ({ env, service }))
  return lookUpsOf(request, 'bilibili').watch({ services })
}

/**
 * Returns the envelope of `/polls`, the only answer that has no `ttl` and lists the missing apps in
 * `error`.
 */
function around(missing: readonly string[]): Around {
  const error = JSON.stringify({
    [NOT_FOUND]: missing.length > 0 ? missing.map(originalName) : null,
  })
  return [`{"code":${OK},"data":`, `,"error":${error},"message":"${OK}"}`]
}

function readPoll(request: FastifyRequest, parameters: Parameters, since: Poll['since']): Poll {
  const hostname = parameters.shortText('hostname', LIMITS.hostnameMaxLength)
  if (hostname === '') throw invalidArgument('hostname is missing.', { field: 'hostname' })
  return {
    instances: request.operations.instances,
    env: parameters.name('env'),
    zone: parameters.optionalName('zone'),
    since,
    address: request.ip,
    hostname,
  }
}

/**
 * Returns each app with the client's time for it; the earlier time if the app is repeated. Throws
 * `invalid_argument`.
 */
function readTimes(parameters: Parameters): ReadonlyMap<string, bigint> {
  const name = 'latest_timestamp'
  const texts = parameters.list(name)
  const apps = parameters.names('appid', APPS_MAX, texts.length)
  const times = texts.map((text) => parseInt64(name, text))
  if (times.length !== apps.length) {
    throw invalidArgument(`${name} must be given once for each appid.`, { field: name })
  }
  const since = new Map<string, bigint>()
  apps.forEach((app, at) => {
    const time = times[at] ?? 0n
    const known = since.get(app)
    since.set(app, known !== undefined && known < time ? known : time)
  })
  return since
}

/**
 * Answers that an app does not exist. The original server names the missing app only in this
 * answer.
 */
function notFound(reply: FastifyReply, app: string): FastifyReply {
  const json = JSON.stringify({ code: NOT_FOUND, message: `${originalName(app)} not found` })
  return send(reply, NOT_FOUND, json)
}
