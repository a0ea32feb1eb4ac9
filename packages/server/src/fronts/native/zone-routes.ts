/**
 * The removal of another zone.
 *
 * @module
 */

import { Name, Problem } from '@rollcall/protocol'
import type { Logger } from '@rollcall/runtime'
import type { FastifyPluginAsync } from 'fastify'
import { Type, type Static } from 'typebox'
import type { Readiness } from '../../http/readiness.ts'
import { requesterOf } from '../../http/requester.ts'

export interface ZoneRoutesOptions {
  readonly readiness: Readiness
  readonly log: Logger
}

const params = Type.Object({ zone: Name })
const schema = {
  operationId: 'removeZone',
  summary: 'Remove a zone that was shut down, with its instances',
  tags: ['cluster'],
  params,
  querystring: Type.Object({}, { additionalProperties: false }),
  response: { 204: Type.Null(), '4xx': Problem },
}

export const zoneRoutes: FastifyPluginAsync<ZoneRoutesOptions> = async (
  app,
  { readiness, log },
) => {
  app.addHook('onRequest', async () => readiness.check())
  app.delete<{ Params: Static<typeof params> }>(
    '/cluster/zones/:zone',
    { schema },
    (request, reply) => {
      const { cluster } = request.operations
      const { zone } = request.params
      cluster.removeZone(zone)
      log.info({ zone, ...requesterOf(request.raw) }, 'removed a zone')
      return reply.code(204).send()
    },
  )
}
