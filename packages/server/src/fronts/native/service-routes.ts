/**
 * Services: the list, and reads of one service, at once or as a long poll.
 *
 * @module
 */

import { HEADERS, Problem, ServiceList, ServiceView, WAIT_PATTERN } from '@rollcall/protocol'
import type { FastifyPluginAsync, FastifyReply, FastifyRequest } from 'fastify'
import { Type, type Static } from 'typebox'
import {
  declareFrequent,
  sendPlain,
  type PlainAnswer,
  type PlainRequest,
} from '../../http/frequent-calls.ts'
import type { ServiceKey } from '../../operations/index.ts'
import { filteredQuery, instanceFilter } from '../shared/instance-filter.ts'
import { waitOnPurpose } from '../../http/request-order.ts'
import { notModified, sendAtOnce, serviceAnswer } from './service-answers.ts'
import type { ServiceBodies } from '../shared/service-bodies.ts'
import type { PollWaits } from '../shared/poll-waits.ts'
import { tagsIn } from './entity-tags.ts'
import { pollService } from './long-polls.ts'
import { pageOf } from './pages.ts'
import { ENV, ServiceParams } from './places.ts'
import { serviceNotFound } from './service-not-found.ts'
import { parseWait } from './wait.ts'

const ListQuery = Type.Object(
  {
    env: Type.Optional(Type.String({ minLength: 1, description: '`*` for all envs.' })),
    prefix: Type.Optional(Type.String({ maxLength: 128 })),
    limit: Type.Optional(Type.Integer({ minimum: 1 })),
    cursor: Type.Optional(Type.String({ minLength: 1, maxLength: 1_024 })),
  },
  { additionalProperties: false },
)

const ReadQuery = filteredQuery({
  env: ENV,
  after: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 256,
      description: 'The token of the state that the client already has.',
    }),
  ),
  wait: Type.Optional(
    Type.String({ pattern: WAIT_PATTERN, description: 'How long to wait for a change: `30s`.' }),
  ),
})
type ReadQuery = Static<typeof ReadQuery> & { readonly [metadata: string]: unknown }

interface Read {
  Params: ServiceParams
  Querystring: ReadQuery
}

export interface ServiceRoutesOptions {
  readonly node: string
  readonly bodies: ServiceBodies
  readonly waits: PollWaits
  readonly limits: { readonly waitMaxMs: number; readonly pageMax: number }
}

export const serviceRoutes: FastifyPluginAsync<ServiceRoutesOptions> = async (app, options) => {
  const { bodies, limits } = options
  const tags = ['services']

  // Also marks 404 and 304, since an unknown service may not have arrived yet.
  app.addHook('onSend', async ({ operations }, reply) => {
    const { gap } = operations.instances
    if (gap) reply.header(HEADERS.incomplete, gap)
  })

  app.get<{ Querystring: Static<typeof ListQuery> }>(
    '/services',
    {
      schema: {
        operationId: 'listServices',
        summary: 'Services that have instances, by env and name',
        tags,
        querystring: ListQuery,
        response: { 200: ServiceList, '4xx': Problem },
      },
    },
    ({ operations, query }) => pageOf(operations.instances, query, limits.pageMax),
  )

  declareFrequent<Read>(app, {
    method: 'GET',
    url: '/services/:service',
    schema: {
      operationId: 'getService',
      summary: 'One service with its instances, at once or when it changes',
      tags,
      params: ServiceParams,
      querystring: ReadQuery,
      response: { 200: ServiceView, 304: Type.Null(), '4xx': Problem },
    },
    handle: (request) => readNow(bodies, request),
    otherwise: (request, reply) => readChanged(options, request, reply),
  })
}

function readNow(bodies: ServiceBodies, request: PlainRequest<Read>): PlainAnswer | undefined {
  const { query, headers } = request
  if (query.after !== undefined || query.wait !== undefined) return undefined
  const { instances } = request.operations
  const key = keyOf(request)
  const body = bodies.get(instances, key, instanceFilter(query, headers))
  if (!body.known) throw serviceNotFound(instances, key, body.token)
  const seen = headers['if-none-match']
  if (seen !== undefined && tagsIn(seen).includes(body.token)) return notModified(body, instances)
  return serviceAnswer(body, request)
}

async function readChanged(
  options: ServiceRoutesOptions,
  request: FastifyRequest<Read>,
  reply: FastifyReply,
): Promise<FastifyReply> {
  const { query, headers } = request
  const { instances } = request.operations
  const key = keyOf(request)
  const filter = instanceFilter(query, headers)
  const waitMs = parseWait(query.wait, options.limits.waitMaxMs)
  const after = query.after ?? tagsIn(headers['if-none-match'])[0]
  waitOnPurpose(reply.raw)
  const body = await pollService(options, reply, { key, filter, after, waitMs })
  if (body) return sendAtOnce(reply, options.node, serviceAnswer(body, request))
  return sendPlain(reply, notModified(options.bodies.get(instances, key, filter), instances))
}

function keyOf({ operations, params, query }: PlainRequest<Read>): ServiceKey {
  return { env: query.env ?? operations.instances.place.env, service: params.service }
}
