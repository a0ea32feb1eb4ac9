/**
 * Answers the frequent calls of all fronts without the framework: finds the call and the caller,
 * runs the handler, and encodes its answer.
 *
 * @module
 */

import { STATUS_CODES, type IncomingHttpHeaders } from 'node:http'
import type { Socket } from 'node:net'
import { HEADERS } from '@rollcall/protocol'
import { appendTo, invariant, type Clock } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import { isFromBrowser, type Caller, type Credentials } from '../../security/index.ts'
import type { Metrics } from '../../telemetry/index.ts'
import { credentialsOf, hasTokenInForm, type RequestHead } from '../callers/credentials.ts'
import type { Respond, Wire } from './connection-options.ts'
import { KEEP_ALIVE_MS } from './time-limits.ts'
import { FastRoute, type Compile, type UrlFields } from './fast-route.ts'
import type { PlainAnswer, PlainRequest } from '../frequent-calls.ts'
import { mayGoUncounted } from './long-wire.ts'
import { Memo } from '../memo.ts'
import { OpenCallers, type OpenCallersOptions } from '../callers/open-callers.ts'
import type { PlainHead } from './plain-head.ts'
import type { Readiness } from '../readiness.ts'
import { LONG_BYTES, type UnreadAnswers } from '../connections/unread-answers.ts'
import { FastWaiting } from '../waiting.ts'

export interface FastPathOptions extends OpenCallersOptions {
  readonly node: string
  readonly operationsOf: (caller: Caller) => PlainRequest['operations']
  readonly readiness: Pick<Readiness, 'isReady'>
  readonly compile: Compile
  /** Compresses an answer if the framework would. */
  readonly compress: (answer: PlainAnswer, headers: IncomingHttpHeaders) => PlainAnswer
  readonly limits: { readonly bodyMaxBytes: number }
  readonly unread: UnreadAnswers
  readonly metrics: Metrics
  readonly clock: Pick<Clock, 'after' | 'monotonicMs' | 'wallMs'>
}

/**
 * Records a request in the metrics. The duration is undefined for a request that waited for a
 * change.
 */
type Observe = (durationMs: number | undefined) => void

interface Served {
  readonly route: FastRoute
  /** By status. */
  readonly observers: Map<number, Observe>
}

/** The call that a valid URL matches, with its parsed parameters and query. */
interface MatchedCall {
  readonly served: Served
  readonly params: UrlFields
  readonly query: UrlFields
}

const KEEP_ALIVE = `Connection: keep-alive\r\nKeep-Alive: timeout=${KEEP_ALIVE_MS / 1_000}\r\n\r\n`
const CLOSE = 'Connection: close\r\n\r\n'
/** Matches a list of media types in which no type has the weight 0. */
const WELCOMING = /^(?:[\w*/.+-]+(?:; ?q=(?:1|1\.0|0?\.[1-9]\d*))?(?:, ?|$))+$/
const WITH_JSON = /(?:^|[, ])(?:\*\/\*|application\/(?:problem\+)?json)(?:[,;]|$)/
const USUAL_ACCEPTS: ReadonlySet<string> = new Set([
  '*/*',
  'application/json',
  'application/json, application/*+json',
  'application/json, text/plain, */*',
])
const HEADER_VALUE = /^[ -~]*$/

export class FastPath {
  readonly #options: FastPathOptions
  readonly #byMethod = new Map<string, Served[]>()
  /** The encoded bytes of shared answers, with the `Date` header that they contain. */
  readonly #wires = new WeakMap<PlainAnswer, { readonly date: string; readonly wire: Wire }>()
  /** The matched calls of `GET` requests, by URL. */
  readonly #targets = new Memo<MatchedCall>(2_048)
  readonly #open: OpenCallers
  #second = -1
  #date = ''

  constructor(options: FastPathOptions) {
    this.#options = options
    this.#open = new OpenCallers(options)
  }

