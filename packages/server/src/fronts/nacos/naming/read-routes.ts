/**
 * Lists of instances and of services, and single instances, over HTTP.
 *
 * @module
 */

import { andThen, type Clock, type Later } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import { declareFrequent, sendPlain } from '../../../http/frequent-calls.ts'
import type { PlainAnswer, PlainRequest } from '../../../http/frequent-calls.ts'
import { Memo } from '../../../http/memo.ts'
import { refusal } from '../../../http/problem.ts'
import type { Operations } from '../../../operations/index.ts'
import {
  acceptsGzip,
  compressLong,
  GZIP_HEADERS,
  GZIP_MIN_BYTES,
  GZIP_NOW_MAX_BYTES,
} from '../../shared/gzip.ts'
import { JSON_HEADERS, jsonAnswer } from '../../shared/json-type.ts'
import { lookUpsOf } from '../../shared/look-ups.ts'
import { gzipWithEnd, pieceOf, type Piece } from '../../shared/pieces.ts'
import type { ServiceBodies } from '../../shared/service-bodies.ts'
import { resultAnswer, shared } from '../answers.ts'
import { Parameters } from '../parameters.ts'
import { findHost } from './find.ts'
import type { Host } from './host.ts'
import { clustersIn, NacosLists, type ListQuery, type NacosList } from './lists.ts'
import { sentService, sentSpot } from './sent.ts'
import { serviceNames, type Page } from './service-list.ts'

export interface ReadOptions {
  readonly bodies: ServiceBodies
  readonly clock: Clock
}

const schema = { hide: true }

const LISTS = [
  ['v1', '/v1/ns/instance/list'],
  ['v2', '/v2/ns/instance/list'],
  ['v3', '/v3/client/ns/instance/list'],
] as const
const QUERIES_MAX = 2_048
const REMEMBERED_URL_MAX_LENGTH = 1_024
const GZIP_LEVEL = 3
const V2_PAGE_SIZE = 20
const COMPRESSED_HEADERS = { ...JSON_HEADERS, ...GZIP_HEADERS }

export function addReadRoutes(api: FastifyInstance, options: ReadOptions): void {
  const { clock } = options
  let answers: ListAnswers | undefined
  for (const [form, url] of LISTS) {
    const handle = (request: PlainRequest): Later<PlainAnswer> =>
      (answers ??= new ListAnswers(options)).get(request, form)
    declareFrequent(api, { method: 'GET', url, schema, handle })
  }
  const get = (url: string, read: (request: PlainRequest) => Promise<PlainAnswer>): void => {
    api.get(url, { schema }, async (request, reply) => sendPlain(reply, await read(request)))
  }
  get('/v1/ns/instance', async (request) => {
    const host = await detailOf(request, clock)
    return jsonAnswer({ service: host.serviceName, ...host })
  })
  get('/v2/ns/instance', async (request) => resultAnswer(await detailOf(request, clock)))
  get('/v1/ns/service/list', async (request) => {
    const { count, names } = await pageOf(request, clock)
    return jsonAnswer({ count, doms: names })
  })
  get('/v2/ns/service/list', async (request) => {
    const { count, names } = await pageOf(request, clock, V2_PAGE_SIZE)
    return resultAnswer({ count, services: names })
  })
}

/**
 * A client replaces its copy with a list, and keeps it after an error. A node that is cut off still
 * answers, since it has removed nothing and may be the last one.
 */
export function mustHaveStarted({ instances }: Operations): void {
  if (instances.gapToPeers !== 'starting') return
  const message =
    'This node may lack instances, since it is starting; keep your copy, or ask another node.'
  throw refusal('unavailable', message)
}

class ListAnswers {
  readonly #lists: NacosLists
  /** By URL, which a client repeats. */
  readonly #queries = new Memo<ListQuery>(QUERIES_MAX)
  readonly #plain = new WeakMap<NacosList, Later<PlainAnswer>>()
  readonly #compressed = new WeakMap<NacosList, Later<PlainAnswer>>()
  /** By `content`. The time of a list changes every second, so only the text before it is compressed. */
  readonly #pieces = new WeakMap<Buffer, Piece>()

  constructor({ clock, bodies }: ReadOptions) {
    this.#lists = new NacosLists(clock, bodies)
  }

  get(request: PlainRequest, form: ListQuery['form']): Later<PlainAnswer> {
    const { url, operations } = request
    const query = this.#queries.get(url) ?? this.#queryOf(request, form)
    lookUpsOf(request, 'nacos').service(query.service.key)
    mustHaveStarted(operations)
    return andThen(this.#lists.get(operations, query), (list) => this.#answerOf(list, request))
  }

  #queryOf({ url, operations }: PlainRequest, form: ListQuery['form']): ListQuery {
    const sent = new Parameters({ url })
    const query = {
      service: sentService(operations, sent),
      clusters: clustersIn(sent.get(form === 'v1' ? 'clusters' : 'clusterName')),
      healthyOnly: sent.flag('healthyOnly') ?? false,
      form,
    }
    return url.length > REMEMBERED_URL_MAX_LENGTH ? query : this.#queries.offer(url, query)
  }

  #answerOf(list: NacosList, request: PlainRequest): Later<PlainAnswer> {
    const isCompressed = list.json.length >= GZIP_MIN_BYTES && acceptsGzip(request)
    const answers = isCompressed ? this.#compressed : this.#plain
    let answer = answers.get(list)
    if (!answer) {
      const plain = { status: 200, headers: JSON_HEADERS, body: list.json }
      answer = andThen(isCompressed ? this.#compress(list, plain, request) : plain, shared)
      answers.set(list, answer)
    }
    return answer
  }

  #compress(
    { json, content }: NacosList,
    plain: PlainAnswer,
    { headers }: PlainRequest,
  ): Later<PlainAnswer> {
    if (json.length > GZIP_NOW_MAX_BYTES) return compressLong(plain, headers)
    let piece = this.#pieces.get(content)
    if (!piece) this.#pieces.set(content, (piece = pieceOf(content, true, GZIP_LEVEL)))
    const body = gzipWithEnd(piece, json.subarray(content.length))
    return { status: 200, headers: COMPRESSED_HEADERS, body }
  }
}

async function detailOf(request: PlainRequest, clock: Clock): Promise<Host> {
  const { operations } = request
  const sent = new Parameters(request)
  const [service, spot] = [sentService(operations, sent), sentSpot(sent)]
  lookUpsOf(request, 'nacos').service(service.key)
  return (await findHost(operations, clock, { service, spot })).host
}

function pageOf(request: PlainRequest, clock: Clock, usualSize?: number): Later<Page> {
  const sent = new Parameters(request)
  mustHaveStarted(request.operations)
  return serviceNames(request.operations, clock, {
    namespace: sent.get('namespaceId'),
    groupName: sent.get('groupName'),
    pageNo: sent.get('pageNo'),
    pageSize: sent.number('pageSize') ?? usualSize,
  })
}
