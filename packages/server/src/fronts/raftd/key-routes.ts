/**
 * `/key`: the same keys as in the native API. Bodies are bytes with any content type.
 *
 * @module
 */

import { invalidArgument, unlessCode } from '@rollcall/protocol'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import { queryOf } from '../../http/form-field.ts'
import { bufferOf, keyNotFound, type ReadQuery } from '../../operations/index.ts'
import { refusal } from '../../http/problem.ts'
import { takeAnyBody } from '../shared/requests/body-parsers.ts'

const STALE: ReadQuery = { consistency: 'view' }
const FRESH: ReadQuery = { consistency: 'linearizable' }

/** A key may contain slashes, encoded or not. */
export interface KeyRoute {
  readonly Params: { readonly '*': string }
}

const PATH = '/key/*'
const METHODS = ['DELETE', 'GET', 'HEAD', 'PUT']

export function addKeyRoutes(api: FastifyInstance, bodyLimit: number): void {
  takeAnyBody(api, 'bytes')

  api.get<KeyRoute>(PATH, async (request, reply) => {
    const { catalog } = request.operations
    await catalog.readable(consistencyOf(request.url))
    const key = keyInPath(request)
    const entry = catalog.kv.get(key)
    if (!entry) throw keyNotFound(key)
    return reply.type('application/octet-stream').send(bufferOf(entry.value))
  })

  api.put<KeyRoute>(PATH, { bodyLimit }, async (request, reply) => {
    const { catalog } = request.operations
    const { body } = request
    await catalog.kv.put(keyInPath(request), Buffer.isBuffer(body) ? body : new Uint8Array())
    return reply.send()
  })

  api.delete<KeyRoute>(PATH, async (request, reply) => {
    const { catalog } = request.operations
    // Deleting a missing key succeeds, since the original's clients send each delete twice.
    await unlessCode('key_not_found', () => catalog.kv.delete(keyInPath(request)))
    return reply.send()
  })

  refuseOtherMethods(api)
}

function keyInPath({ params }: FastifyRequest<KeyRoute>): string {
  const key = params['*']
  if (key === '') throw invalidArgument('The key must not be empty.')
  return key
}

/** Rejects other methods here, since `shared/requests/methods.ts` skips hidden wildcard routes. */
function refuseOtherMethods(api: FastifyInstance): void {
  api.route({
    method: api.supportedMethods.filter((method) => !METHODS.includes(method)),
    url: PATH,
    // Rejects the method before the body is parsed, since an error about the body would mislead.
    onRequest: (request, reply) => {
      const allow = METHODS.join(', ')
      void reply.header('allow', allow)
      throw refusal('method_not_allowed', `Keys do not support ${request.method}; use ${allow}.`)
    },
    handler: () => {},
  })
}

/**
 * Reads the consistency level. `level=stale` reads this node's view, even during a partition.
 * `consistent`, `default` and every other value include all writes that were acknowledged earlier.
 * The original server's leader guarantees the same for `consistent` and `default`, as long as there
 * is no other leader.
 */
export function consistencyOf(url: string): ReadQuery {
  const query = queryOf(url)
  if (query === '') return FRESH
  const level = new URLSearchParams(query).get('level') ?? ''
  return level.trim().toLowerCase() === 'stale' ? STALE : FRESH
}
