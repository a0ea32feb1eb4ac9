/**
 * Services: the list, and reads of one service, at once or as a long poll.
 *
 * @module
 */

import { HEADERS, Problem, ServiceList, ServiceView, WAIT_PATTERN } from '@rollcall/protocol'
import type { FastifyPluginAsync, FastifyReply, FastifyRequest } from 'fastify'
import { Type, type Static } from 'typebox'
import type { Instances } from '../../operations/index.ts'
import { filteredQuery, instanceFilter } from '../shared/instance-filter.ts'
import { waitOnPurpose } from '../../http/request-order.ts'
import { etagOf, sendService } from '../shared/send-service.ts'
import type { ServiceBodies, ServiceBody } from '../shared/service-bodies.ts'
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

export interface ServiceRoutesOptions {
  readonly node: string
  readonly instances: Instances
  readonly bodies: ServiceBodies
  readonly waits: PollWaits
  readonly limits: { readonly waitMaxMs: number; readonly pageMax: number }
}

export const serviceRoutes: FastifyPluginAsync<ServiceRoutesOptions> = async (app, options) => {
  const { instances, limits } = options
  const tags = ['services']

  // Also marks 404 and 304, since an unknown service may not have arrived yet.
  app.addHook('onSend', async (_request, reply) => {
    const { gap } = instances
    if (gap) reply.header(HEADERS.incomplete, gap)
  })

  app.get<{ Querystring: Static<typeof ListQuery> }>(
    '/services',
    {
      schema: {
        summary: 'Services that have instances, by env and name',
        tags,
        querystring: ListQuery,
        response: { 200: ServiceList, '4xx': Problem },
      },
    },
    (request) => pageOf(instances, request.query, limits.pageMax),
  )

  app.get<{ Params: ServiceParams; Querystring: ReadQuery }>(
    '/services/:service',
    {
      schema: {
        summary: 'One service with its instances, at once or when it changes',
        tags,
        params: ServiceParams,
        querystring: ReadQuery,
        response: { 200: ServiceView, 304: Type.Null(), '4xx': Problem },
      },
    },
    (request, reply) => readService(options, request, reply),
  )
}

async function readService(
  { node, instances, bodies, waits, limits }: ServiceRoutesOptions,
  request: FastifyRequest<{ Params: ServiceParams; Querystring: ReadQuery }>,
  reply: FastifyReply,
): Promise<FastifyReply> {
  const { query } = request
  const key = { env: query.env ?? instances.place.env, service: request.params.service }
  const filter = instanceFilter(query, request.headers)
  const waitMs = parseWait(query.wait, limits.waitMaxMs)
  const seen = tagsIn(request.headers['if-none-match'])
  const after = query.after ?? (query.wait === undefined ? undefined : seen[0])
  const send = (body: ServiceBody) => {
    reply.hijack()
    sendService({ node, gap: instances.gap, request: request.raw, response: reply.raw }, body)
    return reply
  }
  if (after !== undefined || query.wait !== undefined) {
    waitOnPurpose(reply.raw)
    const body = await pollService({ waits, bodies }, reply, { key, filter, after, waitMs })
    return body ? send(body) : notModified(reply, bodies.get(instances, key, filter))
  }
  const body = bodies.get(instances, key, filter)
  if (!body.known) throw serviceNotFound(instances, key, body.token)
  return seen.includes(body.token) ? notModified(reply, body) : send(body)
}

function notModified(reply: FastifyReply, body: ServiceBody): FastifyReply {
  return reply.code(304).header('etag', etagOf(body)).header(HEADERS.token, body.token).send()
}
