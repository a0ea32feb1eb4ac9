/**
 * Sign-in and `/perm/check`, which answer from the principals of the node. There are no sessions: the
 * password is the token of the principal, and the client sends it back as `AuthToken`.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import type { Authorize } from '../../security/index.ts'
import { FormFields } from '../shared/form-fields.ts'
import { sendData } from './answers.ts'
import { pathOf } from './ns.ts'

export interface SignInOptions {
  readonly authorize: Authorize
}

const schema = { hide: true }

export function addSignInRoutes(api: FastifyInstance, options: SignInOptions): void {
  api.post('/user/signin', { schema }, (request, reply) =>
    sendData(reply, signIn(request, options)),
  )

  api.get('/user/signout', { schema }, ({ operations }, reply) =>
    sendData(reply, { user: operations.caller.principal, token: '' }),
  )

  api.route({
    method: ['GET', 'POST', 'PUT', 'DELETE'],
    url: '/perm/check',
    schema,
    handler: ({ method, headers, operations }, reply) => {
      const name = pathOf(String(headers['ns'] ?? ''), operations.catalog.namespaces, 'NS')
      const may = method === 'GET' || method === 'HEAD' ? 'read' : 'write'
      operations.demand('lodastack.check', [{ area: 'namespaces', may, name }])
      return sendData(reply, operations.caller.principal)
    },
  })
}

function signIn(
  request: FastifyRequest,
  { authorize }: SignInOptions,
): { readonly user: string; readonly token: string } {
  const fields = new FormFields(request)
  const [user, token] = [fields.text('username').toLowerCase(), fields.text('password')]
  const refusal = new RegistryError(
    'unauthenticated',
    'The sign-in failed; send the name of a principal as username, and its token as password.',
  )
  if (user === '' || token === '') throw refusal
  let caller: ReturnType<Authorize>
  try {
    caller = authorize({ path: '', authorizationHeader: `Bearer ${token}` })
  } catch (error) {
    throw error instanceof RegistryError ? refusal : error
  }
  // The node allows everything. The client must not keep a password that it has typed out of habit.
  if (caller.by === 'nothing') return { user, token: caller.principal }
  if (caller.principal.toLowerCase() !== user) throw refusal
  return { user, token }
}
