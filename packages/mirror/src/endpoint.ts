/**
 * The HTTP client for the servers of one side. A request goes to the first server that answers, and
 * errors never contain secrets.
 *
 * @module
 */

import { promisify } from 'node:util'
import { gunzip } from 'node:zlib'
import {
  shortReason,
  type HttpRequest,
  type HttpResponse,
  type Sender,
} from '@rollcall/client/http'
import { HEADERS, isRegistryError, NO_CONSUMER, RegistryError } from '@rollcall/protocol'
import { fieldOf, LinkedSignal, reasonOf, tryJson, type Clock } from '@rollcall/runtime'

const ANSWER_MAX_BYTES = 256 * 1_024 * 1_024
const REASON_MAX_LENGTH = 300
/**
 * Statuses that indicate a problem of the server, not of the request. Another server may succeed.
 */
const UNAVAILABLE: ReadonlySet<number> = new Set([401, 408, 429, 502, 503, 504])
const TOO_MANY_REQUESTS = 429
/** The pauses before each retry of a rate-limited request. */
const LIMITED_PAUSES_MS = [100, 200, 400, 800, 1_600, 3_200]
/** If a server asks for a longer pause, the request fails, so that the round can serve the other side. */
const PAUSE_MAX_MS = 5_000
/** Caps `Retry-After`, since a longer wait could let all copies expire. */
const RETRY_AFTER_MAX_MS = 60_000

export interface Server {
  /** Without credentials, and without a slash at the end. */
  readonly url: string
  readonly headers: Readonly<Record<string, string>>
}

export interface EndpointOptions {
  readonly servers: readonly Server[]
  /** Secrets to mask, because a server might repeat them in an error. */
  readonly secrets: readonly string[]
  /** Called for each request; replaces the header `Authorization`. */
  readonly token?: (() => Promise<string> | string | undefined) | undefined
  /** Rewrites the message in a server's error, before it is shortened. */
  readonly reword?: (message: string) => string
  /** Advice that is appended to a TLS error. */
  readonly tlsAdvice: string
  readonly sender: Sender
  readonly timeoutMs: number
  readonly clock: Clock
  readonly signal: AbortSignal
}

export interface Answer {
  readonly url: string
  readonly status: number
  readonly text: string
  readonly header: (name: string) => string | undefined
}

interface Call {
  readonly method: HttpRequest['method']
  readonly path: string
  /** Sent as JSON, unless it is a form. */
  readonly body?: object | undefined
  readonly isStreamed?: boolean
}

export class Endpoint {
  readonly #options: EndpointOptions
  #first = 0
  /** The servers that have answered 429 with `Retry-After`. They get no request until then. */
  readonly #resting = new Map<Server, { readonly untilMs: number; readonly failure: string }>()

  constructor(options: EndpointOptions) {
    this.#options = options
  }

  /** Reads a JSON document. Throws `unavailable` for any other answer, such as that of an incomplete node. */
  async get(path: string): Promise<Answer & { readonly json: unknown }> {
    const answer = await this.#call({ method: 'GET', path }, ({ status }) => status === 200)
    try {
      return { ...answer, json: JSON.parse(answer.text) }
    } catch {
      throw notUnderstood(answer)
    }
  }

  /** Sends a request. Throws `unavailable` if no server is able to accept or reject it. */
  send(method: Call['method'], path: string, body?: object): Promise<Answer> {
    return this.#call({ method, path, body }, (answer) => !isUnavailable(answer))
  }

  /** Like `send`, for a route that sends its list with 429 or 503 if the items are unhealthy. */
  askHealth(path: string): Promise<Answer> {
    const isFinal = (answer: Answer) => !isUnavailable(answer) || answer.text.startsWith('[')
    return this.#call({ method: 'GET', path }, isFinal)
  }

