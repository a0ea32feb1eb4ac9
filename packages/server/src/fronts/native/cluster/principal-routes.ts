/**
 * The principals of the access file, for operators.
 *
 * @module
 */

import type { FastifyPluginAsync } from 'fastify'
import { route } from '../../shared/declared-routes.ts'
import { nextOf, pageOf } from '../cursors.ts'

const LIST = ['principals']

export const principalRoutes: FastifyPluginAsync<{
  readonly limits: { readonly pageMax: number }
}> = async (app, { limits }) => {
  route(app, 'GET /principals', async ({ operations, query }) => {
    const { last, ...page } = await operations.principals.list(pageOf(query, LIST, limits.pageMax))
    const principals = page.principals.map((principal) => {
      const use = operations.limits.useOf(principal.name)
      const shares = operations.limits.sharesOf(principal.name)
      return use.length > 0
        ? { ...principal, limits: use, ...(shares.length > 0 && { shares }) }
        : principal
    })
    return { ...page, principals, next: nextOf(last, LIST) }
  })
}
