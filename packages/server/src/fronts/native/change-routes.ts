/**
 * The list of changes.
 *
 * @module
 */

import { route } from '../shared/declared-routes.ts'
import type { Routes } from '../shared/front.ts'
import { nextOf, pageOf } from './cursors.ts'

export const changeRoutes: Routes = async (app, { limits }) => {
  route(app, 'GET /changes', async ({ operations, query }) => {
    const { since, until, kind, person, service, env, machine, key, prefix } = query
    const filter = { since, until, kind, person, service, env, machine, key, prefix }
    const list = ['changes', JSON.stringify(filter)]
    const page = await operations.changes.list({
      ...filter,
      ...pageOf(query, list, limits.pageMax),
    })
    return { ...page, next: nextOf(page.next, list) }
  })
}
