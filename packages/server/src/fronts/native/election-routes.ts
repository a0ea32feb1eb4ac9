/**
 * Elections: campaign, proclaim, resign.
 *
 * @module
 */

import {
  CampaignAnswer,
  CampaignBody,
  Problem,
  ProclaimAnswer,
  ProclaimBody,
  ResignBody,
  WAIT_PATTERN,
} from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import { Type, type Static } from 'typebox'
import { waitOnPurpose } from '../../http/request-order.ts'
import { bytesOf } from '../shared/base64.ts'
import { idempotencyOf } from '../shared/idempotency-key.ts'
import { mustShareCatalog } from '../shared/separate-catalogs.ts'
import { tellWritten } from './catalog-reads.ts'
import { ElectionParams, electionReads, type ElectionReadsOptions } from './election-reads.ts'
import { presentLeader } from './present-election.ts'
import { pollPosition } from './long-polls.ts'
import { parseWait } from './wait.ts'

const closed = { additionalProperties: false } as const

const CampaignQuery = Type.Object(
  {
    wait: Type.Optional(
      Type.String({ pattern: WAIT_PATTERN, description: 'How long to wait for the lead: `30s`.' }),
    ),
  },
  closed,
)
const NoQuery = Type.Object({}, closed)

const tags = ['elections']
const params = ElectionParams

const SCHEMAS = {
  campaign: {
    operationId: 'campaign',
    summary: 'Join an election, and wait for the lead',
    tags,
    params,
    querystring: CampaignQuery,
    body: CampaignBody,
    response: { 200: CampaignAnswer, '4xx': Problem },
  },
  proclaim: {
    operationId: 'proclaim',
    summary: 'Change the value of the leader',
    tags,
    params,
    querystring: NoQuery,
    body: ProclaimBody,
    response: { 200: ProclaimAnswer, '4xx': Problem },
  },
  resign: {
    operationId: 'resign',
    summary: 'Leave an election',
    tags,
    params,
    querystring: NoQuery,
    body: ResignBody,
    response: { 204: Type.Null(), '4xx': Problem },
  },
}

const NO_VALUE = new Uint8Array()

export const electionRoutes: FastifyPluginAsync<ElectionReadsOptions> = async (app, options) => {
  const { limits } = options
  app.addHook('preHandler', mustShareCatalog)

  app.post<{
    Params: ElectionParams
    Querystring: Static<typeof CampaignQuery>
    Body: CampaignBody
  }>('/elections/:name/campaign', { schema: SCHEMAS.campaign }, async (request, reply) => {
    const { leaders } = request.operations.catalog
    const { name } = request.params
    const { candidate, lease, valueBase64 } = request.body
    const value = valueBase64 === undefined ? NO_VALUE : valueOf(valueBase64)
    const waitMs = parseWait(request.query.wait, limits.waitMaxMs)
    if (waitMs > 0) waitOnPurpose(reply.raw)
    const idempotency = idempotencyOf(request)
    const { token } = await leaders.enter({ name, candidate, lease, value, idempotency })
    const place = { name, candidate, lease, token }
    const poll = { queues: leaders, place, waitMs, keepsPlace: true }
    const position = await pollPosition(options.waits, reply, poll)
    const leader = presentLeader(leaders.first(name))
    return { name, candidate, leading: position === 0, token, position, leader }
  })

  app.post<{ Params: ElectionParams; Body: ProclaimBody }>(
    '/elections/:name/proclaim',
    { schema: SCHEMAS.proclaim },
    async (request, reply): Promise<ProclaimAnswer> => {
      const { leaders } = request.operations.catalog
      const { valueBase64, ...place } = { ...request.params, ...request.body }
      const value = valueOf(valueBase64)
      const idempotency = idempotencyOf(request)
      const written = await leaders.proclaim({ ...place, value, idempotency })
      tellWritten(reply, written)
      return { token: place.token, modRevision: written.revision }
    },
  )

  app.post<{ Params: ElectionParams; Body: ResignBody }>(
    '/elections/:name/resign',
    { schema: SCHEMAS.resign },
    async (request, reply) => {
      const { leaders } = request.operations.catalog
      const place = { ...request.params, ...request.body }
      tellWritten(reply, await leaders.leave({ ...place, idempotency: idempotencyOf(request) }))
      return reply.code(204).send()
    },
  )

  await app.register(electionReads, options)
}

function valueOf(valueBase64: string): Uint8Array {
  return bytesOf(valueBase64, 'body.valueBase64')
}
