/**
 * Renewals in bulk.
 *
 * @module
 */

import { checkLimit, LIMITS, type HeartbeatItem, type InstanceRef } from '@rollcall/protocol'
import { appendTo } from '@rollcall/runtime'
import { URGENT } from '../../../http/order/urgent-routes.ts'
import { frequentRoute } from '../../shared/declared-routes.ts'
import { JSON_HEADERS, jsonAnswer } from '../../shared/json-type.ts'
import { logRefusal } from '../../../http/callers/refusal-log.ts'
import { refusal } from '../../../http/problem.ts'
import type { Routes } from '../../shared/front.ts'

export const heartbeatRoutes: Routes = async (app, options) => {
  const { limits, log } = options

  frequentRoute(app, 'POST /heartbeats', {
    config: URGENT,
    bodyLimit: limits.heartbeatsBodyMaxBytes,
    handle: (request) => {
      const { instances } = request.operations
      const sent = request.body.instances
      checkLimit('heartbeats in one request', LIMITS.heartbeatsMax, sent.length)
      const { env } = instances.place
      const items = sent as (HeartbeatItem & { env: string })[]
      // Changes the body in place to avoid up to ten thousand copies.
      for (const item of items) item.env ??= env
      const { missing, superseded, homes } = instances.renewMany(items)
      if (homes.size === items.length && request.query.homes !== '1') {
        const body = `{"renewed":${homes.size},"missing":[],"superseded":[]}`
        return { status: 200, headers: JSON_HEADERS, body }
      }
      const named = (indexes: readonly number[]): InstanceRef[] =>
        indexes.flatMap((at) => {
          const item = items[at]
          return item ? instances.resolve(item) : []
        })
      const replaced = named(superseded)
      for (const { service, id } of replaced) {
        const message = `A newer process has registered instance "${id}" of "${service}".`
        logRefusal(log, request, refusal('superseded', message))
      }
      return jsonAnswer({
        renewed: homes.size,
        missing: named(missing),
        superseded: replaced,
        ...(request.query.homes === '1' && { homes: byHome(homes) }),
      })
    },
  })
}

function byHome(homes: ReadonlyMap<number, string>): Record<string, number[]> {
  const indexes = new Map<string, number[]>()
  for (const [at, home] of homes) appendTo(indexes, home, at)
  return Object.fromEntries(indexes)
}
