/**
 * Namespaces: reading the tree, and creating, changing and deleting a namespace.
 *
 * @module
 */

import { API_BASE, NamespacePatch, type Namespace, type NamespaceTree } from '@rollcall/protocol'
import type { FastifyPluginAsync, FastifyReply } from 'fastify'
import { Type } from 'typebox'
import { NO_CONTENT, route, WithStatus, type RequestTo } from '../../shared/declared-routes.ts'
import { idempotencyOf } from '../idempotency-key.ts'
import { presentNamespace, presentTree } from './present-resources.ts'
import { commit, readRoute, tellWritten } from '../catalog-reads.ts'

/** Unlike lodastack's protocol, this API lets an empty leaf get a child. */
const mayBranch = (): boolean => true

export const namespaceRoutes: FastifyPluginAsync = async (app) => {
  readRoute(app, 'GET /namespaces', (request) => read('', request))
  readRoute(app, 'GET /namespaces/{path}', (request) => read(request.params['*'], request))
  route(app, 'POST /namespaces', (request, reply) => create('', request, reply))
  route(app, 'POST /namespaces/{path}', (request, reply) =>
    create(request.params['*'], request, reply),
  )

  route(app, 'PATCH /namespaces/{path}', async ({ operations, params, body }, reply) => {
    const written = await commit(reply, (how) =>
      operations.catalog.namespaces.change(params['*'], body, { ...how, mayBranch }),
    )
    return presentNamespace(written.namespace)
  })

  route(app, 'DELETE /namespaces/{path}', async ({ operations, params }, reply) => {
    await commit(reply, (how) => operations.catalog.namespaces.delete(params['*'], how))
    return NO_CONTENT
  })

  // These two routes never succeed, so the API does not declare them. The catalog rejects a change
  // to the root with an error that explains why.
  const schema = { querystring: Type.Object({}, { additionalProperties: false }) }
  app.patch<{ Body: NamespacePatch }>(
    '/namespaces',
    { schema: { ...schema, body: NamespacePatch } },
    (request) =>
      request.operations.catalog.namespaces.change('', request.body, {
        idempotency: idempotencyOf(request),
      }),
  )
  app.delete('/namespaces', { schema }, (request) =>
    request.operations.catalog.namespaces.delete('', { idempotency: idempotencyOf(request) }),
  )
}

function read(path: string, { operations, query }: RequestTo<'GET /namespaces'>): NamespaceTree {
  return presentTree(operations.catalog.namespaces.tree(path, query.depth ?? 1))
}

async function create(
  parent: string,
  request: RequestTo<'POST /namespaces'>,
  reply: FastifyReply,
): Promise<WithStatus<201, Namespace>> {
  const { namespaces } = request.operations.catalog
  const idempotency = idempotencyOf(request)
  const written = await namespaces.create(parent, request.body, { idempotency, mayBranch })
  tellWritten(reply, written)
  const namespace = presentNamespace(written.namespace)
  void reply.header('location', `${API_BASE}/namespaces/${encodeURI(namespace.path)}`)
  return new WithStatus(201, namespace)
}
