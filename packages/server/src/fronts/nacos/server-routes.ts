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
import { Parameters } from './parameters.ts'
import { fault } from './values.ts'

/** A node, as Nacos lists a server of its cluster. */
interface Member {
  readonly ip: string
  readonly port: number
  readonly address: string
  readonly state: string
}

const LOGINS = ['/v1/auth/login', '/v1/auth/users/login', '/v3/auth/user/login']
/**
 * The same token lifetime as in Nacos. A client logs in again shortly before it is over, and gets
 * the same token.
 */
const TOKEN_TTL_S = 18_000
const UP = { status: 'UP' }
const STATES = ['STARTING', 'UP', 'SUSPICIOUS', 'DOWN', 'ISOLATION']

export function addServerRoutes(api: FastifyInstance): void {
  for (const path of LOGINS) api.post(path, logIn)
  api.get('/v1/ns/operator/metrics', (request) => stateOf(request))
  for (const path of ['/v2/ns/operator/metrics', '/v3/admin/ns/ops/metrics']) {
    api.get(path, (request, reply) => sendPlain(reply, resultAnswer(stateOf(request))))
  }
  api.get('/v1/ns/operator/servers', (request) => ({
    servers: membersOf(request).map((member) => ({
      ...member,
      servePort: member.port,
      key: member.address,
      alive: true,
    })),
  }))
  api.get('/v3/admin/core/cluster/node/list', (request, reply) => {
    const members = membersOf(request)
    const sent = new Parameters(request)
    const state = sent.text('state').toUpperCase() || UP.status
    if (!STATES.includes(state)) throw fault('state', `must be one of ${STATES.join(', ')}`)
    const start = sent.text('address')
    const wanted = members.filter((one) => one.state === state && one.address.startsWith(start))
    return sendPlain(reply, resultAnswer(wanted))
  })
}

function membersOf({ operations }: FastifyRequest): Member[] {
  return serversOf(operations).map(({ host: ip, port }) => ({
    ip,
    port,
    address: `${inBrackets(ip)}:${port}`,
    state: UP.status,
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
