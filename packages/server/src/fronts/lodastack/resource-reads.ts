/**
 * Reads of `/resource`: lists and search.
 *
 * @module
 */

import { hasCode, invalidArgument } from '@rollcall/protocol'
import type { FastifyReply, FastifyRequest } from 'fastify'
import type {
  Catalog,
  Ending,
  Properties,
  ResourcePlace,
  SearchMode,
  SearchQuery,
} from '../../operations/index.ts'
import { Fields } from '../shared/form-fields.ts'
import { whenGone } from '../../http/when-gone.ts'
import { sendData, sendPieces } from './answers.ts'
import { shown } from './completed.ts'
import { nsOf, pathOf, placeOf, typeOf } from './ns.ts'

/** Lists are streamed page by page, so that a long one is never whole in memory. */
const PAGE = 1_000
/** A pattern without these characters matches the same as a search for the text. */
const PATTERN = /[\\^$.*+?()[\]{}|]/

/** Answers with the resources of a namespace and all leaves below it. */
export function listResources(request: FastifyRequest, reply: FastifyReply): FastifyReply {
  const { catalog } = request.operations
  const fields = new Fields(request)
  const place = placeOf(fields.text('ns'), fields.text('type'), catalog.namespaces)
  // Read the first page before the answer starts, since errors of the request occur there.
  return sendPieces(reply, listed(catalog, place, pageOf(catalog, place)))
}

function* listed(
  catalog: Catalog,
  place: ResourcePlace,
  first: ReturnType<typeof pageOf>,
): Iterable<string> {
  let separator = '['
  for (let page = first; ; page = pageOf(catalog, place, page.next)) {
    const rows = page.resources.map((resource) =>
      JSON.stringify(shown(place, resource, catalog.namespaces)),
    )
    if (rows.length > 0) {
      yield separator + rows.join(',')
      separator = ','
    }
    if (page.next === undefined) break
  }
  yield separator === '[' ? '[]' : ']'
}

function pageOf({ resources }: Catalog, place: ResourcePlace, after?: string) {
  return resources.list({ ...place, after, limit: PAGE })
}

/** Answers with the found resources by namespace. */
export async function searchResources(
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<FastifyReply> {
  const { catalog } = request.operations
  const { namespaces } = catalog
  const fields = new Fields(request)
  const ns = pathOf(fields.text('ns'), namespaces)
  const { type, template } = typeOf(fields.text('type'))
  const value = fields.text('v')
  if (value === '') throw invalidArgument('v is missing.', { field: 'v' })
  const key = fields.text('k')
  // The search covers only leaves, which have no templates.
  if (template) return sendData(reply, {})
  const ending = { aborted: false }
  const stop = whenGone(request.raw, reply.raw, () => {
    ending.aborted = true
  })
  try {
    const query = { type, ns, value, ...(key !== '' && { key }) }
    const modes = modesOf(fields.text('mod'), value)
    return sendData(reply, await found(catalog, { query, modes, ending }))
  } finally {
    stop()
  }
}

/** Supports `fuzzy` both as text, as in the original's documentation, and as pattern, as in its code. */
function modesOf(mod: string, value: string): readonly SearchMode[] {
  if (mod !== 'fuzzy') return ['exact']
  return PATTERN.test(value) ? ['regex', 'contains'] : ['contains']
}

interface Searching {
  readonly query: Omit<SearchQuery, 'mode' | 'after' | 'limit'>
  /** Tried in order until one finds something. */
  readonly modes: readonly SearchMode[]
  readonly ending: Ending
}

async function found(
  catalog: Catalog,
  { query, modes, ending }: Searching,
): Promise<Readonly<Record<string, readonly Properties[]>>> {
  const byNs = new Map<string, Properties[]>()
  for (const mode of modes) {
    try {
      await collect(catalog, { ...query, mode, limit: PAGE }, { byNs, ending })
    } catch (error) {
      // The value is not a valid pattern, so search for it as text.
      if (mode !== 'regex' || !hasCode(error, 'invalid_argument')) throw error
    }
    if (byNs.size > 0) break
  }
  return Object.fromEntries(byNs)
}

async function collect(
  { search, namespaces }: Catalog,
  query: SearchQuery,
  { byNs, ending }: { readonly byNs: Map<string, Properties[]>; readonly ending: Ending },
): Promise<void> {
  let after: string | undefined
  do {
    const page = await search({ ...query, after }, ending)
    for (const resource of page.hits) {
      const ns = nsOf(resource.ns, namespaces)
      const row = shown({}, resource, namespaces)
      const rows = byNs.get(ns)
      if (rows) rows.push(row)
      else byNs.set(ns, [row])
    }
    after = page.next
  } while (after !== undefined)
}
