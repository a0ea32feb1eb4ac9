/**
 * Reads of `/resource`: lists and search.
 *
 * @module
 */

import { incompleteOf, invalidArgument, unlessCode } from '@rollcall/protocol'
import { appendTo, Slices, type Clock } from '@rollcall/runtime'
import type { FastifyReply, FastifyRequest } from 'fastify'
import type { Properties, Resource, Operations, SearchMode } from '../../../operations/index.ts'
import { FormFields } from '../../shared/requests/form-fields.ts'
import { endingOf } from '../../../http/when-gone.ts'
import { jsonListPieces } from '../../shared/answers/long-text.ts'
import { sendData, sendJoined, sendPieces } from '../answers.ts'
import { rowsAt } from '../own-records.ts'
import { presentCompleted } from './completed.ts'
import { nsOf, pathOf, resourcePlaceOf, typeOf } from '../ns.ts'

/**
 * Who is reading. The web page shows incomplete resources, so that people can repair them. Services
 * do not receive them.
 */
type Audience = 'page' | 'service'

interface ResourceReadOptions {
  readonly reader: Audience
  readonly clock: Clock
}

/** The hits that a search reads at once. */
const PAGE = 1_000
/** A pattern without these characters matches the same as a plain text search. */
const PATTERN = /[\\^$.*+?()[\]{}|]/

/** Answers with the resources of a namespace and all leaves below it. */
export function listResources(
  request: FastifyRequest,
  reply: FastifyReply,
  { reader, clock }: ResourceReadOptions,
): FastifyReply {
  const { catalog } = request.operations
  const fields = new FormFields(request)
  const place = resourcePlaceOf(fields.text('ns'), fields.text('type'), catalog.namespaces)
  // Read the first page before the answer starts, since an invalid request fails at that read.
  const rows = rowsAt(catalog.resources, place)
  const isSent = sentTo(reader, request.operations)
  const encode = (resource: Resource): string =>
    isSent(resource) ? JSON.stringify(presentCompleted(place, resource, catalog.namespaces)) : ''
  return sendPieces(reply, clock, jsonListPieces(rows, encode))
}

/**
 * Returns a filter for the resources that a reader receives. `doctor` reports the omitted
 * resources.
 */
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

/** Answers with the found resources by namespace. */
export async function searchResources(
  request: FastifyRequest,
  reply: FastifyReply,
  { reader, clock }: ResourceReadOptions,
): Promise<FastifyReply> {
  const { namespaces, search } = request.operations.catalog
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
  const isSent = sentTo(reader, request.operations)
  const slices = new Slices(clock)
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
  // With `mod=fuzzy`, the value is first tried as a pattern, as in the original server's code. If
  // the pattern is invalid or finds nothing, the value is searched as plain text, as in the
  // original's documentation.
  const isFuzzy = fields.text('mod') === 'fuzzy'
  if (isFuzzy && PATTERN.test(value)) await unlessCode('invalid_argument', () => collect('regex'))
  if (byNs.size === 0) await collect(isFuzzy ? 'contains' : 'exact')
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
