/**
 * `/v1/kv`: the same keys as in the native API.
 *
 * @module
 */

import { invalidArgument, unlessCode } from '@rollcall/protocol'
import { allOf, type Steps } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import {
  declareFrequent,
  sendPlain,
  type PlainAnswer,
  type PlainRequest,
} from '../../../http/frequent-calls.ts'
import { bufferOf, type Catalog, type KeyStep } from '../../../operations/index.ts'
import {
  atOnce,
  type AnswerCache,
  type SizedValue,
  type CacheRecipe,
} from '../../shared/answers/answer-cache.ts'
import { collected, jsonListPieces } from '../../shared/answers/long-text.ts'
import { lengthOf, piecesOf } from '../../shared/answers/pieces.ts'
import { checkShared } from '../../shared/separate-catalogs.ts'
import { SharedBody, type Slot } from '../../shared/answers/shared-body.ts'
import { indexedAnswer, NO, textAnswer, YES } from '../answers.ts'
import { indexHeaders } from '../headers.ts'
import { declareRead, type CatalogRead } from './catalog-reads.ts'
import { viewOf, type KeyView } from './key-view.ts'
import { keyJson, missingKey, NO_BYTES, unsignedOf } from './kv-shapes.ts'
import type { ConsulOptions, NamedRoute } from '../options.ts'
import { Query } from '../query.ts'

const PATH = '/kv/*'
/** A shorter value is cheaper to encode again than to cache, and its answer is not compressed. */
const SHARED_MIN_BYTES = 512

/** A browser must not run a value as a page. */
const RAW_HEADERS = {
  'content-type': 'text/plain; charset=utf-8',
  'x-content-type-options': 'nosniff',
  'content-security-policy': 'sandbox',
}

/** A read of a key or of a prefix. */
interface Asked {
  readonly request: PlainRequest<NamedRoute>
  readonly key: string
  readonly query: Query
  readonly view: KeyView
}

interface KeyList {
  readonly prefix: string
  /** Undefined for a list with values. */
  readonly separator: string | undefined
  readonly index: number
  readonly view: KeyView
}

export function addKvRoutes(api: FastifyInstance, options: ConsulOptions): void {
  declareRead(api, options, {
    url: PATH,
    readOf: (request, query) => {
      const read = query.has('keys') || query.has('recurse') ? listRead : keyRead
      const path = request.params['*'] ?? ''
      const view = viewOf(path, options.consulInt32Folder)
      return read(options.answers, { request, key: path.slice(view.prefix.length), query, view })
    },
  })
  declareFrequent<NamedRoute>(api, {
    method: 'PUT',
    url: PATH,
    bodyLimit: options.limits.catalogBodyMaxBytes,
    // As in Consul, a value that is sent compressed is stored compressed.
    config: { streamsBody: true },
    takes: 'bytes',
    handle: (request) => put(request, options),
  })
  api.delete<NamedRoute>(PATH, async (request, reply) =>
    sendPlain(reply, await remove(request, options)),
  )
}

function keyRead(answers: AnswerCache, { request, key, query, view }: Asked): CatalogRead {
  if (key === '') throw missingKey()
  const { catalog } = request.operations
  const { marked } = catalog
  return {
    watched: { keys: [key] },
    wraps: view.wraps,
    index: () => view.indexOf(marked.changedAt(key)),
    answer: (index) => {
      const stored = marked.get(key)
      if (!stored) return notFound(index)
      const entry = view.present(stored, index)
      if (query.has('raw')) {
        const body = bufferOf(entry.value)
        return { status: 200, headers: { ...RAW_HEADERS, ...indexHeaders(index) }, body }
      }
      if (entry.value.length < SHARED_MIN_BYTES) return indexedAnswer(index, `[${keyJson(entry)}]`)
      const make = (slot: Slot): Steps<SharedBody> =>
        atOnce(new SharedBody(slot, indexedAnswer(index, ''), piecesOf(`[${keyJson(entry)}]`)))
      return answers.answer({ id: `consul key ${entry.key}`, version: () => index, make }, request)
    },
    listen: (wake) => listenBelow(catalog, key, wake),
  }
}

