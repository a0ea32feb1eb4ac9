/**
 * Worker groups: create, read, delete.
 *
 * @module
 */

import {
  GROUP_DEFAULTS,
  GroupList,
  GroupSettings,
  GroupView,
  Name,
  Problem,
  Revision,
} from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import { Type, type Static } from 'typebox'
import type { GroupSpec } from '../../operations/index.ts'
import { idempotencyOf } from '../shared/idempotency-key.ts'
import { mustShareCatalog } from '../shared/separate-catalogs.ts'
import { FRESHNESS, readable, tellWritten } from './catalog-reads.ts'
import { PAGING } from './cursors.ts'
import { groupPageOf, groupView } from './group-answers.ts'
import { groupMemberRoutes } from './group-member-routes.ts'
import { groupShardRoutes } from './group-shard-routes.ts'
import type { PollWaits } from '../shared/poll-waits.ts'

const closed = { additionalProperties: false } as const

const GroupParams = Type.Object({ name: Name })
type GroupParams = Static<typeof GroupParams>

const Flag = Type.Optional(Type.Enum(['true']))
const PutQuery = Type.Object(
  {
    ifRevision: Type.Optional(
      Type.Integer({
        ...Revision,
        description: 'Only if the settings have this revision; 0: if the group is new.',
      }),
    ),
  },
  closed,
)
const DeleteQuery = Type.Object({ force: Flag }, closed)
const ListQuery = Type.Object(
  {
    prefix: Type.Optional(
      Type.String({ description: 'Only groups whose name starts with this text.' }),
    ),
    ...PAGING,
    ...FRESHNESS,
  },
  closed,
)
const FreshnessQuery = Type.Object(FRESHNESS, closed)

export interface GroupRoutesOptions {
  readonly waits: PollWaits
  readonly limits: { readonly pageMax: number; readonly waitMaxMs: number }
}

const tags = ['groups']
const params = GroupParams

const SCHEMAS = {
  put: {
    operationId: 'putGroup',
    summary: 'Create a worker group, or replace its settings',
    tags,
    params,
    querystring: PutQuery,
    body: GroupSettings,
    response: { 200: GroupView, 201: GroupView, '4xx': Problem },
  },
  read: {
    operationId: 'getGroup',
    summary: 'A worker group with its members, and why shards have no owner',
    tags,
    params,
    querystring: FreshnessQuery,
    response: { 200: GroupView, '4xx': Problem },
  },
  list: {
    operationId: 'listGroups',
    summary: 'Worker groups, by name',
    tags,
    querystring: ListQuery,
    response: { 200: GroupList, '4xx': Problem },
  },
  delete: {
    operationId: 'deleteGroup',
    summary: 'Delete a worker group',
    tags,
    params,
    querystring: DeleteQuery,
    response: { 204: Type.Null(), '4xx': Problem },
  },
}

export const groupRoutes: FastifyPluginAsync<GroupRoutesOptions> = async (app, options) => {
  const { limits } = options

  app.addHook('preHandler', mustShareCatalog)
  await app.register(groupMemberRoutes, options)
  await app.register(groupShardRoutes, options)

  app.put<{ Params: GroupParams; Querystring: Static<typeof PutQuery>; Body: GroupSettings }>(
    '/groups/:name',
    { schema: SCHEMAS.put },
    async (request, reply): Promise<GroupView> => {
      const { groups } = request.operations.catalog
      const { coordinator } = request.operations
      const {
        params: { name },
        query: { ifRevision },
      } = request
      const idempotency = idempotencyOf(request)
      const written = await groups.put(name, specOf(request.body), { ifRevision, idempotency })
      tellWritten(reply, written)
      void reply.code(written.created ? 201 : 200)
      return groupView({ groups, coordinator }, name)
    },
  )

  app.get<{ Params: GroupParams; Querystring: Static<typeof FreshnessQuery> }>(
    '/groups/:name',
    { schema: SCHEMAS.read },
    async (request, reply): Promise<GroupView> => {
      const { groups } = request.operations.catalog
      const { coordinator } = request.operations
      await readable(request, reply)
      const { name } = request.params
      return groupView({ groups, coordinator }, name)
    },
  )

  app.get<{ Querystring: Static<typeof ListQuery> }>(
    '/groups',
    { schema: SCHEMAS.list },
    async (request, reply) => {
      const { groups } = request.operations.catalog
      const { coordinator } = request.operations
      await readable(request, reply)
      return groupPageOf({ groups, coordinator }, request.query, limits.pageMax)
    },
  )

  app.delete<{ Params: GroupParams; Querystring: Static<typeof DeleteQuery> }>(
    '/groups/:name',
    { schema: SCHEMAS.delete },
    async (request, reply) => {
      const { groups } = request.operations.catalog
      const force = request.query.force !== undefined
      const { name } = request.params
      const idempotency = idempotencyOf(request)
      tellWritten(reply, await groups.delete(name, { force, idempotency }))
      return reply.code(204).send()
    },
  )
}

function specOf({ elastic, ...settings }: GroupSettings): GroupSpec {
  const { cooldownMs, ...defaults } = GROUP_DEFAULTS
  const spec = { ...defaults, ...settings }
  return elastic ? { ...spec, elastic: { cooldownMs, ...elastic } } : spec
}
