/**
 * The stored rules of an application: read, replace, remove, history and rollback.
 *
 * @module
 */

import {
  Name,
  Problem,
  SENTINEL_RULE_KINDS,
  SentinelRollbackBody,
  SentinelRules,
  SentinelRulesBody,
  SentinelRulesHistory,
} from '@rollcall/protocol'
import type { FastifyPluginAsync, FastifyReply } from 'fastify'
import { Type, type Static } from 'typebox'
import type { RulesWritten } from '../../../operations/index.ts'
import { idempotencyOf } from '../../shared/idempotency-key.ts'
import { mustShareRules } from '../../shared/separate-catalogs.ts'
import { FRESHNESS, readable, tellWritten } from '../catalog-reads.ts'

export interface RuleRoutesOptions {
  readonly limits: { readonly catalogBodyMaxBytes: number }
}

const closed = { additionalProperties: false } as const
const PATH = '/sentinel/apps/:app/rules/:kind'

const Params = Type.Object({ app: Name, kind: Type.Enum([...SENTINEL_RULE_KINDS]) })
type Params = Static<typeof Params>
const FreshQuery = Type.Object(FRESHNESS, closed)
const RemoveQuery = Type.Object({ ifRevision: SentinelRulesBody.properties.ifRevision }, closed)

const common = {
  tags: ['sentinel'],
  params: Params,
  querystring: Type.Object({}, closed),
  response: { 200: SentinelRules, '4xx': Problem },
}

const SCHEMAS = {
  get: {
    ...common,
    operationId: 'getSentinelRules',
    summary: 'The stored rules of one kind',
    querystring: FreshQuery,
  },
  history: {
    ...common,
    operationId: 'getSentinelRulesHistory',
    summary: 'The last versions of the rules of one kind',
    querystring: FreshQuery,
    response: { 200: SentinelRulesHistory, '4xx': Problem },
  },
  put: {
    ...common,
    operationId: 'putSentinelRules',
    summary: 'Replace the rules of one kind, on all machines of the application',
    body: SentinelRulesBody,
  },
  remove: {
    ...common,
    operationId: 'deleteSentinelRules',
    summary: 'Stop managing one kind of rules; machines keep those that they have',
    querystring: RemoveQuery,
  },
  rollback: {
    ...common,
    operationId: 'rollBackSentinelRules',
    summary: 'Return to an earlier version of the rules of one kind',
    body: SentinelRollbackBody,
  },
}

interface Read {
  Params: Params
  Querystring: Static<typeof FreshQuery>
}

export const ruleRoutes: FastifyPluginAsync<RuleRoutesOptions> = async (app, { limits }) => {
  app.get<Read>(PATH, { schema: SCHEMAS.get }, async (request, reply) => {
    const { operations, params } = request
    await readable(request, reply)
    return present(params, operations.catalog.sentinelRules.get(params.app, params.kind))
  })

  app.get<Read>(`${PATH}/history`, { schema: SCHEMAS.history }, async (request, reply) => {
    const { operations, params } = request
    await readable(request, reply)
    const versions = operations.catalog.sentinelRules.history(params)
    return {
      ...params,
      versions: versions.map(({ atMs, ...rest }) => ({ ...rest, at: atMs ?? 0 })),
    }
  })

  app.put<{ Params: Params; Body: SentinelRulesBody }>(
    PATH,
    { schema: SCHEMAS.put, preHandler: mustShareRules, bodyLimit: limits.catalogBodyMaxBytes },
    async (request, reply) => {
      const { operations, params, body } = request
      const options = { ifRevision: body.ifRevision, idempotency: idempotencyOf(request) }
      return answer(
        reply,
        params,
        await operations.catalog.sentinelRules.put(params, body.rules, options),
      )
    },
  )

  app.delete<{ Params: Params; Querystring: Static<typeof RemoveQuery> }>(
    PATH,
    { schema: SCHEMAS.remove, preHandler: mustShareRules },
    async (request, reply) => {
      const { operations, params, query } = request
      const options = { ...query, idempotency: idempotencyOf(request) }
      return answer(reply, params, await operations.catalog.sentinelRules.remove(params, options))
    },
  )

  app.post<{ Params: Params; Body: SentinelRollbackBody }>(
    `${PATH}/rollback`,
    { schema: SCHEMAS.rollback, preHandler: mustShareRules },
    async (request, reply) => {
      const { operations, params, body } = request
      const options = { ...body, idempotency: idempotencyOf(request) }
      return answer(reply, params, await operations.catalog.sentinelRules.rollback(params, options))
    },
  )
}

function answer(reply: FastifyReply, params: Params, written: RulesWritten): SentinelRules {
  tellWritten(reply, written)
  return present(params, written.stored)
}

function present({ app, kind }: Params, stored: RulesWritten['stored']): SentinelRules {
  return { app, kind, revision: stored?.revision ?? 0, rules: [...(stored?.rules ?? [])] }
}
