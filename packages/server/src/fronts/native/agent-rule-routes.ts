/**
 * The rules for the agent of a machine. Each agent asks every few seconds.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { AgentRuleList, Name, Problem } from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import { Type, type Static } from 'typebox'
import { presentResource } from '../shared/present-resources.ts'
import { FRESHNESS, readable } from './catalog-reads.ts'

const RulesQuery = Type.Object(
  {
    hostname: Name,
    after: Type.Optional(
      Type.String({ maxLength: 64, description: 'The `token` of an earlier answer.' }),
    ),
    ...FRESHNESS,
  },
  { additionalProperties: false },
)
type RulesQuery = Static<typeof RulesQuery>

const SCHEMA = {
  operationId: 'listAgentRules',
  summary: 'The resources of the type agent-rule in the namespaces of a machine',
  tags: ['resources'],
  querystring: RulesQuery,
  response: {
    200: AgentRuleList,
    304: Type.Null({ description: 'Nothing has changed since `after`.' }),
    '4xx': Problem,
  },
}

export const agentRuleRoutes: FastifyPluginAsync = async (app) => {
  app.get<{ Querystring: RulesQuery }>(
    '/agent-rules',
    { schema: SCHEMA },
    async (request, reply) => {
      await readable(request, reply)
      const { hostname, after } = request.query
      const { namespaces, guests, rules } = request.operations.catalog.machines.agentRules(hostname)
      const state = [namespaces, ...guests, rules.map(({ ns, id, revision }) => [ns, id, revision])]
      const token = createHash('sha256').update(JSON.stringify(state)).digest('base64url')
      if (token === after) return reply.code(304).send()
      return {
        namespaces,
        ...(guests.length > 0 && { guests }),
        rules: rules.map((rule) => presentResource(rule)),
        token,
      }
    },
  )
}
