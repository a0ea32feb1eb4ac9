/**
 * The list of Sentinel's applications, and the resources and metrics that nodes read from the
 * machines of one.
 *
 * @module
 */

import { limitExceeded, type SentinelAppList } from '@rollcall/protocol'
import { Slices } from '@rollcall/runtime'
import type { FastifyPluginAsync } from 'fastify'
import { route } from '../../shared/declared-routes.ts'
import { nextOf, pageOf } from '../cursors.ts'
import type { NativeOptions } from '../options.ts'

/** A client of Sentinel tracks up to 6,000 resources. */
const RESOURCES = { what: 'resources of Sentinel in an answer', usual: 1_000, max: 10_000 }
const CHARTS = { what: 'resources with metrics in an answer', usual: 20, max: 200 }

/** The steps of a slice that an application counts as. */
const APP_STEPS = 32

export const appRoutes: FastifyPluginAsync<NativeOptions> = async (app, { limits, clock }) => {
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

  route(app, 'GET /sentinel/apps/{app}/metrics', ({ operations, params, query }) =>
    operations.sentinelTraffic.metrics(params.app, withLimit(query, CHARTS)),
  )
}

function withLimit<Query extends { readonly limit?: number }>(
  query: Query,
  { what, usual, max }: typeof RESOURCES,
): Query & { readonly limit: number } {
  const { limit: wanted = usual } = query
  if (wanted > max) throw limitExceeded(what, max, wanted)
  return { ...query, limit: wanted }
}