  /** Yields the lines of a stream that the server should end after `lastsMs`. Throws `unavailable`. */
  async *lines(path: string, lastsMs: number): AsyncGenerator<string, void, undefined> {
    const { servers, signal, clock, timeoutMs } = this.#options
    const server = servers[this.#first] ?? { url: '', headers: {} }
    using linked = new LinkedSignal(signal)
    linked.limit(clock, lastsMs + timeoutMs, () => new Error('no answer in time'))
    try {
      const call = { method: 'GET', path, isStreamed: true } as const
      const { response, answer } = await this.#open(server, call, linked.signal)
      if (response.status !== 200) throw this.unavailable(await answer())
      const decoder = new TextDecoder()
      let rest = ''
      for await (const chunk of response.chunks()) {
        const lines = (rest + decoder.decode(chunk, { stream: true })).split('\n')
        rest = lines.pop() ?? ''
        yield* lines
      }
    } catch (error) {
      if (signal.aborted) throw reasonOf(signal)
      throw isRegistryError(error) ? error : new RegistryError('unavailable', shortReason(error))
    }
  }

  /** Throws `invalid_argument` unless the answer is a success. */
  check(answer: Answer): void {
    const { status } = answer
    if (status < 300) return
    throw new RegistryError('invalid_argument', this.#failureOf(answer), { details: { status } })
  }

  /** Returns the error for an answer after which the side cannot be used. */
  unavailable(answer: Answer, advice?: string): RegistryError {
    const details = { status: answer.status }
    return new RegistryError('unavailable', withAdvice(this.#failureOf(answer), advice), {
      details,
    })
  }

  async #call(call: Call, isFinal: (answer: Answer) => boolean): Promise<Answer> {
    const { clock, signal, servers } = this.#options
    for (const backoffMs of LIMITED_PAUSES_MS) {
      try {
        return await this.#askEach(call, isFinal)
      } catch (error) {
        if (!isRateLimit(error)) throw error
      }
      const restMs = Math.min(...servers.map((server) => this.#restMsOf(server)))
      if (restMs > PAUSE_MAX_MS) break
      const pauseMs = Math.max(backoffMs, Math.ceil(restMs))
      // Many requests pause at once, and Node.js warns of more than ten listeners on one signal.
      using linked = new LinkedSignal(signal)
      if (!(await clock.sleep(pauseMs, linked.signal))) throw reasonOf(signal)
    }
    return this.#askEach(call, isFinal)
  }

  async #askEach(call: Call, isFinal: (answer: Answer) => boolean): Promise<Answer> {
    const { servers, signal, tlsAdvice } = this.#options
    const failures: string[] = []
    let isLimited = true
    let status = 0
    for (const server of [...servers.slice(this.#first), ...servers.slice(0, this.#first)]) {
      if (this.#restMsOf(server) > 0) {
        failures.push(this.#resting.get(server)?.failure ?? '')
        status = TOO_MANY_REQUESTS
        continue
      }
      try {
        const answer = await this.#ask(server, call)
        if (isFinal(answer)) {
          this.#first = servers.indexOf(server)
          return answer
        }
        failures.push(this.#failureOf(answer))
        status = answer.status
        isLimited &&= status === TOO_MANY_REQUESTS
        if (status === TOO_MANY_REQUESTS) this.#noteRetryAfter(server, answer)
      } catch (error) {
        if (signal.aborted) throw reasonOf(signal)
        isLimited = false
        const reason = shortReason(error)
        const advice = /CERT|SSL|TLS|UNABLE_TO/.test(reason) ? ` ${tlsAdvice}` : ''
        failures.push(`${server.url} failed (${reason}).${advice}`)
      }
    }
    throw new RegistryError('unavailable', failures.join(' '), { details: { isLimited, status } })
  }

  #restMsOf(server: Server): number {
    return (this.#resting.get(server)?.untilMs ?? 0) - this.#options.clock.monotonicMs()
  }

  /** Records a server's `Retry-After` header, which is a number of seconds or a date. */
  #noteRetryAfter(server: Server, answer: Answer): void {
    const { clock } = this.#options
    const text = answer.header('retry-after') ?? ''
    const askedMs = /^\d+$/.test(text) ? Number(text) * 1_000 : Date.parse(text) - clock.wallMs()
    if (Number.isNaN(askedMs)) return
    const untilMs = clock.monotonicMs() + Math.min(askedMs, RETRY_AFTER_MAX_MS)
    this.#resting.set(server, { untilMs, failure: this.#failureOf(answer) })
  }

  async #ask(server: Server, call: Call): Promise<Answer> {
    const { signal, clock, timeoutMs } = this.#options
    using linked = new LinkedSignal(signal)
    linked.limit(clock, timeoutMs, () => new Error('no answer in time'))
    return await (await this.#open(server, call, linked.signal)).answer()
  }

  /** `answer` reads the whole response. */
  async #open(
    { url, headers }: Server,
    { method, path, body, isStreamed = false }: Call,
    signal: AbortSignal,
  ): Promise<{ response: HttpResponse; answer: () => Promise<Answer> }> {
    const token = await this.#options.token?.()
    const { origin } = new URL(url)
    const content = body && contentOf(body)
    const response = await this.#options.sender.send({
      method,
      origin,
      path: url.slice(origin.length) + path,
      headers: {
        ...headers,
        ...(token !== undefined && { authorization: `Bearer ${token}` }),
        accept: 'application/json',
        'accept-encoding': isStreamed ? 'identity' : 'gzip',
        [HEADERS.consumer]: NO_CONSUMER,
        ...(content && { 'content-type': content.type }),
      },
      body: content?.text ?? null,
      signal,
      isStreamed,
    })
    return { response, answer: () => answerOf(url, response, token) }
  }

  #failureOf({ url, status, text }: Answer): string {
    const json = tryJson(text)
    // Kubernetes and the native API have the sentence in a field.
    const sentence = fieldOf(json, fieldOf(json, 'kind') === 'Status' ? 'message' : 'detail')
    const said = typeof sentence === 'string' ? sentence : text
    let reason = said.trimStart().startsWith('<') ? '' : (this.#options.reword?.(said) ?? said)
    for (const secret of this.#options.secrets) reason = reason.replaceAll(secret, '***')
    reason = reason.replace(/\s+/g, ' ').trim().slice(0, REASON_MAX_LENGTH).replace(/\.$/, '')
    const advice = status === 401 || status === 403 ? ' Check the credentials.' : ''
    return `${url} answered ${status}${reason && ` (${reason})`}.${advice}`
  }
}

async function answerOf(
  url: string,
  response: HttpResponse,
  token: string | undefined,
): Promise<Answer> {
  const header = (name: string) => response.header(name)
  const sent = await response.bytes()
  const isPacked = header('content-encoding') === 'gzip' && sent.length > 0
  const limit = { maxOutputLength: ANSWER_MAX_BYTES }
  const text = new TextDecoder().decode(isPacked ? await promisify(gunzip)(sent, limit) : sent)
  // A server may repeat the token in an error.
  const isSecret = token !== undefined && response.status >= 300
  const shown = isSecret ? text.replaceAll(token, '***') : text
  return { url, status: response.status, text: shown, header }
}

/** Whether all servers have answered with 429. They are alive, and have lost no data. */
export function isRateLimit(error: unknown): boolean {
  return isRegistryError(error) && error.details['isLimited'] === true
}

/** In Consul's protocol, Rollcall sends 500 in place of 503, with `Retry-After`. */
function isUnavailable({ status, header }: Answer): boolean {
  return UNAVAILABLE.has(status) || (status === 500 && header('retry-after') !== undefined)
}

/**
 * Returns the error for a response that is not in the expected protocol, such as another program's
 * web page. It must not be mistaken for an empty registry.
 */
export function notUnderstood({ url }: Answer, advice?: string): RegistryError {
  const sentence = `${url} did not answer in the expected protocol. Check the URL.`
  return new RegistryError('unavailable', withAdvice(sentence, advice))
}

/** Whether the server lacks the route, as another release may, or has turned it off. */
export function isAbsent({ status }: { readonly status?: unknown }): boolean {
  return status === 404 || status === 410 || status === 501
}

function withAdvice(sentence: string, advice: string | undefined): string {
  return advice === undefined ? sentence : `${sentence} ${advice}`
}

function contentOf(body: object): { readonly type: string; readonly text: string } {
  return body instanceof URLSearchParams
    ? { type: 'application/x-www-form-urlencoded; charset=UTF-8', text: body.toString() }
    : { type: 'application/json', text: JSON.stringify(body) }
}

/** Encodes a name for a path. `encodeURIComponent` would throw for half a surrogate pair. */
export function segmentOf(name: string): string {
  return encodeURIComponent(Buffer.from(name).toString())
}