  /** Serves the frequent calls that are declared from now on. */
  collect(app: FastifyInstance): void {
    const { compile, limits } = this.#options
    const others: { readonly method: string; readonly url: string }[] = []
    app.addHook('onRoute', ({ method, url, config, bodyLimit = limits.bodyMaxBytes }) => {
      const call = config?.frequent
      if (call?.method === method) {
        const route = new FastRoute({ call, url, bodyMaxBytes: bodyLimit, compile })
        appendTo(this.#byMethod, method, { route, observers: new Map() })
      } else if (typeof method === 'string') others.push({ method, url })
    })
    app.addHook('onReady', async () => {
      for (const { method, url } of others) {
        const isHidden = this.#byMethod.get(method)?.some(({ route }) => route.match(url))
        invariant(isHidden !== true, `a frequent call hides the route ${method} ${url}`)
      }
    })
  }

  /**
   * Returns the function that answers a request once its body has arrived. Returns undefined if the
   * framework must answer it.
   */
  accept(head: PlainHead, socket: Socket): Respond | undefined {
    const { method, url, headers } = head
    const target = (method === 'GET' ? this.#targets.get(url) : undefined) ?? this.#targetOf(head)
    if (!target) return undefined
    const { served, params, query } = target
    const { route } = served
    if (!isOrdinary(headers) || !route.suits(head)) return undefined
    return (bytes, connection) => {
      const { clock, readiness, operationsOf } = this.#options
      const startMs = clock.monotonicMs()
      const credentials = credentialsOf(withForm(head, route, bytes), route.url, socket)
      const caller = readiness.isReady && this.#callerOf(credentials)
      const parsed = caller && route.bodyOf(bytes, headers)
      if (!parsed) return undefined
      const operations = operationsOf(caller)
      const request = { method, url, headers, params, query, body: parsed.body, socket, operations }
      let hasWaited = false
      let endWait: (() => void) | undefined
      const finish = (answer: PlainAnswer, isSentNow = false): Wire => {
        const wire = this.#counted(this.#encode(answer, head), request, isSentNow)
        this.#observer(served, answer.status)(hasWaited ? undefined : clock.monotonicMs() - startMs)
        return wire
      }
      const answer = route.call.handle(request, () => {
        const waiting = new FastWaiting(operations, head.endAt)
        connection.waitsWith(waiting)
        hasWaited = true
        endWait = this.#follow({ credentials, caller }, waiting, socket)
        return waiting
      })
      if (!(answer instanceof Promise)) return answer && finish(answer, true)
      return (endWait ? answer.finally(endWait) : answer).then(finish)
    }
  }

  /**
   * Ends a wait when its token expires, or its caller gets other rights. Returns a cancel function, or
   * undefined on a node without an access file.
   */
  #follow(
    asker: { readonly credentials: Credentials; readonly caller: Caller },
    waiting: FastWaiting,
    socket: Socket,
  ): (() => void) | undefined {
    if (!this.#options.accessFile) return undefined
    const onChange = (): void => void socket.destroy()
    return this.#open.add({ ...asker, onChange, onExpiry: () => waiting.stop() })
  }

  /**
   * Counts a long answer as unread until it is sent. Throws `unavailable` if there is no room for
   * it. While all readers keep up, `writeUncounted` decides whether an answer must be counted.
   */
  #counted(
    wire: Wire,
    { socket, method }: Pick<PlainRequest, 'socket' | 'method'>,
    isSentNow: boolean,
  ): Wire {
    if (typeof wire === 'string' || !('parts' in wire) || socket.destroyed) return wire
    const { unread } = this.#options
    if (isSentNow && unread.bytes === 0 && mayGoUncounted(wire, socket)) return wire
    const { head, parts } = wire
    const forget = unread.track({ socket, body: parts, bytes: parts.length }, method)
    socket.once('close', forget)
    const release = (): void => {
      socket.off('close', forget)
      forget()
    }
    return { head, parts, release }
  }

  #targetOf({ method, url }: PlainHead): MatchedCall | undefined {
    for (const served of this.#byMethod.get(method) ?? []) {
      const match = served.route.match(url)
      if (!match) continue
      if (served.route.call.needsHooks?.(url) === true) return undefined
      const params = served.route.paramsOf(match)
      const query = params && served.route.queryOf(match)
      if (!query) return undefined
      const target = { served, params, query }
      return method === 'GET' ? this.#targets.offer(url, target) : target
    }
    return undefined
  }

  /** Identifies the caller of each request anew, since a proxy sends many over one connection. */
  #callerOf(credentials: Credentials): Caller | undefined {
    try {
      return this.#options.authorize(credentials)
    } catch {
      // The framework rejects the request again, and sends the error.
      return undefined
    }
  }

  #observer({ route, observers }: Served, status: number): Observe {
    let observe = observers.get(status)
    if (!observe) {
      const kind = { method: route.call.method, route: route.url, status }
      observe = this.#options.metrics.http.observer(kind)
      observers.set(status, observe)
    }
    return observe
  }

  #encode(given: PlainAnswer, { headers, keepsAlive }: PlainHead): Wire {
    const answer = this.#options.compress(given, headers)
    const date = this.#dateLine()
    if (!keepsAlive) return this.#wireOf(answer, date + CLOSE)
    if (answer.isShared !== true) return this.#wireOf(answer, date + KEEP_ALIVE)
    const known = this.#wires.get(answer)
    if (known?.date === date) return known.wire
    const made = this.#wireOf(answer, date + KEEP_ALIVE)
    const wire = typeof made === 'string' ? Buffer.from(made) : made
    this.#wires.set(answer, { date, wire })
    return wire
  }

  #wireOf({ status, headers, body, parts }: PlainAnswer, lastLines: string): Wire {
    let head = `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n${HEADERS.node}: ${this.#options.node}\r\n`
    for (const name in headers) {
      const value = headers[name]
      invariant(typeof value !== 'string' || HEADER_VALUE.test(value), 'a header must be ASCII')
      head += `${name}: ${value}\r\n`
    }
    if (status === 204 || status === 304) return head + lastLines
    head += `content-length: ${parts?.length ?? Buffer.byteLength(body ?? '')}\r\n${lastLines}`
    if (parts) return { head: Buffer.from(head, 'latin1'), parts }
    if (body !== undefined && body.length >= LONG_BYTES) {
      const bytes = typeof body === 'string' ? Buffer.from(body) : body
      return { head: Buffer.from(head, 'latin1'), parts: bytes }
    }
    if (typeof body !== 'object') return head + (body ?? '')
    const wire = Buffer.allocUnsafe(head.length + body.length)
    wire.set(body, wire.write(head, 'latin1'))
    return wire
  }

  #dateLine(): string {
    const wallMs = this.#options.clock.wallMs()
    const second = Math.floor(wallMs / 1_000)
    if (second !== this.#second) {
      this.#second = second
      this.#date = `Date: ${new Date(wallMs).toUTCString()}\r\n`
    }
    return this.#date
  }
}

function withForm(head: PlainHead, route: FastRoute, bytes: Buffer | undefined): RequestHead {
  if (!bytes || !hasTokenInForm(route.url)) return head
  return { method: head.method, url: head.url, headers: head.headers, body: bytes.toString() }
}

/** Whether no header needs the hooks of the framework. */
function isOrdinary(headers: IncomingHttpHeaders): boolean {
  const { accept = '*/*', expect } = headers
  if ((expect ?? headers['content-encoding']) !== undefined || isFromBrowser(headers)) return false
  return USUAL_ACCEPTS.has(accept) || (WITH_JSON.test(accept) && WELCOMING.test(accept))
}
