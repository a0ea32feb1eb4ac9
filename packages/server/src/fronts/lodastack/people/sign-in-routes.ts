/**
 * Sign-in and `/perm/check`, which answer from the principals of the node. There are no sessions: the
 * password is the token of the principal, and the client sends it back as `AuthToken`.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import {
  principalsOf,
  UnverifiedTokenError,
  type Authorize,
  type Caller,
} from '../../../security/index.ts'
import { FormFields } from '../../shared/requests/form-fields.ts'
import type { FrontOptions } from '../../shared/front.ts'
import { sendData } from '../answers.ts'
import { pathOf } from '../ns.ts'

export function addSignInRoutes(api: FastifyInstance, options: FrontOptions): void {
  api.post('/user/signin', async (request, reply) =>
    sendData(reply, await signIn(request, options)),
  )

  api.get('/user/signout', ({ operations }, reply) =>
    sendData(reply, { user: operations.caller.principal, token: '' }),
  )

  api.route({
    method: ['GET', 'POST', 'PUT', 'DELETE'],
    url: '/perm/check',
    handler: ({ method, headers, operations }, reply) => {
      const name = pathOf(String(headers['ns'] ?? ''), operations.catalog.namespaces, 'NS')
      const may = method === 'GET' || method === 'HEAD' ? 'read' : 'write'
      operations.demand('lodastack.check', [{ area: 'namespaces', may, name }])
      return sendData(reply, operations.caller.principal)
    },
  })
}

async function signIn(
  request: FastifyRequest,
  { authorize }: FrontOptions,
): Promise<{ readonly user: string; readonly token: string }> {
  const fields = new FormFields(request)
  const user = fields.text('username').toLowerCase()
  const token = fields.text('password')
  const refusal = new RegistryError(
    'unauthenticated',
    'The sign-in failed; send the name of a principal as username, and its token as password.',
  )
  if (user === '' || token === '') throw refusal
  const caller = await callerOf(token, request, authorize).catch((error: unknown) => {
    throw error instanceof RegistryError ? refusal : error
  })
  // The node allows everything, so do not return the password: the client must not store a real
  // password that its user has typed out of habit.
  if (caller.by === 'nothing') return { user, token: caller.principal }
  if (!principalsOf(caller).some((name) => name.toLowerCase() === user)) throw refusal
  return { user, token }
}

async function callerOf(
  token: string,
  { operations }: FastifyRequest,
  authorize: Authorize,
): Promise<Caller> {
  const { address } = operations.caller
  const credentials = { path: '', authorizationHeader: `Bearer ${token}`, address }
  try {
    return authorize(credentials)
  } catch (error) {
    if (!(error instanceof UnverifiedTokenError)) throw error
    await error.verify()
    return authorize(credentials)
  }
}