function listRead(answers: AnswerCache, { request, key: prefix, query, view }: Asked): CatalogRead {
  const { catalog, caller } = request.operations
  const { marked } = catalog
  // Consul also accepts the misspelling.
  const given = query.text('separator') || query.text('seperator')
  const separator = query.has('keys') ? given : undefined
  const id = `consul keys ${caller.rights.digest}${JSON.stringify([view.prefix + prefix, separator])}`
  // Finding the index visits all keys of the list, so the list's watchers share that result too.
  const indexed: CacheRecipe<SizedValue & { readonly index: number }> = {
    id: `${id} index`,
    version: () => catalog.readNow()?.revision,
    make: () => atOnce({ index: view.indexOf(marked.changedBelow(prefix)), heldBytes: 0 }),
  }
  const index = (): number => (answers.get(indexed) as { readonly index: number }).index
  const make = (slot: Slot): Steps<SharedBody> =>
    listBody(slot, marked, { prefix, separator, index: index(), view })
  return {
    watched: { prefixes: [prefix] },
    wraps: view.wraps,
    index,
    answer: () => answers.answer({ id, version: index, make }, request),
    listen: (wake) => listenBelow(catalog, marked.watchedFor(prefix), wake),
  }
}

function* listBody(slot: Slot, marked: Catalog['marked'], list: KeyList): Steps<SharedBody> {
  const { prefix, separator, index, view } = list
  const text = yield* collected(
    separator === undefined
      ? jsonListPieces(marked.list(prefix), (entry) => keyJson(view.present(entry, index)))
      : jsonListPieces(marked.names(prefix, separator), (name) =>
          JSON.stringify(view.prefix + name),
        ),
  )
  const pieces = text.pieces()
  const isFound = lengthOf(pieces) > '[]'.length || (separator !== undefined && prefix === '')
  const head = isFound ? indexedAnswer(index, '') : notFound(index)
  return new SharedBody(slot, head, isFound ? pieces : [])
}

function listenBelow({ kv }: Catalog, prefix: string, wake: () => void): () => void {
  return allOf(kv.subscribe(prefix, wake), kv.onRestart(wake))
}

function notFound(index: number): PlainAnswer {
  return { status: 404, headers: indexHeaders(index) }
}

/** Returns the key or prefix of a write. Throws `invalid_argument` if it is in the virtual folder. */
function writtenKey({ params }: PlainRequest<NamedRoute>, options: ConsulOptions): string {
  const key = params['*'] ?? ''
  const { prefix } = viewOf(key, options.consulInt32Folder)
  if (prefix === '') return key
  throw invalidArgument(
    `"${prefix}" is a read-only view of all keys; write the key without this prefix.`,
    { field: 'key' },
  )
}

async function put(
  request: PlainRequest<NamedRoute>,
  options: ConsulOptions,
): Promise<PlainAnswer> {
  const { catalog } = request.operations
  const query = new Query(request)
  const key = writtenKey(request, options)
  if (key === '') throw missingKey()
  const condition = oneOf(query, ['cas', 'acquire', 'release'])
  const value = Buffer.isBuffer(request.body) ? request.body : NO_BYTES
  const flags = query.has('flags') ? unsignedOf('flags', query.text('flags')) : undefined
  if (condition === undefined) {
    await catalog.marked.put(key, { value, flags })
    return YES
  }
  if (condition === 'cas') {
    return tried(catalog, { kind: 'put', key, value, flags, ifRevision: casOf(query) })
  }
  const session = query.text(condition)
  if (session === '') return textAnswer(500, 'missing session')
  if (condition === 'acquire') checkShared(request.operations)
  return tried(catalog, { kind: condition, key, value, flags, session })
}

async function remove(
  request: PlainRequest<NamedRoute>,
  options: ConsulOptions,
): Promise<PlainAnswer> {
  const { catalog } = request.operations
  const query = new Query(request)
  const key = writtenKey(request, options)
  const how = oneOf(query, ['recurse', 'cas'])
  if (how === 'recurse') {
    if (key === '') return tried(catalog, { kind: 'deletePrefix', key })
    await catalog.kv.deletePrefix(key)
    return YES
  }
  if (key === '') throw missingKey()
  if (how === 'cas') return tried(catalog, { kind: 'delete', key, ifRevision: casOf(query) })
  await unlessCode('key_not_found', () => catalog.kv.delete(key))
  return YES
}

async function tried({ marked }: Catalog, step: KeyStep): Promise<PlainAnswer> {
  const [failure] = (await marked.apply([step])).failures
  if (!failure) return YES
  // Clients look for these words, and then create a new session.
  const isEnded = failure.reason === 'session' && 'session' in step
  return isEnded ? textAnswer(500, `invalid session ${JSON.stringify(step.session)}`) : NO
}

function casOf(query: Query): number {
  return Number(unsignedOf('cas', query.text('cas')))
}

function oneOf<Name extends string>(query: Query, names: readonly Name[]): Name | undefined {
  const given = names.filter((name) => query.has(name))
  if (given.length <= 1) return given[0]
  throw invalidArgument(`Conflicting flags: ${given.join(' and ')}; send only one.`)
}
