/**
 * Services: the list, reads of one service, at once or as a long poll, and its protection.
 *
 * @module
 */

import { HEADERS, type ServiceView } from '@rollcall/protocol'
import { andThen, type Later } from '@rollcall/runtime'
import type { FastifyPluginAsync } from 'fastify'
import type { PlainAnswer } from '../../../http/frequent-calls.ts'
import type { ServiceKey } from '../../../operations/index.ts'
import { frequentRoute, route } from '../../shared/declared-routes.ts'
import type { PlainRequestTo } from '../../shared/declared-routes.ts'
import { instanceFilter } from '../../shared/requests/instance-filter.ts'
import { lookUpsOf } from '../../shared/look-ups.ts'
import { presentProtection } from '../../shared/answers/present-instance.ts'
import type { Waiting } from '../../../http/waiting.ts'
import { notModified, serviceAnswer } from './service-answers.ts'
import type { ServiceBodies, ServiceBody } from '../../shared/answers/service-bodies.ts'
import type { PollWaits } from '../../shared/poll-waits.ts'
import { tagsIn } from '../entity-tags.ts'
import { pollService } from '../long-polls.ts'
import { pageOf } from './service-pages.ts'
import { serviceNotFound } from './service-not-found.ts'
import { parseWait } from '../wait.ts'

type Read = 'GET /services/{service}'
type Answer = PlainAnswer<ServiceView>

export interface ServiceRoutesOptions {
  readonly bodies: ServiceBodies
  readonly waits: PollWaits
  readonly limits: { readonly waitMaxMs: number; readonly pageMax: number }
}

export const serviceRoutes: FastifyPluginAsync<ServiceRoutesOptions> = async (app, options) => {
  const { bodies, limits } = options

  await app.register(async (reads) => {
    // Also marks 404 and 304, since an unknown service may not have arrived yet.
    reads.addHook('onSend', async ({ operations }, reply) => {
      const { gap } = operations.instances
      if (gap) reply.header(HEADERS.incomplete, gap)
    })

    route(reads, 'GET /services', ({ operations, query }) =>
      pageOf(operations.instances, query, limits.pageMax),
    )

    frequentRoute(reads, 'GET /services/{service}', {
      handle: (request, wait) =>
        request.query.after === undefined && request.query.wait === undefined
          ? readNow(bodies, request)
          : readChanged(options, request, wait()),
    })
  })

  route(app, 'POST /services/{service}/protection', (request) => {
    const state = request.operations.instances.protect(keyOf(request), request.body.action)
    return { protected: presentProtection(state.protected), forbidden: state.forbidden }
  })
}

function readNow(bodies: ServiceBodies, request: PlainRequestTo<Read>): Answer | Promise<Answer> {
  const { query, headers } = request
  const { instances } = request.operations
  const key = keyOf(request)
  const body = bodies.get(instances, key, instanceFilter(query, headers))
  lookUpsOf(request, 'native').service(key)
  return andThen(body, (read) => answerOf(read, request))
}

function answerOf(body: ServiceBody, request: PlainRequestTo<Read>): Later<Answer> {
  const { headers, operations } = request
  const { instances } = operations
  if (!body.known) throw serviceNotFound(instances, keyOf(request), body.token)
  const seen = headers['if-none-match']
  if (seen !== undefined && tagsIn(seen).includes(body.token)) return notModified(body, instances)
  return serviceAnswer(body, request)
}

async function readChanged(
  options: ServiceRoutesOptions,
  request: PlainRequestTo<Read>,
  waiting: Waiting,
): Promise<Answer> {
  const { query, headers } = request
  const { instances } = request.operations
  const key = keyOf(request)
  const filter = instanceFilter(query, headers)
  const waitMs = parseWait(query.wait, options.limits.waitMaxMs)
  const after = query.after ?? tagsIn(headers['if-none-match'])[0]
  using _ = lookUpsOf(request, 'native').watch({ services: [key] })
  const { body, isNews } = await pollService(options, waiting, { key, filter, after, waitMs })
  return isNews ? serviceAnswer(body, request) : notModified(body, instances)
}

function keyOf({ operations, params, query }: Omit<PlainRequestTo<Read>, 'body'>): ServiceKey {
  return { env: query.env ?? operations.instances.place.env, service: params.service }
}
