/**
 * Login, and the calls that ask for the state of the server.
 *
 * @module
 */

import type { FastifyInstance, FastifyRequest } from 'fastify'
import { inBrackets } from '@rollcall/protocol'
import { credentialsOf } from '../../http/callers/credentials.ts'
import { sendPlain } from '../../http/frequent-calls.ts'
import { refusal } from '../../http/problem.ts'
import { toOperate, toReadSome } from '../../operations/index.ts'
import { serversOf } from '../shared/servers.ts'
import { resultAnswer } from './answers.ts'

const LOGINS = ['/v1/auth/login', '/v1/auth/users/login', '/v3/auth/user/login']
/**
 * The same token lifetime as in Nacos. A client logs in again shortly before it is over, and gets
 * the same token.
 */
const TOKEN_TTL_S = 18_000
const UP = { status: 'UP' }

export function addServerRoutes(api: FastifyInstance): void {
  for (const path of LOGINS) api.post(path, logIn)
  api.get('/v1/ns/operator/metrics', (request) => stateOf(request))
  api.get('/v2/ns/operator/metrics', (request, reply) =>
    sendPlain(reply, resultAnswer(stateOf(request))),
  )
  api.get('/v1/ns/operator/servers', ({ operations }) => ({
    servers: serversOf(operations).map(({ host: ip, port }) => {
      const address = `${inBrackets(ip)}:${port}`
      return { ip, port, address, state: 'UP', servePort: port, key: address, alive: true }
    }),
  }))
}

/**
 * Answers a login. The password has already been checked as the token of this request. It is also
 * returned as the access token, so a login leaves no state, is valid on every node, and expires
 * with the token.
 */
function logIn(request: FastifyRequest): object {
  const { principal, by, rights } = request.operations.caller
  const { authorizationHeader } = credentialsOf(request, '/nacos/', request.socket)
  const token = authorizationHeader?.replace(/^Bearer +/i, '')
  // A node that allows everything needs no password.
  if (token === undefined && !(by === 'nothing' && rights.isAll)) {
    throw refusal('unauthenticated', 'The password is missing; send a token as password.')
  }
  return {
    accessToken: token ?? principal,
    tokenTtl: TOKEN_TTL_S,
    globalAdmin: rights.allows(toOperate('write')),
    username: principal,
  }
}

function stateOf({ operations }: FastifyRequest): object {
  operations.demand('nacos.metrics', [toReadSome('services')])
  return UP
}
