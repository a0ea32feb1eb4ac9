/**
 * Leases: grant, read, keep alive, revoke.
 *
 * @module
 */

import { invalidArgument, LEASE_ID_PATTERN, limitExceeded, LIMITS } from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import { URGENT } from '../../../http/order/urgent-routes.ts'
import { leaseNotFound } from '../../../operations/index.ts'
import { frequentRoute, NO_CONTENT, route, WithStatus } from '../../shared/declared-routes.ts'
import { idempotencyOf } from '../idempotency-key.ts'
import { goneFirst } from '../../shared/renewal-errors.ts'
import { catalogAnswer, readable, tellWritten } from '../catalog-reads.ts'
import { leasePageOf } from './lease-pages.ts'
import { ownerOf } from '../../../security/index.ts'

const ID = new RegExp(LEASE_ID_PATTERN)

export interface LeaseRoutesOptions {
  readonly limits: { readonly pageMax: number }
}

export const leaseRoutes: FastifyPluginAsync<LeaseRoutesOptions> = async (app, { limits }) => {
  route(app, 'POST /leases', async (request, reply) => {
    const { catalog, caller } = request.operations
    const wanted = {
      ...request.body,
      owner: ownerOf(caller),
      principals: caller.principals,
      idempotency: idempotencyOf(request),
    }
    const granted = await catalog.leases.grant(wanted)
    tellWritten(reply, granted)
    const { id, name, ttlMs, state } = granted
    return new WithStatus(201, { id, name, ttlMs, state })
  })

  route(app, 'GET /leases', async (request, reply) => {
    await readable(request, reply)
    return leasePageOf(request.operations.catalog.leases, request.query, limits.pageMax)
  })

  route(app, 'GET /leases/{id}', async (request, reply) => {
    await readable(request, reply)
    const lease = await request.operations.catalog.leases.get(idOf(request.params))
    const { id, name, kind, ttlMs, remainingMs, state, keys } = lease
    return { id, name, kind, ttlMs, remainingMs, state, keys }
  })

  frequentRoute(app, 'POST /leases/{id}/keepalive', {
    config: URGENT,
    errorHandler: goneFirst(async ({ params, operations: { catalog } }) => {
      await catalog.readable({ consistency: 'linearizable' })
      await catalog.leases.get(idOf(params as { id: string }))
    }),
    handle: async ({ operations, params }) => {
      const id = idOf(params)
      const { renewed } = await operations.catalog.leases.keepAlive([id])
      const [lease] = renewed
      if (!lease) throw leaseNotFound(id)
      return catalogAnswer(operations, lease)
    },
  })

  frequentRoute(app, 'POST /leases/keepalive', {
    config: URGENT,
    handle: async ({ operations, body: { ids } }) => {
      if (ids.length > LIMITS.keepAliveMax) {
        throw limitExceeded('leases in one request', LIMITS.keepAliveMax, ids.length)
      }
      return catalogAnswer(operations, await operations.catalog.leases.keepAlive(ids))
    },
  })

  route(app, 'DELETE /leases/{id}', async ({ operations, params }, reply) => {
    tellWritten(reply, await operations.catalog.leases.revoke(idOf(params)))
    return NO_CONTENT
  })
}

function idOf(params: { readonly id: string }): number {
  const id = ID.test(params.id) ? Number(params.id) : NaN
  if (Number.isSafeInteger(id)) return id
  throw invalidArgument('The id of a lease must be below 2^53.', { field: 'path.id' })
}
