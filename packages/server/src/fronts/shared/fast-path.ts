/**
 * A shortcut before the router, and if possible before the HTTP parser, for the few requests that
 * make up nearly all traffic: reading one service, renewing one instance, reading and setting one
 * key. It leaves everything unusual (a query, a condition, an escape other than the slash of a key,
 * an error) to the routes. Both give the same answers; `fast-path.test.ts` compares them byte for
 * byte.
 *
 * A new connection starts here. At the first bytes that are not exactly one such request, it is
 * handed to the HTTP server, which then offers each request to the shortcut.
 *
 * @module
 */

import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { API_BASE, HEADERS, isName } from '@rollcall/protocol'
import type { Clock, Logger } from '@rollcall/runtime'
import { LRUCache } from 'lru-cache'
import type {
  Catalog,
  ClusterView,
  Instances,
  InstanceRef,
  ServiceKey,
} from '../../operations/index.ts'
import { isFromBrowser, type Authorize } from '../../security/index.ts'
import type { Metrics } from '../../telemetry/index.ts'
import { hasNoBody } from './body-parsers.ts'
import { CatchUp } from '../../http/catch-up.ts'
import { ClosingLines } from '../../http/closing-lines.ts'
import { FastConnections, type FastAnswer, type HandOver } from '../../http/fast-connections.ts'
import { acceptsGzip } from './gzip.ts'
import { instanceFilter } from './instance-filter.ts'
import { KvShortcut, type KvWish } from './kv-shortcut.ts'
import { parsePlainHeaders, parsePlainLine } from '../../http/plain-head.ts'
import type { Readiness } from '../../http/readiness.ts'
import { sendService, serviceHeaders } from './send-service.ts'
import type { ServiceBodies, ServiceBody } from './service-bodies.ts'

export interface FastPathOptions {
  readonly node: string
  readonly instances: Instances
  readonly catalog: Catalog
  readonly cluster: Pick<ClusterView, 'hasOthers'>
  readonly bodies: ServiceBodies
  readonly sinceStallMs: () => number
  readonly authorize: Authorize
  readonly readiness: Readiness
  readonly metrics: Pick<Metrics, 'http'>
  readonly clock: Pick<Clock, 'after' | 'monotonicMs' | 'wallMs'>
  readonly limits: { readonly catalogBodyMaxBytes: number }
  readonly log: Logger
}

/** A supported request, as its head describes it. */
type Wish = ServiceWish | KvWish
type ServiceWish =
  | { readonly kind: 'read'; readonly key: ServiceKey; readonly gzip: boolean }
  | { readonly kind: 'renew'; readonly ref: InstanceRef }

const SERVICES = `${API_BASE}/services/`
/** Names that need no escapes in a path; the router handles others. */
const READ = /^[A-Za-z0-9._:-]+$/
const RENEW = /^([A-Za-z0-9._:-]+)\/instances\/([A-Za-z0-9._:-]+)\/heartbeat$/
const EVERYTHING = instanceFilter({})
/** Headers that change how a request must be answered. */
const SPECIAL = ['if-match', 'if-none-match', 'expect', HEADERS.minRevision, HEADERS.zone] as const
/** Clients repeat the same requests byte for byte, so parsed heads are cached. */
const HEADS_REMEMBERED = 1_000
const HEAD_MAX_BYTES = 1_024
const HEAD_END = Buffer.from('\r\n\r\n')
const LINE_END = '\r\n'
const READ_START = `GET ${SERVICES}`

/** The answers with one body in one second. */
interface Wire {
  readonly second: number
  readonly gap: Instances['gap']
  plain?: Buffer
  gzip?: Buffer
}

/** The headers of a request, and whether they allow the shortcut. */
interface Tail {
  readonly headers: IncomingMessage['headers']
  readonly isPlain: boolean
}

export class FastPath {
  readonly #options: FastPathOptions
  readonly #closing: ClosingLines
  readonly #kv: KvShortcut
  readonly catchUp: CatchUp
  readonly #connections: FastConnections
  readonly #reads = new LRUCache<string, Wish>({ max: HEADS_REMEMBERED })
  /** By the text after the first line, which a client repeats for different requests. */
  readonly #tails = new LRUCache<string, Tail>({ max: HEADS_REMEMBERED })
  readonly #wires = new WeakMap<ServiceBody, Wire>()
  readonly #observeRead: (durationMs: number) => void
  readonly #observeRenewal: (durationMs: number) => void

