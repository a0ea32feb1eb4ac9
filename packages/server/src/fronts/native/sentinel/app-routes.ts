/**
 * Routes for the list of Sentinel applications, and for the resources and metrics that nodes read
 * from an application's machines.
 *
 * @module
 */

import {
  checkLimit,
  durationMsOf,
  type SentinelAppList,
  type SentinelHistory,
} from '@rollcall/protocol'
import { Slices } from '@rollcall/runtime'
import { joinInSlices, jsonListPieces } from '../../shared/answers/long-text.ts'
import { route } from '../../shared/declared-routes.ts'
import { JSON_TYPE } from '../../shared/json-type.ts'
import type { Routes } from '../../shared/front.ts'
import { nextOf, pageOf } from '../cursors.ts'

/** A Sentinel client tracks up to 6,000 resources. */
const RESOURCES = { what: 'resources of Sentinel in an answer', usual: 1_000, max: 10_000 }
const CHARTS = { what: 'resources with metrics in an answer', usual: 20, max: 200 }

/** The number of steps that one application counts as in a time slice. */
const APP_STEPS = 32

export const appRoutes: Routes = async (app, { limits, clock }) => {
  route(app, 'GET /sentinel/apps', async ({ operations, query }) => {
    const { search = '' } = query
    const list = ['sentinel', search]
    const { limit, after } = pageOf(query, list, limits.pageMax)
    const apps: SentinelAppList['apps'] = []
    const slices = new Slices(clock)
    for (const summary of operations.sentinel.list({ search, after })) {
      if (slices.isOver(APP_STEPS)) await slices.pause()
      if (!summary) continue
      if (apps.length === limit) return { apps, next: nextOf(apps.at(-1)?.app, list) }
      apps.push(summary)
    }
    return { apps, next: null }
  })

  route(app, 'GET /sentinel/apps/{app}/resources', ({ operations, params, query }) =>
    operations.sentinelTraffic.resources(params.app, withLimit(query, RESOURCES)),
  )

  route(app, 'GET /sentinel/apps/{app}/activity', ({ operations, params, query }) =>
    operations.sentinelTraffic.activity(params.app, withLimit(query, RESOURCES)),
  )

  route(app, 'GET /sentinel/apps/{app}/metrics', ({ operations, params, query }) =>
    operations.sentinelTraffic.metrics(params.app, withLimit(query, CHARTS)),
  )

  route(app, 'GET /sentinel/apps/{app}/metrics/history', async (request, reply) => {
    const { since = '1h', ...query } = withLimit(request.query, CHARTS)
    const wanted = { ...query, sinceMs: durationMsOf(since) ?? 0 }
    const history = await request.operations.sentinelHistory.read(request.params.app, wanted)
    return reply.type(JSON_TYPE).send(await joinInSlices(clock, piecesOf(history)))
  })
}

function* piecesOf({ resources, changes, ...rest }: SentinelHistory): Iterable<string> {
  yield JSON.stringify(rest).slice(0, -1)
  yield* jsonListPieces(resources, (one) => JSON.stringify(one), [',"resources":[', ']'])
  yield* jsonListPieces(changes, (one) => JSON.stringify(one), [',"changes":[', ']}'])
}

function withLimit<Query extends { readonly limit?: number }>(
  query: Query,
  { what, usual, max }: typeof RESOURCES,
): Query & { readonly limit: number } {
  const { limit: wanted = usual } = query
  checkLimit(what, max, wanted)
  return { ...query, limit: wanted }
}
