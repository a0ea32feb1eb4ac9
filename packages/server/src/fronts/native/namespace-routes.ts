/**
 * Namespaces: reading the tree, and creating, changing and deleting a namespace.
 *
 * @module
 */

import {
  API_BASE,
  Namespace,
  NamespacePatch,
  NamespaceTree,
  NewNamespace,
  Problem,
} from '@rollcall/protocol'
import type { FastifyPluginAsync, FastifyReply, FastifyRequest } from 'fastify'
import { Type, type Static } from 'typebox'
import { FRESHNESS, readable, tellWritten } from './catalog-reads.ts'
import { idempotencyOf } from '../shared/idempotency-key.ts'
import { presentNamespace, presentTree } from '../shared/present-resources.ts'

const closed = { additionalProperties: false } as const

const PathParams = Type.Object({
  '*': Type.String({
    title: 'path',
    description: 'Names from the root down, separated by slashes: `product/server`.',
  }),
})
/** The path is absent in the separate route of the root. */
interface PathParams {
  readonly '*'?: string
}

const TreeQuery = Type.Object(
  {
    depth: Type.Optional(
      Type.Integer({
        minimum: 0,
        description: 'How many levels of children to return; 0: none. Default 1.',
      }),
    ),
    ...FRESHNESS,
  },
  closed,
)
type TreeQuery = Static<typeof TreeQuery>
const NoQuery = Type.Object({}, closed)

const tags = ['namespaces']
const params = PathParams
const querystring = NoQuery

const READ = {
  tags,
  querystring: TreeQuery,
  response: { 200: NamespaceTree, '4xx': Problem },
}
const CREATE = {
  tags,
  querystring,
  body: NewNamespace,
  response: { 201: Namespace, '4xx': Problem },
}
const CHANGE = {
  operationId: 'changeNamespace',
  summary: 'Rename, move or describe a namespace, together with everything below it',
  tags,
  querystring,
  body: NamespacePatch,
  response: { 200: Namespace, '4xx': Problem },
}
const REMOVE = {
  operationId: 'deleteNamespace',
  summary: 'Delete a namespace that holds neither namespaces nor machines',
  tags,
  querystring,
  response: { 204: Type.Null(), '4xx': Problem },
}

const ROOT = '/namespaces'
const PATH = '/namespaces/*'

export const namespaceRoutes: FastifyPluginAsync = async (app) => {
  type Reading = FastifyRequest<{ Params: PathParams; Querystring: TreeQuery }>
  const read = async (request: Reading, reply: FastifyReply): Promise<NamespaceTree> => {
    const { namespaces } = request.operations.catalog
    await readable(request, reply)
    const { depth = 1 } = request.query
    return presentTree(namespaces.tree(pathOf(request), depth))
  }
  app.get<{ Params: PathParams; Querystring: TreeQuery }>(
    ROOT,
    {
      schema: {
        ...READ,
        operationId: 'getRootNamespace',
        summary: 'The root namespace and its children',
      },
    },
    read,
  )
  app.get<{ Params: PathParams; Querystring: TreeQuery }>(
    PATH,
    {
      schema: {
        ...READ,
        operationId: 'getNamespace',
        summary: 'A namespace and its children',
        params,
      },
    },
    read,
  )

  type Creation = FastifyRequest<{ Params: PathParams; Body: NewNamespace }>
  const create = async (request: Creation, reply: FastifyReply): Promise<FastifyReply> => {
    const { namespaces } = request.operations.catalog
    const idempotency = idempotencyOf(request)
    const written = await namespaces.create(pathOf(request), request.body, { idempotency })
    tellWritten(reply, written)
    const namespace = presentNamespace(written.namespace)
    return reply.code(201).header('location', locationOf(namespace.path)).send(namespace)
  }
  app.post<{ Params: PathParams; Body: NewNamespace }>(
    ROOT,
    {
      schema: {
        ...CREATE,
        operationId: 'createTopNamespace',
        summary: 'Create a namespace below the root',
      },
    },
    create,
  )
  app.post<{ Params: PathParams; Body: NewNamespace }>(
    PATH,
    {
      schema: {
        ...CREATE,
        operationId: 'createNamespace',
        summary: 'Create a namespace below another',
        params,
      },
    },
    create,
  )

  await app.register(changeRoutes)
}

const changeRoutes: FastifyPluginAsync = async (app) => {
  // The catalog rejects a change of the root with an error that explains why.
  for (const [path, shown] of [
    [PATH, { params }],
    [ROOT, { hide: true }],
  ] as const) {
    app.patch<{ Params: PathParams; Body: NamespacePatch }>(
      path,
      { schema: { ...CHANGE, ...shown } },
      async (request, reply) => {
        const { namespaces } = request.operations.catalog
        const idempotency = idempotencyOf(request)
        const written = await namespaces.change(pathOf(request), request.body, { idempotency })
        tellWritten(reply, written)
        return presentNamespace(written.namespace)
      },
    )
    app.delete<{ Params: PathParams }>(
      path,
      { schema: { ...REMOVE, ...shown } },
      async (request, reply) => {
        const { namespaces } = request.operations.catalog
        const idempotency = idempotencyOf(request)
        tellWritten(reply, await namespaces.delete(pathOf(request), { idempotency }))
        return reply.code(204).send()
      },
    )
  }
}

function pathOf({ params: { '*': path = '' } }: { readonly params: PathParams }): string {
  return path
}

function locationOf(path: string): string {
  return `${API_BASE}${ROOT}/${path}`
}