  constructor(options: FastPathOptions) {
    this.#options = options
    this.#closing = new ClosingLines(options.clock)
    this.catchUp = new CatchUp(options)
    this.#connections = new FastConnections((chunk) => this.#answerTo(chunk), this.catchUp)
    this.#kv = new KvShortcut({ ...options, closing: this.#closing })
    const { http } = options.metrics
    const read = { method: 'GET', route: `${SERVICES}:service`, status: 200 }
    const route = `${SERVICES}:service/instances/:id/heartbeat`
    this.#observeRead = http.observer(read)
    this.#observeRenewal = http.observer({ method: 'POST', route, status: 204 })
  }

  /** Answers a request that the HTTP server has parsed. Returns false and does nothing if it does not support it. */
  answer(request: IncomingMessage, response: ServerResponse): boolean {
    const wish = this.#wishOf(request, request.headers)
    // The route reads the body, which has not arrived yet.
    if (!wish || wish.kind === 'put' || wish.kind === 'get_latest') return false
    const { node, instances, clock } = this.#options
    const startMs = clock.monotonicMs()
    if (wish.kind === 'read') {
      const body = this.#read(wish.key)
      if (!body) return false
      sendService({ node, gap: instances.gap, request, response }, body)
      this.#observeRead(clock.monotonicMs() - startMs)
      return true
    }
    if (wish.kind === 'get') return this.#sendValue(wish.key, response)
    const home = this.#renew(wish.ref)
    if (home === undefined) return false
    response.writeHead(204, [HEADERS.node, node, HEADERS.home, home])
    response.end()
    this.#observeRenewal(clock.monotonicMs() - startMs)
    return true
  }

  /** Serves a new connection until it sends an unsupported request, then calls `handOver`. */
  serve(socket: Socket, handOver: HandOver): void {
    this.#connections.serve(socket, handOver)
  }

  /** Closes the remaining connections after their pending answers. */
  close(): void {
    this.#connections.close()
  }

  /** Closes them immediately. */
  cutOff(): void {
    this.#connections.cutOff()
  }

  /** Returns the complete answer to a chunk that is exactly one supported request. */
  #answerTo(chunk: Buffer): FastAnswer | undefined {
    const headEnd = chunk.indexOf(HEAD_END)
    const bodyAt = headEnd + HEAD_END.length
    if (headEnd < 0 || bodyAt > HEAD_MAX_BYTES) return undefined
    const text = chunk.toString('latin1', 0, bodyAt)
    const wish = (isReadAgain(text) ? this.#reads.get(text) : undefined) ?? this.#parse(text)
    if (!wish || !this.#options.readiness.isReady) return undefined
    const bytes = chunk.length - bodyAt
    if (wish.kind === 'put') {
      if (bytes !== wish.bytes) return undefined
      // Copy the value, since Node.js reuses the memory of the chunk.
      return this.#kv.put(wish, Buffer.from(chunk.subarray(bodyAt)))
    }
    if (bytes > 0) return undefined
    if (wish.kind === 'get') return this.#kv.get(wish.key)
    return wish.kind === 'get_latest' ? this.#kv.getLatest(wish.key) : this.#answerOf(wish)
  }

  #answerOf(wish: ServiceWish): Buffer | string | undefined {
    const { node, clock } = this.#options
    const startMs = clock.monotonicMs()
    if (wish.kind === 'read') {
      const body = this.#read(wish.key)
      const answer = body && this.#wire(body, wish.gzip)
      if (answer) this.#observeRead(clock.monotonicMs() - startMs)
      return answer
    }
    const home = this.#renew(wish.ref)
    if (home === undefined) return undefined
    this.#observeRenewal(clock.monotonicMs() - startMs)
    return `HTTP/1.1 204 No Content\r\n${HEADERS.node}: ${node}\r\n${HEADERS.home}: ${home}\r\n${this.#closing.now().text}`
  }

