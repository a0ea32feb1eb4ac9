/**
 * The rules for the agent of a machine. Each agent asks every few seconds.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import type { FastifyPluginAsync } from 'fastify'
import { NOT_MODIFIED, route } from '../../shared/declared-routes.ts'
import { presentResource } from './present-resources.ts'
import { readable } from '../catalog-reads.ts'

export const agentRuleRoutes: FastifyPluginAsync = async (app) => {
  route(app, 'GET /agent-rules', async (request, reply) => {
    await readable(request, reply)
    const { hostname, after } = request.query
    const { namespaces, guests, rules } = request.operations.catalog.machines.agentRules(hostname)
    const state = [namespaces, ...guests, rules.map(({ ns, id, revision }) => [ns, id, revision])]
    const token = createHash('sha256').update(JSON.stringify(state)).digest('base64url')
    if (token === after) return NOT_MODIFIED
    return {
      namespaces,
      ...(guests.length > 0 && { guests }),
      rules: rules.map((rule) => presentResource(rule)),
      token,
    }
  })
}
