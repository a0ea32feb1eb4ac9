/**
 * Reads of leases: the keys by the name of the lease, and the list of leases.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import type { Catalog, KeyedLeaseEntry, LeaseSummary } from '../../operations/index.ts'
import { consistencyOf, type KeyRoute } from './key-routes.ts'
import { FormFields } from '../shared/requests/form-fields.ts'
import { joinInSlices, jsonListPieces, streamOf } from '../shared/answers/long-text.ts'
import { jsonOf, presentLease, sendJson } from './lease-routes.ts'
import { JSON_TYPE } from '../shared/json-type.ts'

const EVERY_KEY = '*'
/** Lists are streamed page by page, so that a long one is never whole in memory. */
const PAGE = 1_000

export function addLeaseReads(api: FastifyInstance, clock: Clock): void {
  api.route<KeyRoute>({
    method: ['GET', 'POST'],
    url: '/lease/kv/*',
    handler: async (request, reply) => {
      const { catalog } = request.operations
      const fields = new FormFields(request)
      const namePrefix = fields.required('prefix')
      const key = request.params['*']
      const present = fields.text('with_meta') === '1' ? withLease : valueOnly
      await catalog.readable(consistencyOf(request.url))
      const found = catalog.keyedLeases.find({
        namePrefix,
        key: key === EVERY_KEY ? undefined : key,
        match: fields.text('match') === 'prefix' ? 'prefix' : 'exact',
      })
      const items = jsonListPieces(found, (entries) => entries.map(present).join(','))
      return sendJson(reply, await joinInSlices(clock, items))
    },
  })

  api.get('/lease/list', async (request, reply) => {
    const { catalog } = request.operations
    const namePrefix = new FormFields(request).text('prefix')
    await catalog.readable(consistencyOf(request.url))
    return reply
      .type(JSON_TYPE)
      .send(streamOf(clock, jsonListPieces(named(catalog, namePrefix), listed)))
  })
}

function* named({ leases }: Catalog, namePrefix: string): Iterable<LeaseSummary> {
  let after: LeaseSummary | undefined
  do {
    const page = leases.list({ namePrefix, after, limit: PAGE })
    yield* page.leases
    after = page.more ? page.leases.at(-1) : undefined
  } while (after)
}

/**
 * Encodes a lease for the list, or returns an empty string for a lease of the native API, which is
 * of another kind.
 */
function listed(lease: LeaseSummary): string {
  return lease.kind === 'raftd' ? JSON.stringify(presentLease(lease)) : ''
}

function valueOnly({ value }: KeyedLeaseEntry): string {
  return jsonOf(value)
}

function withLease(entry: KeyedLeaseEntry & { readonly lease: LeaseSummary }): string {
  const { lease, key, value } = entry
  const { id, name } = lease
  return `{"id":${id},"name":${JSON.stringify(name)},"key":${JSON.stringify(key)},"value":${jsonOf(value)}}`
}