  #parse(text: string): Wish | undefined {
    const lineEnd = text.indexOf(LINE_END)
    const line = parsePlainLine(text.slice(0, lineEnd))
    const tail = this.#tailOf(text.slice(lineEnd + LINE_END.length), line?.url)
    if (!line || !tail?.isPlain) return undefined
    const wish = this.#plainWishOf(line, tail.headers)
    if (wish?.kind === 'read') this.#reads.set(text, wish)
    return wish
  }

  /** Access to one supported path implies access to all, so a cached result holds for every path. */
  #tailOf(text: string, path: string = ''): Tail | undefined {
    const known = this.#tails.get(text)
    if (known) return known
    const headers = parsePlainHeaders(text)
    if (!headers || !isOurs(path)) return undefined
    const tail = { headers, isPlain: this.#isPlain(path, headers) }
    // Only cache allowed requests, and none with an idempotency key, which does not repeat.
    const comesAgain = headers[HEADERS.idempotencyKey] === undefined
    if (tail.isPlain && comesAgain) this.#tails.set(text, tail)
    return tail
  }

  #wishOf(line: PlainRequest, headers: IncomingMessage['headers']): Wish | undefined {
    const { url = '' } = line
    if (!isOurs(url) || !this.#isPlain(url, headers)) return undefined
    return this.#plainWishOf({ method: line.method ?? '', url }, headers)
  }

  #plainWishOf(
    line: { readonly method: string; readonly url: string },
    headers: IncomingMessage['headers'],
  ): Wish | undefined {
    const { method, url } = line
    if (!url.startsWith(SERVICES)) return this.#kv.wishOf(line, headers)
    const rest = url.slice(SERVICES.length)
    const { env } = this.#options.instances.place
    if (method === 'GET' && hasNoBody(headers) && READ.test(rest) && isName(rest)) {
      return { kind: 'read', key: { env, service: rest }, gzip: acceptsGzip({ headers }) }
    }
    if (method !== 'POST' || !hasNoBody(headers)) return undefined
    const [, service = '', id = ''] = RENEW.exec(rest) ?? []
    return isName(service) && isName(id) ? { kind: 'renew', ref: { env, service, id } } : undefined
  }

  /** Whether a request has no special headers and is authorized, and the node is ready. */
  #isPlain(path: string, headers: IncomingMessage['headers']): boolean {
    if (!this.#options.readiness.isReady) return false
    if (SPECIAL.some((name) => headers[name] !== undefined) || isFromBrowser(headers)) return false
    if (headers.accept !== undefined && headers.accept !== '*/*') return false
    try {
      this.#options.authorize({ path, authorizationHeader: headers.authorization })
      return true
    } catch {
      // The router rejects it again and sends the error.
      return false
    }
  }

  #sendValue(key: string, response: ServerResponse): boolean {
    const startMs = this.#options.clock.monotonicMs()
    const found = this.#kv.find(key)
    if (!found) return false
    response.writeHead(200, this.#kv.headersOf(found))
    response.end(found.held.value, 'latin1')
    this.#kv.observeGet(startMs)
    return true
  }

  #read(key: ServiceKey): ServiceBody | undefined {
    const body = this.#options.bodies.get(this.#options.instances, key, EVERYTHING)
    return body.known ? body : undefined
  }

  /** Returns the home node. The route reports errors, such as a missing or an ambiguous instance. */
  #renew(ref: InstanceRef): string | undefined {
    try {
      return this.#options.instances.renewLive(ref)
    } catch {
      return undefined
    }
  }

  /** Returns the complete answer, cached for a second since it contains the date. */
  #wire(body: ServiceBody, gzip: boolean): Buffer {
    const { second, text } = this.#closing.now()
    const { node, instances } = this.#options
    const { gap } = instances
    let wire = this.#wires.get(body)
    if (wire?.second !== second || wire.gap !== gap) {
      wire = { second, gap }
      this.#wires.set(body, wire)
    }
    const gzipped = gzip ? body.gzipped() : undefined
    const form = gzipped ? 'gzip' : 'plain'
    wire[form] ??= Buffer.concat([
      Buffer.from(headText(serviceHeaders({ node, gap }, body, gzipped), text)),
      gzipped ?? body.json,
    ])
    return wire[form]
  }
}

type PlainRequest = Pick<IncomingMessage, 'method' | 'url'>

/** Whether the head may be cached. Reads of keys are not, since there are too many keys. */
function isReadAgain(text: string): boolean {
  return text.startsWith(READ_START)
}

/** Whether the path may belong to a supported request. */
function isOurs(path: string): boolean {
  return path.startsWith(API_BASE)
}

function headText(headers: readonly string[], closing: string): string {
  let text = 'HTTP/1.1 200 OK\r\n'
  for (let at = 0; at < headers.length; at += 2) text += `${headers[at]}: ${headers[at + 1]}\r\n`
  return text + closing
}
