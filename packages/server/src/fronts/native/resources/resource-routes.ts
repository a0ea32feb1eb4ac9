/**
 * Resources, one at a time and as lists.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { API_BASE, RegistryError, type Resource, type ResourceRows } from '@rollcall/protocol'
import { invariant } from '@rollcall/runtime'
import type { FastifyPluginAsync } from 'fastify'
import type { ResourcePlace, ResourceWritten } from '../../../operations/index.ts'
import {
  NO_CONTENT,
  route,
  WithStatus,
  NOT_MODIFIED,
  type RequestTo,
} from '../../shared/declared-routes.ts'
import type { Routes } from '../../shared/front.ts'
import { readRoute } from '../catalog-reads.ts'
import { commitChange } from './history-routes.ts'
import { presentResource } from './present-resources.ts'
import { nextOf, pageOf } from '../cursors.ts'

export const resourceRoutes: Routes = async (app, options) => {
  const { limits } = options

  readRoute(app, 'GET /resources/{type}', ({ operations, params: { type }, query }) => {
    const { resources } = operations.catalog
    const { ns = '' } = query
    const template = isTemplate(query.template)
    const list = ['resources', type, ns, template]
    const page = resources.list({ type, ns, template, ...pageOf(query, list, limits.pageMax) })
    return { resources: page.resources.map(presentResource), next: nextOf(page.next, list) }
  })

  route(app, 'POST /resources/{type}', async ({ operations, params, query, body }, reply) => {
    const place = { type: params.type, ns: query.ns, template: isTemplate(query.template) }
    const written = await commitChange(reply, (how) =>
      operations.catalog.resources.add(place, body, how),
    )
    const [added] = written.resources
    invariant(added !== undefined, 'The catalog added a resource but returned none.')
    const resource = presentResource(added)
    void reply.header('location', locationOf(resource, place))
    return new WithStatus(201, resource)
  })

  readRoute(app, 'GET /resources/{type}/{id}', (request) => {
    const { type, id, ns, template } = targetOf(request)
    const rows = request.operations.catalog.resources.byId(type, id, { ns, template })
    if (rows.length === 0) throw resourceNotFound(type, id, ns)
    return oneOrAll(rows, ns)
  })

  route(app, 'PATCH /resources/{type}/{id}', async (request, reply) => {
    const { resources } = request.operations.catalog
    const { properties, ifRevision } = request.body
    const target = targetOf(request)
    const written = await commitChange(reply, (how) =>
      resources.merge(target, properties, { ifRevision, ...how }),
    )
    return oneOrAll(written.resources, target.ns)
  })

  route(app, 'DELETE /resources/{type}/{id}', async (request, reply) => {
    const { resources } = request.operations.catalog
    await commitChange(reply, (how) => resources.delete(targetOf(request), how))
    return NO_CONTENT
  })
}

export function isTemplate(template: string | undefined): boolean {
  return template === '1'
}

type Targeted = RequestTo<'DELETE /resources/{type}/{id}'>

function targetOf({ params: { type, id }, query: { ns, template } }: Targeted) {
  return { type, id, ns, template: isTemplate(template) }
}

function locationOf({ type, id }: Resource, { ns, template }: ResourcePlace): string {
  const [ofType, ofId, ofPlace] = [type, id, ns].map(encodeURIComponent)
  return `${API_BASE}/resources/${ofType}/${ofId}?ns=${ofPlace}${template ? '&template=1' : ''}`
}

type Rows = ResourceWritten['resources']

function oneOrAll(rows: Rows, ns: string | undefined): Resource | ResourceRows {
  const presented = rows.map(presentResource).sort(byPlace)
  const [first] = presented
  return ns !== undefined && first ? first : { resources: presented }
}

function byPlace(one: Resource, other: Resource): number {
  return one.ns < other.ns ? -1 : 1
}

function resourceNotFound(type: string, id: string, ns: string | undefined): RegistryError {
  const where = ns === undefined ? '' : ` in the namespace "${ns}"`
  const message = `There is no ${type} "${id}"${where}; it may have moved, so search for it.`
  const details = { type, id, ...(ns !== undefined && { ns }) }
  return new RegistryError('resource_not_found', message, { details })
}

/** Serves the rules for a machine's agent. Each agent polls every few seconds. */
export const agentRuleRoutes: FastifyPluginAsync = async (app) => {
  readRoute(app, 'GET /agent-rules', ({ operations, query: { hostname, after } }) => {
    const { namespaces, guests, rules } = operations.catalog.machines.agentRules(hostname)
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
