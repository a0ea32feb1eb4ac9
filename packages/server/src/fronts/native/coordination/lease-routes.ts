/**
 * Leases: grant, read, keep alive, revoke.
 *
 * @module
 */

import {
  checkLimit,
  invalidArgument,
  LEASE_ID_PATTERN,
  LIMITS,
  type LeaseList,
} from '@rollcall/protocol'
import type { QueryOf } from '@rollcall/protocol/api'
import { RENEWAL } from '../../../http/order/urgent-routes.ts'
import { leaseNotFound, type LeaseSummary, type NativeLeases } from '../../../operations/index.ts'
import { frequentRoute, NO_CONTENT, route, WithStatus } from '../../shared/declared-routes.ts'
import type { Routes } from '../../shared/front.ts'
import { cursorOf, cursorText, foreignCursor, pageSizeOf } from '../cursors.ts'
import { goneFirst } from '../../shared/renewal-errors.ts'
import { catalogAnswer, commit, readRoute, tellWritten } from '../catalog-reads.ts'
import { ownerOf } from '../../../security/index.ts'

const CURSOR = /^([1-9][0-9]{0,15}) (.*)$/s

const ID = new RegExp(LEASE_ID_PATTERN)

export const leaseRoutes: Routes = async (app, { limits }) => {
  route(app, 'POST /leases', async ({ operations: { catalog, caller }, body }, reply) => {
    const wanted = { ...body, owner: ownerOf(caller), principals: caller.principals }
    const granted = await commit(reply, (how) => catalog.leases.grant({ ...wanted, ...how }))
    const { id, name, ttlMs, state } = granted
    return new WithStatus(201, { id, name, ttlMs, state })
  })

  readRoute(app, 'GET /leases', ({ operations, query }) =>
    leasePageOf(operations.catalog.leases, query, limits.pageMax),
  )

  readRoute(app, 'GET /leases/{id}', async (request) => {
    const lease = await request.operations.catalog.leases.get(idOf(request.params))
    const { id, name, kind, ttlMs, remainingMs, state, keys } = lease
    return { id, name, kind, ttlMs, remainingMs, state, keys }
  })

  frequentRoute(app, 'POST /leases/{id}/keepalive', {
    config: RENEWAL,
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
    config: RENEWAL,
    handle: async ({ operations, body: { ids } }) => {
      checkLimit('leases in one request', LIMITS.keepAliveMax, ids.length)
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

/** Returns one page; `next` is the cursor of the following one. Throws `invalid_argument`, `limit_exceeded`. */
function leasePageOf(
  leases: NativeLeases,
  query: QueryOf<'GET /leases'>,
  pageMax: number,
): LeaseList {
  const { name: namePrefix = '', cursor } = query
  const limit = pageSizeOf(query, pageMax)
  const after = cursor === undefined ? undefined : parseCursor(cursor, namePrefix)
  const page = leases.list({ namePrefix, after, limit })
  const last = page.leases.at(-1)
  return {
    leases: page.leases.map(presentLease),
    next: page.more && last ? formatCursor(last) : null,
  }
}

function presentLease({ id, name, kind, ttlMs, state }: LeaseSummary): LeaseSummary {
  return { id, name, kind, ttlMs, state }
}

/** A cursor contains the last lease of the previous page. */
function formatCursor({ name, id }: Pick<LeaseSummary, 'name' | 'id'>): string {
  return cursorOf(`${id} ${name}`)
}

function parseCursor(cursor: string, namePrefix: string): Pick<LeaseSummary, 'name' | 'id'> {
  const [, id = '', name = ''] = CURSOR.exec(cursorText(cursor)) ?? []
  const place = { name, id: Number(id) }
  if (name.startsWith(namePrefix) && formatCursor(place) === cursor) return place
  throw foreignCursor()
}
