/**
 * Writes of many resources in one transaction: replace, batch, move, copy. Also the two reads that
 * prepare a batch: its check, and the placement of machines.
 *
 * @module
 */

import {
  BatchAnswer,
  BatchBody,
  BatchCheck,
  PlacementAnswer,
  PlacementBody,
  Problem,
  ReplaceAnswer,
  ReplaceBody,
  TransferAnswer,
  TransferBody,
} from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import { Type, type Static } from 'typebox'
import { tellWritten } from './catalog-reads.ts'
import { idempotencyOf } from '../shared/idempotency-key.ts'
import { presentResource } from '../shared/present-resources.ts'
import { isTemplate, NS, ResourceTypeParam, TEMPLATE } from './resource-params.ts'

const closed = { additionalProperties: false } as const

const TypeParams = Type.Object({ type: ResourceTypeParam })
type TypeParams = Static<typeof TypeParams>
const PlaceQuery = Type.Object({ ns: NS, template: TEMPLATE }, closed)
const BatchQuery = Type.Object({ template: TEMPLATE }, closed)
const NoQuery = Type.Object({}, closed)

const tags = ['resources']
const params = TypeParams
const querystring = NoQuery

const SCHEMAS = {
  replace: {
    operationId: 'replaceResources',
    summary: 'Replace all resources of a type in a namespace',
    tags,
    params,
    querystring: PlaceQuery,
    body: ReplaceBody,
    response: { 200: ReplaceAnswer, '4xx': Problem },
  },
  batch: {
    operationId: 'batchResources',
    summary: 'Add, update and delete up to 4,000 resources in one transaction',
    tags,
    params,
    querystring: BatchQuery,
    body: BatchBody,
    response: { 200: BatchAnswer, '4xx': Problem },
  },
  check: {
    operationId: 'checkResources',
    summary: 'List the operations that a batch would reject, without writing',
    tags,
    params,
    querystring,
    body: BatchBody,
    response: { 200: BatchCheck, '4xx': Problem },
  },
  placements: {
    operationId: 'findPlacements',
    summary: 'Find the leaves whose rules match hostnames, without writing',
    tags,
    querystring,
    body: PlacementBody,
    response: { 200: PlacementAnswer, '4xx': Problem },
  },
  move: {
    operationId: 'moveResources',
    summary: 'Move resources to another namespace; they keep their ids',
    tags,
    params,
    querystring,
    body: TransferBody,
    response: { 200: TransferAnswer, '4xx': Problem },
  },
  copy: {
    operationId: 'copyResources',
    summary: 'Copy resources to another namespace; the copies get new ids',
    tags,
    params,
    querystring,
    body: TransferBody,
    response: { 200: TransferAnswer, '4xx': Problem },
  },
}

const LIST = '/resources/:type'
/** Resources whose id is `batch`, `check`, `move` or `copy` stay reachable. */
const config = { sharesPathWith: '/resources/:type/:id' }

export const resourceBulkRoutes: FastifyPluginAsync = async (app) => {
  app.put<{ Params: TypeParams; Querystring: Static<typeof PlaceQuery>; Body: ReplaceBody }>(
    LIST,
    { schema: SCHEMAS.replace },
    async (request, reply): Promise<ReplaceAnswer> => {
      const { resources } = request.operations.catalog
      const { ns, template } = request.query
      const { resources: given, ifRevision } = request.body
      const idempotency = idempotencyOf(request)
      const place = { type: request.params.type, ns, template: isTemplate(template) }
      const written = await resources.replace(place, given, { ifRevision, idempotency })
      tellWritten(reply, written)
      return { revision: written.revision, ids: written.resources.map(({ id }) => id) }
    },
  )

  app.post<{ Params: TypeParams; Querystring: Static<typeof BatchQuery>; Body: BatchBody }>(
    `${LIST}/batch`,
    { schema: SCHEMAS.batch, config },
    async (request, reply): Promise<BatchAnswer> => {
      const { resources } = request.operations.catalog
      const { ops } = request.body
      const template = isTemplate(request.query.template)
      const idempotency = idempotencyOf(request)
      const written = await resources.batch(request.params.type, ops, { template, idempotency })
      tellWritten(reply, written)
      return { revision: written.revision, results: written.resources.map(presentResource) }
    },
  )

  app.post<{ Params: TypeParams; Body: BatchBody }>(
    `${LIST}/check`,
    { schema: SCHEMAS.check, config },
    async ({ operations, params: { type }, body }): Promise<BatchCheck> => {
      const found = await operations.catalog.resources.check(type, body.ops)
      return {
        problems: found.map(({ index, error }) => ({
          index,
          code: error.code,
          detail: error.message,
        })),
      }
    },
  )

  app.post<{ Body: PlacementBody }>(
    '/placements',
    { schema: SCHEMAS.placements },
    async ({ operations, body }) => ({
      namespaces: await operations.catalog.machines.placements(body.hostnames),
    }),
  )

  for (const kind of ['move', 'copy'] as const) {
    app.post<{ Params: TypeParams; Body: TransferBody }>(
      `${LIST}/${kind}`,
      { schema: SCHEMAS[kind], config },
      async (request, reply): Promise<TransferAnswer> => {
        const { resources } = request.operations.catalog
        const idempotency = idempotencyOf(request)
        const transfer = { type: request.params.type, ...request.body }
        const written = await resources[kind](transfer, { idempotency })
        tellWritten(reply, written)
        return { revision: written.revision, resources: written.resources.map(presentResource) }
      },
    )
  }
}
