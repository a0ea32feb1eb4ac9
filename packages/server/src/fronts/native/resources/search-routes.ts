/**
 * Search for resources by their properties.
 *
 * @module
 */

import { invalidArgument, parseCondition } from '@rollcall/protocol'
import type { QueryOf } from '@rollcall/protocol/api'
import { endingOf } from '../../../http/when-gone.ts'
import type { SearchQuery as Sought } from '../../../operations/index.ts'
import { route, SENT } from '../../shared/declared-routes.ts'
import { JSON_TYPE } from '../../shared/json-type.ts'
import type { Routes } from '../../shared/front.ts'
import { readable } from '../catalog-reads.ts'
import { nextOf, pageOf } from '../cursors.ts'
import { encodeSearchAnswer } from './search-answer.ts'

export const searchRoutes: Routes = async (app, options) => {
  const { clock, limits } = options

  route(app, 'GET /search', async (request, reply): Promise<typeof SENT> => {
    const sought = soughtBy(request.query)
    const { type, ns, key, value, mode } = sought
    const list = ['search', type, ns, key, value, mode, ...[request.query.where ?? []].flat()]
    const page = pageOf(request.query, list, limits.pageMax)
    await readable(request, reply)
    using ending = endingOf(reply)
    const startedMs = clock.monotonicMs()
    const found = await request.operations.catalog.search({ ...sought, ...page }, ending)
    const answer = encodeSearchAnswer({
      hits: found.hits,
      next: nextOf(found.next, list),
      tookMs: Math.round((clock.monotonicMs() - startedMs) * 1_000) / 1_000,
      scanned: found.scanned,
    })
    void reply.type(JSON_TYPE).send(answer)
    return SENT
  })
}

/** Reads the search from a query. Throws `invalid_argument`. */
function soughtBy(query: QueryOf<'GET /search'>): Omit<Sought, 'after' | 'limit'> {
  const { type, ns = '', q, key, mode = 'exact' } = query
  const and = [query.where ?? []]
    .flat()
    .map((text) => ({ mode: 'exact' as const, ...parseCondition(text) }))
  const [first, ...others] = and
  if (first && (q ?? key ?? query.value ?? query.mode) === undefined) {
    return { type, ns, ...first, and: others }
  }
  const isAny = q !== undefined && key === undefined && query.value === undefined
  const isOfKey = q === undefined && key !== undefined && query.value !== undefined
  const value = q ?? query.value
  if (value === undefined || (!isAny && !isOfKey)) {
    const message =
      'Send either "q" to search every property, or "key" and "value" to search one, or only "where".'
    throw invalidArgument(message, { field: 'query' })
  }
  return { type, ns, key, value, mode, and }
}
