/**
 * Search for resources by their properties.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { Resource } from './resource.ts'

export const SearchHit = Type.Object({
  ...Resource.properties,
  matched: Type.Array(Type.String(), { description: 'The properties that matched.' }),
})
export type SearchHit = Static<typeof SearchHit>

export const SearchAnswer = Type.Object({
  hits: Type.Array(SearchHit),
  next: Type.Union([Type.String(), Type.Null()]),
  tookMs: Type.Number(),
  scanned: Type.Integer({
    description: 'Number of values that were scanned because no index could answer the query.',
  }),
})
export type SearchAnswer = Static<typeof SearchAnswer>
