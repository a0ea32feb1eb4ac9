/**
 * Who holds what: the list of leases and sessions, the keys that sessions hold, and one session.
 *
 * @module
 */

import { sessionNotFound, type HolderPlace } from '../../../operations/index.ts'
import { NO_CONTENT, route } from '../../shared/declared-routes.ts'
import type { Routes } from '../../shared/front.ts'
import { readRoute } from '../catalog-reads.ts'
import { foreignCursor, nextOf, pageOf } from '../cursors.ts'

export const holderRoutes: Routes = async (app, { limits }) => {
  readRoute(app, 'GET /holders', async (request) => {
    const { name: namePrefix = '', kind, owner } = request.query
    const list = ['holders', namePrefix, kind, ...(owner === undefined ? [] : [owner])]
    const { limit, after } = pageOf(request.query, list, limits.pageMax)
    const query = { namePrefix, kind, owner, limit, after: placeIn(after) }
    const { items, more } = await request.operations.catalog.holders.list(query)
    const last = more ? items.at(-1) : undefined
    return { holders: items, next: nextOf(last && cursorTextOf(last), list) }
  })

  route(app, 'DELETE /holders', async ({ operations, query: { owner, kind } }) => {
    const { items, more } = await operations.catalog.holders.end({ owner, kind })
    return { ended: items.length, more }
  })

  readRoute(app, 'GET /held-keys', async (request) => {
    const { prefix = '', session } = request.query
    const list = ['held-keys', prefix, session]
    const query = { prefix, session, ...pageOf(request.query, list, limits.pageMax) }
    const { items, more } = await request.operations.catalog.holders.keys(query)
    return { keys: items, next: nextOf(more ? items.at(-1)?.key : undefined, list) }
  })

  readRoute(app, 'GET /sessions/{id}', ({ operations, params }) =>
    operations.catalog.holders.session(params.id),
  )

  route(app, 'DELETE /sessions/{id}', async ({ operations, params: { id } }) => {
    if (!(await operations.catalog.sessions.destroy(id))) throw sessionNotFound(id)
    return NO_CONTENT
  })
}

const PLACE = /^(?:lease (\d+)|session (\S+)) (.*)$/s

function cursorTextOf({ kind, id, name }: HolderPlace): string {
  return `${kind} ${id} ${name}`
}

function placeIn(text: string | undefined): HolderPlace | undefined {
  if (text === undefined) return undefined
  const [, lease, id = lease, name] = PLACE.exec(text) ?? []
  if (id === undefined || name === undefined) throw foreignCursor()
  return { kind: lease === undefined ? 'session' : 'lease', id, name }
}
