/**
 * Routes about access: the list of principals, and the issuers at which browsers and commands let
 * people sign in. The node takes no part in the sign-in itself.
 *
 * @module
 */

import type { FastifyRequest } from 'fastify'
import { credentialsOf } from '../../../http/callers/credentials.ts'
import { unlessRefused, type Authorize } from '../../../security/index.ts'
import { route } from '../../shared/declared-routes.ts'
import type { Routes } from '../../shared/front.ts'
import { nextOf, pageOf } from '../cursors.ts'

const LIST = ['principals']

/** Lists the principals of the access file, for operators. */
export const principalRoutes: Routes = async (app, { limits }) => {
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

export const signInRoutes: Routes = async (app, { issuers, authorize }) => {
  route(app, 'GET /sign-in', (request) => ({
    issuers: (issuers?.signIns ?? []).map(({ name, url, client, audiences, scope }) => ({
      name,
      url,
      client,
      audiences: [...audiences],
      ...(scope !== undefined && { scope }),
    })),
    ...(needsToken(request, authorize) && { needsToken: true }),
  }))
}

/**
 * Whether the request has no token and would be refused without one. A token is never verified
 * here, since its refusal would not be recorded in the audit log.
 */
function needsToken(request: FastifyRequest, authorize: Authorize): boolean {
  const credentials = credentialsOf(request, '', request.raw.socket)
  if (credentials.authorizationHeader !== undefined) return false
  return unlessRefused(() => authorize(credentials)) === undefined
}
