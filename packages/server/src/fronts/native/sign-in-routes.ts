/**
 * Tells browsers and commands where people sign in. The node takes no part in the sign-in itself.
 *
 * @module
 */

import type { FastifyPluginAsync } from 'fastify'
import type { SignIn } from '../../security/index.ts'
import { route } from '../shared/declared-routes.ts'

export interface SignInOptions {
  readonly issuers?: { readonly signIns: readonly SignIn[] } | undefined
}

export const signInRoutes: FastifyPluginAsync<SignInOptions> = async (app, { issuers }) => {
  route(app, 'GET /sign-in', () => ({
    issuers: (issuers?.signIns ?? []).map(({ name, url, client, audiences, scope }) => ({
      name,
      url,
      client,
      audiences: [...audiences],
      ...(scope !== undefined && { scope }),
    })),
  }))
}
