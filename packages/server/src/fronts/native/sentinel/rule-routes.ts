/**
 * The stored rules of an application: read, replace, remove, history and rollback.
 *
 * @module
 */

import type { SentinelRules } from '@rollcall/protocol'
import type { FastifyPluginAsync, FastifyReply } from 'fastify'
import type { RulesWritten } from '../../../operations/index.ts'
import { route } from '../../shared/declared-routes.ts'
import { idempotencyOf } from '../idempotency-key.ts'
import { mustShareRules } from '../../shared/separate-catalogs.ts'
import { readable, tellWritten } from '../catalog-reads.ts'
import type { NativeOptions } from '../options.ts'

type Params = Pick<SentinelRules, 'app' | 'kind'>

export const ruleRoutes: FastifyPluginAsync<NativeOptions> = async (app, { limits }) => {
  route(app, 'GET /sentinel/apps/{app}/rules/{kind}', async (request, reply) => {
    const { operations, params } = request
    await readable(request, reply)
    return presentRules(params, operations.catalog.sentinelRules.get(params.app, params.kind))
  })

  route(app, 'GET /sentinel/apps/{app}/rules/{kind}/history', async (request, reply) => {
    const { operations, params } = request
    await readable(request, reply)
    const versions = operations.catalog.sentinelRules.history(params)
    return {
      ...params,
      versions: versions.map(({ atMs, bearer, ...rest }) => ({
        ...rest,
        ...bearer,
        at: atMs ?? 0,
      })),
    }
  })

  route(app, 'PUT /sentinel/apps/{app}/rules/{kind}', {
    preHandler: mustShareRules,
    bodyLimit: limits.catalogBodyMaxBytes,
    handle: async (request, reply) => {
      const { operations, params, body } = request
      const options = { ifRevision: body.ifRevision, idempotency: idempotencyOf(request) }
      return answer(
        reply,
        params,
        await operations.catalog.sentinelRules.put(params, body.rules, options),
      )
    },
  })

  route(app, 'DELETE /sentinel/apps/{app}/rules/{kind}', {
    preHandler: mustShareRules,
    handle: async (request, reply) => {
      const { operations, params, query } = request
      const options = { ...query, idempotency: idempotencyOf(request) }
      return answer(reply, params, await operations.catalog.sentinelRules.remove(params, options))
    },
  })

  route(app, 'POST /sentinel/apps/{app}/rules/{kind}/rollback', {
    preHandler: mustShareRules,
    handle: async (request, reply) => {
      const { operations, params, body } = request
      const options = { ...body, idempotency: idempotencyOf(request) }
      return answer(reply, params, await operations.catalog.sentinelRules.rollback(params, options))
    },
  })
}

function answer(reply: FastifyReply, params: Params, written: RulesWritten): SentinelRules {
  tellWritten(reply, written)
  return presentRules(params, written.stored)
}

function presentRules({ app, kind }: Params, stored: RulesWritten['stored']): SentinelRules {
  return { app, kind, revision: stored?.revision ?? 0, rules: [...(stored?.rules ?? [])] }
}
