/**
 * Reads of `/resource`: lists and search.
 *
 * @module
 */

import { hasCode, incompleteOf, invalidArgument } from '@rollcall/protocol'
import { appendTo, Slices, type Clock } from '@rollcall/runtime'
import type { FastifyReply, FastifyRequest } from 'fastify'
import {
  type Catalog,
  type Ending,
  type Properties,
  type Resource,
  type Operations,
  type ResourcePlace,
  type SearchMode,
  type SearchQuery,
} from '../../../operations/index.ts'
import { FormFields } from '../../shared/requests/form-fields.ts'
import { endingOf } from '../../../http/when-gone.ts'
import { jsonListPieces } from '../../shared/answers/long-text.ts'
import { sendData, sendJoined, sendPieces } from '../answers.ts'
import { presentCompleted } from './completed.ts'
import { nsOf, pathOf, placeOf, typeOf } from '../ns.ts'

/** The page shows incomplete resources, so that people can repair them. Services do not receive them. */
type Audience = 'page' | 'service'

interface ResourceReadOptions {
  readonly reader: Audience
  readonly clock: Clock
}

/** Lists are streamed page by page, so that a long one is never whole in memory. */
const PAGE = 1_000
/** A pattern without these characters matches the same as a search for the text. */
const PATTERN = /[\\^$.*+?()[\]{}|]/

/** Answers with the resources of a namespace and all leaves below it. */
export function listResources(
  request: FastifyRequest,
  reply: FastifyReply,
  { reader, clock }: ResourceReadOptions,
): FastifyReply {
  const { catalog } = request.operations
  const fields = new FormFields(request)
  const place = placeOf(fields.text('ns'), fields.text('type'), catalog.namespaces)
  // Read the first page before the answer starts, since errors of the request occur there.
  const first = pageOf(catalog, place)
  const isSent = sentTo(reader, request.operations)
  const encode = (resource: Resource): string =>
    isSent(resource) ? JSON.stringify(presentCompleted(place, resource, catalog.namespaces)) : ''
  return sendPieces(reply, clock, jsonListPieces(resourcesFrom(catalog, place, first), encode))
}

function* resourcesFrom(
  catalog: Catalog,
  place: ResourcePlace,
  first: ReturnType<typeof pageOf>,
): Iterable<Resource> {
  for (let page = first; ; page = pageOf(catalog, place, page.next)) {
    yield* page.resources
    if (page.next === undefined) return
  }
}

/** Returns the test for the resources that a reader receives. `doctor` reports the others. */
function sentTo(reader: Audience, { shortfalls }: Operations): (resource: Resource) => boolean {
  return ({ type, ns, id, properties }) => {
    const faults = reader === 'service' && incompleteOf(type, properties)
    if (!faults) return true
    shortfalls.note('incomplete', `${ns} ${id}`, {
      type,
      ns,
      name: properties['name'] ?? id,
      faults,
    })
    return false
  }
}

function pageOf({ resources }: Catalog, place: ResourcePlace, after?: string) {
  return resources.list({ ...place, after, limit: PAGE })
}

/** Answers with the found resources by namespace. */
export async function searchResources(
  request: FastifyRequest,
  reply: FastifyReply,
  { reader, clock }: ResourceReadOptions,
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
  using ending = endingOf(reply)
  const query = { type, ns, value, ...(key !== '' && { key }) }
  const modes = modesOf(fields.text('mod'), value)
  const isSent = sentTo(reader, request.operations)
  const byNs = await found(catalog, { query, modes, ending, isSent, slices: new Slices(clock) })
  return await sendJoined(reply, clock, piecesOf(byNs))
}

function* piecesOf(byNs: ReadonlyMap<string, readonly Properties[]>): Iterable<string> {
  let separator = ''
  yield '{'
  for (const [ns, rows] of byNs) {
    yield `${separator}${JSON.stringify(ns)}:`
    yield* jsonListPieces(rows, (row) => JSON.stringify(row))
    separator = ','
  }
  yield '}'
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
  readonly isSent: (resource: Resource) => boolean
  readonly slices: Slices
}

async function found(
  { search, namespaces }: Catalog,
  { query, modes, ending, isSent, slices }: Searching,
): Promise<ReadonlyMap<string, readonly Properties[]>> {
  const byNs = new Map<string, Properties[]>()
  const collect = async (mode: SearchMode): Promise<void> => {
    let after: string | undefined
    do {
      const page = await search({ ...query, mode, limit: PAGE, after }, ending)
      for (const resource of page.hits) {
        if (!isSent(resource)) continue
        appendTo(byNs, nsOf(resource.ns, namespaces), presentCompleted({}, resource, namespaces))
      }
      after = page.next
      if (slices.isOver(page.hits.length)) await slices.pause()
    } while (after !== undefined)
  }
  for (const mode of modes) {
    try {
      await collect(mode)
    } catch (error) {
      // The value is not a valid pattern, so search for it as text.
      if (mode !== 'regex' || !hasCode(error, 'invalid_argument')) throw error
    }
    if (byNs.size > 0) break
  }
  return byNs
}
