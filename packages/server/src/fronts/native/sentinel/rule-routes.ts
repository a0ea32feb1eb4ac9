/**
 * The stored rules of an application: read, replace, remove, history and rollback.
 *
 * @module
 */

import type { SentinelRules } from '@rollcall/protocol'
import type { RulesWritten } from '../../../operations/index.ts'
import { route } from '../../shared/declared-routes.ts'
import type { Routes } from '../../shared/front.ts'
import { mustShareRules } from '../../shared/separate-catalogs.ts'
import { commit, readRoute } from '../catalog-reads.ts'

type Params = Pick<SentinelRules, 'app' | 'kind'>

export const ruleRoutes: Routes = async (app, { limits }) => {
  readRoute(app, 'GET /sentinel/apps/{app}/rules/{kind}', ({ operations, params }) =>
    presentRules(params, operations.catalog.sentinelRules.get(params.app, params.kind)),
  )

  readRoute(app, 'GET /sentinel/apps/{app}/rules/{kind}/history', ({ operations, params }) => {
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
    handle: async ({ operations: { catalog }, params, body }, reply) => {
      const { stored } = await commit(reply, (how) =>
        catalog.sentinelRules.put(params, body.rules, { ifRevision: body.ifRevision, ...how }),
      )
      return presentRules(params, stored)
    },
  })

  route(app, 'DELETE /sentinel/apps/{app}/rules/{kind}', {
    preHandler: mustShareRules,
    handle: async ({ operations: { catalog }, params, query }, reply) => {
      const { stored } = await commit(reply, (how) =>
        catalog.sentinelRules.remove(params, { ...query, ...how }),
      )
      return presentRules(params, stored)
    },
  })

  route(app, 'POST /sentinel/apps/{app}/rules/{kind}/rollback', {
    preHandler: mustShareRules,
    handle: async ({ operations: { catalog }, params, body }, reply) => {
      const { stored } = await commit(reply, (how) =>
        catalog.sentinelRules.rollback(params, { ...body, ...how }),
      )
      return presentRules(params, stored)
    },
  })
}

function presentRules({ app, kind }: Params, stored: RulesWritten['stored']): SentinelRules {
  return { app, kind, revision: stored?.revision ?? 0, rules: [...(stored?.rules ?? [])] }
}
