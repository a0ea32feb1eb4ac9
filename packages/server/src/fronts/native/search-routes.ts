/**
 * Search for resources by their properties.
 *
 * @module
 */

import {
  Problem,
  SEARCH_MODES,
  SearchAnswer,
  invalidArgument,
  parseCondition,
} from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import type { FastifyPluginAsync, FastifyReply, FastifyRequest } from 'fastify'
import { Type, type Static } from 'typebox'
import type { SearchQuery as Sought } from '../../operations/index.ts'
import { JSON_TYPE } from '../shared/json-type.ts'
import { whenGone } from '../../http/when-gone.ts'
import { FRESHNESS, readable } from './catalog-reads.ts'
import { nextOf, pageOf, PAGING } from './cursors.ts'
import { NS, ResourceTypeParam } from './resource-params.ts'
import { encodeAnswer } from './search-answer.ts'

const SearchQuery = Type.Object(
  {
    type: Type.Optional(ResourceTypeParam),
    ns: Type.Optional(NS),
    q: Type.Optional(
      Type.String({ description: 'The text to search for in every property and in the id.' }),
    ),
    key: Type.Optional(
      Type.String({ minLength: 1, description: 'The property to search in; `_id` is the id.' }),
    ),
    value: Type.Optional(
      Type.String({ description: 'The text to search for in the property `key`.' }),
    ),
    mode: Type.Optional(Type.Enum([...SEARCH_MODES], { description: 'Default exact.' })),
    where: Type.Optional(
      Type.Union([Type.String(), Type.Array(Type.String())], {
        description:
          '`KEY=VALUE`, `KEY^=PREFIX`, `KEY*=PART` or `KEY~=REGEX`. May be repeated; all conditions must hold.',
      }),
    ),
    ...PAGING,
    ...FRESHNESS,
  },
  { additionalProperties: false },
)
type SearchQuery = Static<typeof SearchQuery>

export interface SearchRoutesOptions {
  readonly clock: Pick<Clock, 'monotonicMs'>
  readonly limits: { readonly pageMax: number }
}

const SCHEMA = {
  operationId: 'searchResources',
  summary: 'Search resources by the values of their properties',
  tags: ['resources'],
  querystring: SearchQuery,
  response: { 200: SearchAnswer, '4xx': Problem },
}

export const searchRoutes: FastifyPluginAsync<SearchRoutesOptions> = async (app, options) => {
  app.get<{ Querystring: SearchQuery }>('/search', { schema: SCHEMA }, (request, reply) =>
    search(options, request, reply),
  )
}

async function search(
  { clock, limits }: SearchRoutesOptions,
  request: FastifyRequest<{ Querystring: SearchQuery }>,
  reply: FastifyReply,
): Promise<Buffer> {
  const sought = soughtBy(request.query)
  const { type, ns, key, value, mode } = sought
  const list = ['search', type, ns, key, value, mode, ...[request.query.where ?? []].flat()]
  const page = pageOf(request.query, list, limits.pageMax)
  await readable(request, reply)
  const ending = { aborted: false }
  const stopWaiting = whenGone(request.raw, reply.raw, () => {
    ending.aborted = true
  })
  const startedMs = clock.monotonicMs()
  try {
    const found = await request.operations.catalog.search({ ...sought, ...page }, ending)
    void reply.type(JSON_TYPE)
    return encodeAnswer({
      hits: found.hits,
      next: nextOf(found.next, list),
      tookMs: Math.round((clock.monotonicMs() - startedMs) * 1_000) / 1_000,
      scanned: found.scanned,
    })
  } finally {
    stopWaiting()
  }
}

/** Reads the search from a query. Throws `invalid_argument`. */
function soughtBy(query: SearchQuery): Omit<Sought, 'after' | 'limit'> {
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
