/**
 * `/lease`: leases in which each key is kept alive separately.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import { tryJson } from '@rollcall/runtime'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { RENEWAL } from '../../http/order/urgent-routes.ts'
import { bufferOf, type LeaseSummary } from '../../operations/index.ts'
import { FormFields } from '../shared/requests/form-fields.ts'
import { JSON_TYPE } from '../shared/json-type.ts'
import { ownerOf } from '../../security/index.ts'

interface IdRoute {
  readonly Params: { readonly id: string }
}

const ID = /^[1-9]\d{0,15}$/
const SECONDS = /^[1-9]\d{0,8}$/

export function addLeaseRoutes(api: FastifyInstance): void {
  api.post('/lease/grant', async (request, reply) => {
    const { catalog, caller } = request.operations
    const fields = new FormFields(request)
    const ttlMs = secondsOf(fields.text('ttl').trim()) * 1_000
    const name = fields.required('name').trim()
    if (name === '') throw invalidArgument('name must not be blank.', { field: 'name' })
    const holder = { owner: ownerOf(caller), principals: caller.principals }
    const { id } = await catalog.keyedLeases.grant({ ttlMs, name, ...holder })
    // The body is only the id, for scripts. The header identifies it unambiguously.
    return sendJson(reply.header('x-lease-id', id), String(id))
  })

  api.post<IdRoute>('/lease/keepalive/:id', { config: RENEWAL }, async (request, reply) => {
    const { keyedLeases } = request.operations.catalog
    const id = idOf(request)
    const fields = new FormFields(request)
    if (fields.has('key') || fields.has('data')) {
      const value = Buffer.from(fields.required('data'))
      await keyedLeases.keepAlive(id, { key: fields.required('key'), value })
    } else await keyedLeases.refreshAll(id)
    return sendJson(reply, 'null')
  })

  api.post<IdRoute>('/lease/revoke/:id', async (request, reply) => {
    const { keyedLeases } = request.operations.catalog
    await keyedLeases.revoke(idOf(request))
    return sendJson(reply, 'null')
  })

  api.route<IdRoute>({
    method: ['GET', 'POST'],
    url: '/lease/timetolive/:id',
    handler: async (request, reply) => {
      const { keyedLeases } = request.operations.catalog
      const lease = await keyedLeases.get(idOf(request))
      const { keys } = lease
      const shown = keys.map(
        ({ key, remainingMs, value }) =>
          `{"key":${JSON.stringify(key)},"ttl_left":${secondsLeft(remainingMs)},"value":${jsonOf(value)}}`,
      )
      const summary = JSON.stringify({ ...presentLease(lease), count: keys.length })
      return sendJson(reply, `${summary.slice(0, -1)},"keys":[${shown.join(',')}]}`)
    },
  })
}

export function presentLease({ id, name, ttlMs, state }: Omit<LeaseSummary, 'kind'>): object {
  return { id, name, ttl: ttlMs / 1_000, status: state }
}

/** Sends encoded JSON. */
export function sendJson(reply: FastifyReply, json: string | Buffer): FastifyReply {
  return reply.type(JSON_TYPE).send(json)
}

function idOf({ params }: FastifyRequest<IdRoute>): number {
  const id = ID.test(params.id) ? Number(params.id) : NaN
  if (Number.isSafeInteger(id)) return id
  throw invalidArgument('The id of a lease must be the integer that its grant returned.')
}

function secondsOf(text: string): number {
  if (SECONDS.test(text)) return Number(text)
  throw invalidArgument('ttl must be a number of seconds above 0.', { field: 'ttl' })
}

/** Rounds up, since 0 means that the key has expired. */
function secondsLeft(ms: number): number {
  return Math.max(0, Math.ceil(ms / 1_000))
}

/**
 * Encodes a value. JSON is passed through unchanged, since ids of clients may exceed 2^53. Any other
 * text becomes a string.
 */
export function jsonOf(value: Uint8Array): string {
  const text = bufferOf(value).toString()
  if (tryJson(text) !== undefined) return text
  // The example in the original's README escapes quotes twice, `'data={\"weight\":1}'`, and expects
  // an object.
  const unquoted = text.replaceAll('\\"', '"')
  return text.startsWith('{') && tryJson(unquoted) !== undefined ? unquoted : JSON.stringify(text)
}
