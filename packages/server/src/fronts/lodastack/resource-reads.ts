/**
 * Reads of `/resource`: lists and search.
 *
 * @module
 */

import { hasCode, incompleteOf, invalidArgument } from '@rollcall/protocol'
import { Slices, type Clock } from '@rollcall/runtime'
import type { FastifyReply, FastifyRequest } from 'fastify'
import {
  type Catalog,
  type Ending,
  type Properties,
  type Resource,
  type ResourcePlace,
  type SearchMode,
  type SearchQuery,
} from '../../operations/index.ts'
import { FormFields } from '../shared/form-fields.ts'
import { whenGone } from '../../http/when-gone.ts'
import { sendData, sendPieces } from './answers.ts'
import { shown } from './completed.ts'
import { nsOf, pathOf, placeOf, typeOf } from './ns.ts'

/** The page shows incomplete resources, so that people can repair them. Services do not receive them. */
export type Reader = 'page' | 'service'

/** Lists are streamed page by page, so that a long one is never whole in memory. */
const PAGE = 1_000
/** A pattern without these characters matches the same as a search for the text. */
const PATTERN = /[\\^$.*+?()[\]{}|]/

/** Answers with the resources of a namespace and all leaves below it. */
export function listResources(
  request: FastifyRequest,
  reply: FastifyReply,
  { reader, clock }: { readonly reader: Reader; readonly clock: Clock },
): FastifyReply {
  const { catalog } = request.operations
  const fields = new FormFields(request)
  const place = placeOf(fields.text('ns'), fields.text('type'), catalog.namespaces)
  // Read the first page before the answer starts, since errors of the request occur there.
  const first = pageOf(catalog, place)
  return sendPieces(reply, listed(catalog, place, { first, reader, slices: new Slices(clock) }))
}

interface Listing {
  readonly first: ReturnType<typeof pageOf>
  readonly reader: Reader
  readonly slices: Slices
}

async function* listed(
  catalog: Catalog,
  place: ResourcePlace,
  { first, reader, slices }: Listing,
): AsyncIterable<string> {
  let separator = '['
  for (let page = first; ; page = pageOf(catalog, place, page.next)) {
    const rows = sentTo(reader, page.resources).map((resource) =>
      JSON.stringify(shown(place, resource, catalog.namespaces)),
    )
    if (rows.length > 0) {
      yield separator + rows.join(',')
      separator = ','
    }
    if (page.next === undefined) break
    // Omitted rows fill no socket, so a long list of them would never pause by itself.
    if (slices.isOver(PAGE)) await slices.pause()
  }
  yield separator === '[' ? '[]' : ']'
}

function sentTo(reader: Reader, resources: readonly Resource[]): readonly Resource[] {
  if (reader === 'page') return resources
  return resources.filter(({ type, properties }) => !incompleteOf(type, properties))
}

function pageOf({ resources }: Catalog, place: ResourcePlace, after?: string) {
  return resources.list({ ...place, after, limit: PAGE })
}

/** Answers with the found resources by namespace. */
export async function searchResources(
  request: FastifyRequest,
  reply: FastifyReply,
  reader: Reader,
): Promise<FastifyReply> {
  const { catalog } = request.operations
  const { namespaces } = catalog
  const fields = new FormFields(request)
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
    return sendData(reply, await found(catalog, { query, modes, ending, reader }))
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
  readonly reader: Reader
}

async function found(
  catalog: Catalog,
  { query, modes, ...searching }: Searching,
): Promise<Readonly<Record<string, readonly Properties[]>>> {
  const byNs = new Map<string, Properties[]>()
  for (const mode of modes) {
    try {
      await collect(catalog, { ...query, mode, limit: PAGE }, { ...searching, byNs })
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
  {
    byNs,
    ending,
    reader,
  }: Pick<Searching, 'ending' | 'reader'> & { readonly byNs: Map<string, Properties[]> },
): Promise<void> {
  let after: string | undefined
  do {
    const page = await search({ ...query, after }, ending)
    for (const resource of sentTo(reader, page.hits)) {
      const ns = nsOf(resource.ns, namespaces)
      const row = shown({}, resource, namespaces)
      const rows = byNs.get(ns)
      if (rows) rows.push(row)
      else byNs.set(ns, [row])
    }
    after = page.next
  } while (after !== undefined)
}
