/**
 * `/v1/kv`: the same keys as in the native API.
 *
 * @module
 */

import { hasCode, invalidArgument } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import { declareFrequent, sendPlain } from '../../http/frequent-calls.ts'
import type { PlainAnswer, PlainRequest } from '../../http/frequent-calls.ts'
import { oncePerRights, type Catalog, type KeyStep } from '../../operations/index.ts'
import { checkShared } from '../shared/separate-catalogs.ts'
import { indexedAnswer, indexHeaders, textAnswer } from './answers.ts'
import { declareRead, type CatalogRead, type Named } from './catalog-reads.ts'
import { withJsonList } from './json-list.ts'
import { keyJson, missingKey, NO, NO_BYTES, unsignedOf, YES } from './kv-shapes.ts'
import { HIDDEN, type ConsulOptions } from './options.ts'
import { Query } from './query.ts'

const PATH = '/kv/*'
const SHARED_MAX_LENGTH = 1_024 * 1_024

/** A browser must not run a value as a page. */
const RAW_HEADERS = {
  'content-type': 'text/plain',
  'x-content-type-options': 'nosniff',
  'content-security-policy': 'sandbox',
}

/** The last list of callers with the same rights. A change wakes all watchers of a list in a row. */
interface LastList {
  name?: string
  revision?: number | undefined
  index?: number
  answer?: PlainAnswer | Promise<PlainAnswer> | undefined
}

export function addKvRoutes(api: FastifyInstance, options: ConsulOptions): void {
  const lastOf = oncePerRights((): LastList => ({}))
  declareRead(api, options, {
    url: PATH,
    readOf: ({ operations, params: { '*': key = '' } }, query) =>
      query.has('keys') || query.has('recurse')
        ? listRead(operations.catalog, { key, query, clock: options.clock }, lastOf(operations))
        : keyRead(operations.catalog, key, query),
  })
  declareFrequent<Named>(api, {
    method: 'PUT',
    url: PATH,
    schema: HIDDEN,
    bodyLimit: options.limits.catalogBodyMaxBytes,
    // As in Consul, a value stays compressed.
    config: { streamsBody: true },
    takes: 'bytes',
    handle: put,
  })
  api.delete<Named>(PATH, { schema: HIDDEN }, async (request, reply) =>
    sendPlain(reply, await remove(request)),
  )
}

function keyRead(catalog: Catalog, key: string, query: Query): CatalogRead {
  if (key === '') throw missingKey()
  const { marked } = catalog
  return {
    watched: { keys: [key] },
    index: () => marked.changedAt(key),
    answer: (index) => {
      const entry = marked.get(key)
      if (!entry) return notFound(index)
      if (!query.has('raw')) return indexedAnswer(index, `[${keyJson(entry)}]`)
      const { buffer, byteOffset, byteLength } = entry.value
      const body = Buffer.from(buffer, byteOffset, byteLength)
      return { status: 200, headers: { ...RAW_HEADERS, ...indexHeaders(index) }, body }
    },
    listen: (wake) => listenBelow(catalog, key, wake),
  }
}

function listRead(
  catalog: Catalog,
  {
    key: prefix,
    query,
    clock,
  }: { readonly key: string; readonly query: Query; readonly clock: Clock },
  last: LastList,
): CatalogRead {
  const { marked } = catalog
  // Consul also takes the second spelling.
  const given = query.text('separator') || query.text('seperator')
  const separator = query.has('keys') ? given : undefined
  const name = JSON.stringify([prefix, separator])
  const isLast = (): boolean => last.name === name && last.revision === catalog.readNow()?.revision
  const encode = (index: number): PlainAnswer | Promise<PlainAnswer> => {
    const isAlwaysFound = separator !== undefined && prefix === ''
    const answer = (json: string | Buffer): PlainAnswer =>
      json === '[]' && !isAlwaysFound ? notFound(index) : indexedAnswer(index, json)
    if (separator === undefined) {
      return withJsonList(clock, { items: marked.list(prefix), encode: keyJson }, answer)
    }
    const items = marked.names(prefix, separator)
    return withJsonList(clock, { items, encode: (name) => JSON.stringify(name) }, answer)
  }
  return {
    watched: { prefixes: [prefix] },
    index: () => {
      if (isLast() && last.index !== undefined) return last.index
      const index = marked.changedBelow(prefix)
      Object.assign(last, { name, revision: catalog.readNow()?.revision, index, answer: undefined })
      return index
    },
    answer: (index) => {
      const isShared = isLast() && last.index === index
      return isShared ? (last.answer ?? share(last, encode(index))) : encode(index)
    },
    listen: (wake) => listenBelow(catalog, marked.watchedFor(prefix), wake),
  }
}

/** Keeps an answer for other readers. A large one is kept only for those that arrive while it is made. */
function share(
  last: LastList,
  answer: PlainAnswer | Promise<PlainAnswer>,
): PlainAnswer | Promise<PlainAnswer> {
  last.answer = answer
  const forget = (): void => {
    if (last.answer === answer) last.answer = undefined
  }
  Promise.resolve(answer).then(({ body = '' }) => {
    if (body.length > SHARED_MAX_LENGTH) forget()
  }, forget)
  return answer
}

function listenBelow({ kv }: Catalog, prefix: string, wake: () => void): () => void {
  const ends = [kv.subscribe(prefix, wake), kv.onRestart(wake)]
  return () => {
    for (const end of ends) end()
  }
}

function notFound(index: number): PlainAnswer {
  return { status: 404, headers: indexHeaders(index) }
}

async function put(request: PlainRequest<Named>): Promise<PlainAnswer> {
  const { catalog } = request.operations
  const query = new Query(request)
  const key = request.params['*'] ?? ''
  if (key === '') throw missingKey()
  const condition = oneOf(query, ['cas', 'acquire', 'release'])
  const value = Buffer.isBuffer(request.body) ? request.body : NO_BYTES
  const flags = query.has('flags') ? unsignedOf('flags', query.text('flags')) : '0'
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

async function remove(request: PlainRequest<Named>): Promise<PlainAnswer> {
  const { catalog } = request.operations
  const query = new Query(request)
  const key = request.params['*'] ?? ''
  const how = oneOf(query, ['recurse', 'cas'])
  if (how === 'recurse') {
    if (key === '') return tried(catalog, { kind: 'deletePrefix', key })
    await catalog.kv.deletePrefix(key)
    return YES
  }
  if (key === '') throw missingKey()
  if (how === 'cas') return tried(catalog, { kind: 'delete', key, ifRevision: casOf(query) })
  await catalog.kv.delete(key).catch((error: unknown) => {
    if (!hasCode(error, 'key_not_found')) throw error
  })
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
