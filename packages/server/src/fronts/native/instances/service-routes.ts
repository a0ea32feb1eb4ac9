/**
 * Routes for services: listing them, reading one at once or with a long poll, and controlling its
 * protection.
 *
 * @module
 */

import { HEADERS, RegistryError, type ServiceView } from '@rollcall/protocol'
import { andThen, stepwise, type Later } from '@rollcall/runtime'
import type { FastifyPluginAsync } from 'fastify'
import type { PlainAnswer, PlainRequest } from '../../../http/frequent-calls.ts'
import {
  SENTINEL_ENV,
  whereToAsk,
  type ServiceKey,
  type Instances,
} from '../../../operations/index.ts'
import { acceptsGzip } from '../../shared/answers/gzip.ts'
import {
  tokenHeaders,
  type ServiceBody,
  type ServiceBodies,
} from '../../shared/answers/service-bodies.ts'
import { withHeader } from '../../shared/answers/shared-body.ts'
import { frequentRoute, route, type PlainRequestTo } from '../../shared/declared-routes.ts'
import { instanceFilter } from '../../shared/requests/instance-filter.ts'
import { lookUpsOf } from '../../shared/readers.ts'
import { presentProtection } from '../../shared/answers/present-instance.ts'
import type { WaitingRequest } from '../../../http/waiting.ts'
import type { FrontOptions, Routes } from '../../shared/front.ts'
import { tagsIn } from '../preconditions.ts'
import { pollService, parseWait } from '../long-polls.ts'
import { servicePageOf } from './service-pages.ts'

type Read = 'GET /services/{service}'
type Answer = PlainAnswer<ServiceView>

export const serviceRoutes: Routes = async (app, options) => {
  const { bodies, limits, clock } = options

  await app.register(async (reads) => {
    // Set the header on 404 and 304 too, since an unknown service may not have reached this node
    // yet.
    reads.addHook('onSend', async ({ operations }, reply) => {
      const { gap } = operations.instances
      if (gap) reply.header(HEADERS.incomplete, gap)
    })

    route(reads, 'GET /services', ({ operations, query }) =>
      stepwise(clock, servicePageOf(operations.instances, query, limits.pageMax)),
    )

    frequentRoute(reads, 'GET /services/{service}', {
      handle: (request, wait) =>
        request.query.after === undefined && request.query.wait === undefined
          ? readNow(bodies, request)
          : readChanged(options, request, wait()),
    })
  })

  route(app, 'POST /services/{service}/protection', (request) => {
    const state = request.operations.instances.protect(askedServiceOf(request), request.body.action)
    return { protected: presentProtection(state.protected), forbidden: state.forbidden }
  })
}

function readNow(bodies: ServiceBodies, request: PlainRequestTo<Read>): Answer | Promise<Answer> {
  const { query, headers } = request
  const { instances } = request.operations
  const key = askedServiceOf(request)
  const body = bodies.get(instances, key, instanceFilter(query, headers))
  lookUpsOf(request, 'native').service(key)
  return andThen(body, (read) => answerOf(read, request))
}

function answerOf(body: ServiceBody, request: PlainRequestTo<Read>): Later<Answer> {
  const { headers, operations } = request
  const { instances } = operations
  if (!body.known) throw serviceNotFound(instances, askedServiceOf(request), body.token)
  const seen = headers['if-none-match']
  if (seen !== undefined && tagsIn(seen).includes(body.token)) return notModified(body, instances)
  return serviceAnswer(body, request)
}

async function readChanged(
  options: FrontOptions,
  request: PlainRequestTo<Read>,
  waiting: WaitingRequest,
): Promise<Answer> {
  const { query, headers } = request
  const { instances } = request.operations
  const key = askedServiceOf(request)
  const filter = instanceFilter(query, headers)
  const waitMs = parseWait(query.wait, options.limits.waitMaxMs)
  const after = query.after ?? tagsIn(headers['if-none-match'])[0]
  using _ = lookUpsOf(request, 'native').watch({ services: [key] })
  const { body, isNews } = await pollService(options, waiting, { key, filter, after, waitMs })
  return isNews ? serviceAnswer(body, request) : notModified(body, instances)
}

function askedServiceOf({
  operations,
  params,
  query,
}: Omit<PlainRequestTo<Read>, 'body'>): ServiceKey {
  return { env: query.env ?? operations.instances.place.env, service: params.service }
}

/** Returns 200 with the body that all readers of this state share, compressed if the client accepts that. */
function serviceAnswer(
  body: ServiceBody,
  request: Pick<PlainRequest, 'headers' | 'operations'>,
): Later<PlainAnswer<ServiceView>> {
  const { gap } = request.operations.instances
  const shared = body.answer(acceptsGzip(request))
  const answer = gap ? withHeader(shared, HEADERS.incomplete, gap) : shared
  return answer as Later<PlainAnswer<ServiceView>>
}

function notModified({ token }: ServiceBody, { gap }: Instances): PlainAnswer<never> {
  const headers = tokenHeaders(token)
  return { status: 304, headers: gap ? { ...headers, [HEADERS.incomplete]: gap } : headers }
}

/**
 * Returns the error for an unknown service. Its `details` contain a token to wait with, the other
 * envs that have a service of this name, the zones that have the service but from which it is not
 * copied, and `incomplete` if the service may not have reached this node yet.
 */
function serviceNotFound(instances: Instances, key: ServiceKey, token: string): RegistryError {
  // The machines that Sentinel clients report are not instances of the service.
  const elsewhere = instances.elsewhere(key).filter(({ env }) => env !== SENTINEL_ENV)
  const hint =
    elsewhere.length > 0
      ? `it is in env "${elsewhere.map(({ env }) => env).join('", "')}"`
      : 'register an instance, or wait for one with "wait"'
  const zones = instances.zonesWith(key)
  const message = `Service "${key.service}" is not known in env "${key.env}"; ${zones.length > 0 ? whereToAsk(zones) : hint}.`
  const { gap } = instances
  const details = {
    token,
    elsewhere,
    ...(zones.length > 0 && { zones: zones.map(({ zone, nodes }) => ({ zone, nodes })) }),
    ...(gap && { incomplete: gap }),
  }
  return new RegistryError('service_not_found', message, { details })
}

/** Who uses a service or watches a key, and what a service uses. */
export const consumerRoutes: FastifyPluginAsync = async (app) => {
  route(app, 'GET /services/{service}/consumers', ({ operations, params, query }) => {
    const { env = operations.instances.place.env, limit } = query
    return operations.consumers.of({ env, service: params.service }, { limit })
  })

  route(app, 'GET /services/{service}/dependencies', ({ operations, params, query }) => {
    const { env = operations.instances.place.env } = query
    return operations.consumers.dependenciesOf({ env, service: params.service })
  })

  route(app, 'GET /kv-watchers/{key}', ({ operations, params, query }) =>
    operations.consumers.watchersOf(params['*'], { limit: query.limit }),
  )
}
