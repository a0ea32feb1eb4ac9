/**
 * The machines of an application: whether they have the stored rules, and the adoption of their own.
 *
 * @module
 */

import {
  isGatewayKind,
  Name,
  Problem,
  RegistryError,
  SENTINEL_RULE_KINDS,
  SentinelAdoptBody,
  SentinelAdoption,
  SentinelApp,
} from '@rollcall/protocol'
import type { FastifyPluginAsync, FastifyReply, FastifyRequest } from 'fastify'
import { Type, type Static } from 'typebox'
import { mustShareRules } from '../../shared/separate-catalogs.ts'
import { FRESHNESS, readable, tellWritten } from '../catalog-reads.ts'

const closed = { additionalProperties: false } as const
const Params = Type.Object({ app: Name })
const FreshQuery = Type.Object(FRESHNESS, closed)

const SCHEMAS = {
  show: {
    operationId: 'getSentinelApp',
    summary: 'The machines of an application, and whether each has the stored rules',
    tags: ['sentinel'],
    params: Params,
    querystring: FreshQuery,
    response: { 200: SentinelApp, '4xx': Problem },
  },
  adopt: {
    operationId: 'adoptSentinelRules',
    summary: 'Store the rules of a running machine',
    tags: ['sentinel'],
    params: Params,
    querystring: Type.Object({}, closed),
    body: SentinelAdoptBody,
    response: { 200: SentinelAdoption, '4xx': Problem },
  },
}

interface Adopt {
  Params: Static<typeof Params>
  Body: SentinelAdoptBody
}

/** These errors concern one kind, so the other kinds are still adopted. */
const OF_ONE_KIND = ['invalid_argument', 'limit_exceeded', 'revision_conflict']

export const machineRoutes: FastifyPluginAsync = async (app) => {
  app.get<{ Params: Static<typeof Params>; Querystring: Static<typeof FreshQuery> }>(
    '/sentinel/apps/:app',
    { schema: SCHEMAS.show },
    async (request, reply) => {
      await readable(request, reply)
      return request.operations.sentinelMachines.show(request.params.app)
    },
  )

  app.post<Adopt>(
    '/sentinel/apps/:app/adopt',
    { schema: SCHEMAS.adopt, preHandler: mustShareRules },
    (request, reply) => adopt(request, reply),
  )
}

async function adopt(
  request: FastifyRequest<Adopt>,
  reply: FastifyReply,
): Promise<SentinelAdoption> {
  const { operations, params, body } = request
  const { app } = params
  const kinds = SENTINEL_RULE_KINDS.filter((kind) => body.kinds?.includes(kind) ?? true)
  const held = await operations.sentinelMachines.held({ app, machine: body.machine, kinds })
  const adoption: SentinelAdoption = { machine: held.machine, adopted: [], skipped: [] }
  const options = { ifRevision: body.replace === true ? undefined : 0 }
  for (const found of held.kinds) {
    const { kind } = found
    const isLacking = 'reason' in found && found.lacksModule === true && found.isUnread !== true
    // Most machines are no gateways, so an adoption of all kinds does not mention it.
    if (isLacking && isGatewayKind(kind) && !body.kinds) continue
    const skip = (reason: string, failed = false) => adoption.skipped.push({ kind, reason, failed })
    if ('reason' in found) skip(found.reason, found.lacksModule !== true)
    else if (found.rules.length === 0 && !body.kinds) skip('the machine has none')
    else {
      try {
        const written = await operations.catalog.sentinelRules.put(
          { app, kind },
          found.rules,
          options,
        )
        tellWritten(reply, written)
        const { revision = 0, rules = [] } = written.stored ?? {}
        adoption.adopted.push({ app, kind, revision, rules: [...rules] })
      } catch (error) {
        if (!(error instanceof RegistryError && OF_ONE_KIND.includes(error.code))) throw error
        const isStored = error.code === 'revision_conflict'
        skip(
          isStored ? 'rules are already stored; "replace" overwrites them' : error.message,
          !isStored,
        )
      }
    }
  }
  return adoption
}
