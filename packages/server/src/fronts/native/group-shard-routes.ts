/**
 * The shards of worker groups, and their checkpoints.
 *
 * @module
 */

import {
  CheckpointBody,
  CheckpointView,
  HEADERS,
  invalidArgument,
  Name,
  Problem,
  ShardList,
} from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import { Type, type Static } from 'typebox'
import { bytesOf } from '../shared/base64.ts'
import { FRESHNESS, readable, tellWritten } from './catalog-reads.ts'
import { PAGING } from './cursors.ts'
import { shardPageOf } from './group-answers.ts'

const closed = { additionalProperties: false } as const

const GroupParams = Type.Object({ name: Name })
type GroupParams = Static<typeof GroupParams>
const ShardParams = Type.Object({ ...GroupParams.properties, shard: Type.String({ minLength: 1 }) })
type ShardParams = Static<typeof ShardParams>

const ShardQuery = Type.Object(
  { unassigned: Type.Optional(Type.Enum(['true'])), ...PAGING, ...FRESHNESS },
  closed,
)
const FreshnessQuery = Type.Object(FRESHNESS, closed)
const NoQuery = Type.Object({}, closed)

const tags = ['groups']

const SCHEMAS = {
  shards: {
    operationId: 'listShards',
    summary: 'The shards of a worker group with their owners, by id',
    tags,
    params: GroupParams,
    querystring: ShardQuery,
    response: { 200: ShardList, '4xx': Problem },
  },
  save: {
    operationId: 'saveCheckpoint',
    summary: 'Store a checkpoint for the next owner of a shard',
    tags,
    params: ShardParams,
    querystring: NoQuery,
    body: CheckpointBody,
    response: { 204: Type.Null(), '4xx': Problem },
  },
  checkpoint: {
    operationId: 'getCheckpoint',
    summary: 'The checkpoint of a shard',
    tags,
    params: ShardParams,
    querystring: FreshnessQuery,
    response: { 200: CheckpointView, 204: Type.Null(), '4xx': Problem },
  },
}

export const groupShardRoutes: FastifyPluginAsync<{
  readonly limits: { readonly pageMax: number }
}> = async (app, options) => {
  const { limits } = options

  app.get<{ Params: GroupParams; Querystring: Static<typeof ShardQuery> }>(
    '/groups/:name/shards',
    { schema: SCHEMAS.shards },
    async (request, reply) => {
      const { groups } = request.operations.catalog
      const { coordinator } = request.operations
      await readable(request, reply)
      const { name } = request.params
      const group = groups.get(name)
      const plan = coordinator.planOf(group)
      return shardPageOf({ name, group, plan }, request.query, limits.pageMax)
    },
  )

  app.put<{ Params: ShardParams; Body: CheckpointBody }>(
    '/groups/:name/shards/:shard/checkpoint',
    { schema: SCHEMAS.save },
    async ({ operations, params: { name: group, shard }, body, headers }, reply) => {
      const { dataBase64, ...owner } = body
      const data = bytesOf(dataBase64, 'body.dataBase64')
      const sequence = sequenceOf(headers[HEADERS.sequence])
      tellWritten(
        reply,
        await operations.catalog.groups.saveCheckpoint({ ...owner, group, shard, data, sequence }),
      )
      return reply.code(204).send()
    },
  )

  app.get<{ Params: ShardParams; Querystring: Static<typeof FreshnessQuery> }>(
    '/groups/:name/shards/:shard/checkpoint',
    { schema: SCHEMAS.checkpoint },
    async (request, reply) => {
      const { groups } = request.operations.catalog
      await readable(request, reply)
      const { name, shard } = request.params
      const checkpoint = groups.get(name).checkpoints.get(shard)
      if (!checkpoint) return reply.code(204).send()
      return { token: checkpoint.token, dataBase64: checkpoint.dataBase64 } satisfies CheckpointView
    },
  )
}

/** It is a header, because nodes of 0.2.0 refuse a body with another field. */
function sequenceOf(header: string | string[] | undefined): number | undefined {
  if (header === undefined) return undefined
  if (typeof header === 'string' && /^\d{1,15}$/.test(header)) return Number(header)
  const message = 'X-Rollcall-Sequence must be a whole number, such as 7.'
  throw invalidArgument(message, { field: `headers.${HEADERS.sequence}` })
}
