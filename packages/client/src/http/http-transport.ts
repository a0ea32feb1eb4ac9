/**
 * Sends requests to the first server that answers.
 *
 * `call` is for requests that are safe to repeat, so it goes to the next server after any missing
 * response, including a timeout. (Registrations are safe because of their session.) `callOnce` is
 * for requests that must not be applied twice.
 *
 * @module
 */

import {
  hasCode,
  HEADERS,
  invalidArgument,
  isRegistryError,
  RegistryError,
} from '@rollcall/protocol'
import { LinkedSignal, reasonOf, type Surroundings } from '@rollcall/runtime'
import {
  BYTES_TYPE,
  answerOf,
  unexpectedResponse,
  type Answer,
  type ReceivedResponse,
} from './answers.ts'
import { askAgain } from './lost-answers.ts'
import { awaitingToken, mayBeDone, retryAfterMs, worthAnotherServer } from './problems.ts'
import type { HttpRequest, HttpResponse, Sender } from './sender.ts'
import { Servers, type Server } from './servers.ts'
import { adviceIn, noServer, unreachable, type Failure } from './unanswered.ts'

const EVENTS = 'text/event-stream'

export interface HttpTransportOptions extends Surroundings {
  /** Closed with the transport. */
  readonly sender: Sender
  readonly servers: readonly string[]
  /** If this is a function, it is called for each request. */
  readonly token: string | (() => string | Promise<string>) | undefined
  /**
   * Whether the token is rotated. If so, a rejection may be temporary, because the new token may be
   * late.
   */
  readonly isTokenRotated: boolean
  readonly timeoutMs: number
}

/** A request to any of the servers. */
export interface Call {
  readonly method: HttpRequest['method']
  /** Relative to the server's base path, with the query. */
  readonly path: string
  /** Sent as JSON. */
  readonly body?: unknown
  /** A raw body, instead of `body`. */
  readonly bytes?: Uint8Array
  /** A streamed body, instead of `body` or `bytes`. Called again for each server. */
  readonly upload?: () => AsyncIterable<Uint8Array>
  /** For `open`: the expected media type of the stream, default `text/event-stream`. */
  readonly streams?: string
  /** The expected body of the response, default JSON. Errors are always JSON. */
  readonly expects?: 'json' | 'bytes'
  /** The media type of the expected bytes, unless they are the value of a key. */
  readonly bytesType?: string
  readonly headers?: Readonly<Record<string, string>>
  /** How long the server may hold the request; added to the timeout. */
  readonly waitMs?: number
  /** Replaces the client's timeout for each server; may be infinite. */
  readonly timeoutMs?: number
  readonly signal?: AbortSignal | undefined
}

/** A streaming response. The caller must end it. */
export interface OpenStream {
  readonly server: Server
  readonly chunks: AsyncIterable<Uint8Array>
  /** Returns a header by its lowercase name. */
  header(name: string): string | undefined
  /** Aborts the stream; further reads throw `reason`. */
  end(reason?: Error): void
}

export class HttpTransport {
  /** The value of `HEADERS.consumer` in reads. */
  consumer: string | undefined
  /** Aborts when `consumer` has changed, so that watches connect again. */
  renamed?: AbortSignal
  readonly #options: HttpTransportOptions
  readonly #servers: Servers
  readonly #closing = new AbortController()
  /**
   * Whether any call has succeeded. Until then, a rejected token counts as wrong, not as awaiting
   * rotation.
   */
  #wasAccepted = false

  constructor(options: HttpTransportOptions) {
    const { token } = options
    if (typeof token === 'string' && !/^[\x21-\x7e]+$/.test(token)) {
      throw invalidArgument('A token must be printable ASCII without spaces.', { field: 'token' })
    }
    this.#options = options
    this.#servers = new Servers(options.servers)
  }

  /** Aborts when the client is closed. */
  get closing(): AbortSignal {
    return this.#closing.signal
  }

  /**
   * Tries the servers in turn until one answers. Throws the error in its response, `unavailable` if
   * none answers, or the reason of `call.signal` when that aborts.
   */
  call(call: Call): Promise<Answer> {
    return this.#inTurn(call, (server) => this.#exchange(server, call))
  }

  /**
   * Like `call`, for a write with an idempotency key. If a response is lost and the server may have
   * applied the write, repeats the write on that server only, within the timeout. Throws
   * `outcome_unknown` if that server does not answer. After `rate_limited`, waits as long as the
   * server says, and tries again within the timeout.
   */
  async callOnce(call: Call): Promise<Answer> {
    const { clock, random, timeoutMs } = this.#options
    const untilMs = clock.monotonicMs() + timeoutMs
    const stop = new LinkedSignal(this.closing, call.signal)
    const { signal } = stop
    const ask = (server: Server): Promise<Answer> =>
      this.#exchange(server, call).catch(async (error: unknown) => {
        const waitMs = hasCode(error, 'rate_limited') && retryAfterMs(error)
        if (!waitMs || clock.monotonicMs() + waitMs >= untilMs) throw error
        await clock.sleep(waitMs, signal)
        return ask(server)
      })
    try {
      return await this.#inTurn(call, ask, (server, lost) =>
        askAgain(() => ask(server), lost, { clock, random, untilMs, signal }),
      )
    } finally {
      stop.release()
    }
  }

  /**
   * Like `call`, for a request that must not be applied twice and has no idempotency key. Throws
   * `outcome_unknown` if the response is lost and the server may have applied the request.
   */
  upload(call: Call): Promise<Answer> {
    const ask = (server: Server) => this.#exchange(server, call)
    return this.#inTurn(call, ask, (_server, cause) => {
      const message = `The server may have applied the request, but did not confirm it: ${cause.message}`
      throw new RegistryError('outcome_unknown', message, { cause })
    })
  }

  /** Like `call`, for a streaming response. The timeout applies only until its headers arrive. */
  open(call: Call): Promise<OpenStream> {
    return this.#inTurn(call, (server) => this.#openOn(server, call))
  }

  /** Returns whether any server answers with this status. */
  async anyAnswers(call: Call, status: number): Promise<boolean> {
    for (const server of this.#servers.inTurn()) {
      try {
        const answer = await this.#exchange(server, call)
        if (answer.status === status) return true
      } catch (error) {
        if (!isRegistryError(error)) throw error
        this.#advise(error)
      }
    }
    return false
  }

  /** Prefers the next server from now on, unless the preference has already moved from `server`. */
  leave(server: Server): void {
    if (!this.#servers.leave(server)) return
    const [next] = this.#servers.inTurn()
    this.#options.log.info({ from: server.url, to: next?.url }, 'changed the registry server')
  }

  /** Aborts pending requests and closes all connections. Safe to repeat. */
  async close(): Promise<void> {
    this.#closing.abort(new RegistryError('unavailable', 'This client was closed.'))
    await this.#options.sender.close()
  }

  async #inTurn<T>(
    { signal }: Call,
    attempt: (server: Server) => Promise<T>,
    whenLost?: (server: Server, error: RegistryError) => Promise<T>,
  ): Promise<T> {
    const failures: Failure[] = []
    for (const server of this.#servers.inTurn()) {
      try {
        const result = await attempt(server)
        this.#wasAccepted = true
        // A connection that was merely lost is no reason to warn.
        for (const { error } of failures) if (!mayBeDone(error)) this.#advise(error)
        return result
      } catch (error) {
        const isAborted = this.closing.aborted || signal?.aborted === true
        if (isAborted || !isRegistryError(error) || !worthAnotherServer(error)) throw error
        if (whenLost && mayBeDone(error)) return await whenLost(server, error)
        failures.push({ server, error })
        this.leave(server)
      }
    }
    throw noServer(failures)
  }

  /** Logs the advice of a failure that is not thrown to the caller. */
  #advise(error: RegistryError): void {
    const reason = adviceIn(error)
    if (reason !== undefined) this.#options.log.warn({ reason }, 'cannot use a registry server')
  }

  async #exchange(server: Server, call: Call): Promise<Answer> {
    const limits = this.#limited(server, call)
    try {
      const response = await this.#send(server, call, limits)
      const hasBytes = call.expects === 'bytes' && response.status < 400
      const read = hasBytes ? response.bytes() : response.text()
      const content = await limits.race<string | Uint8Array>(read).catch((error: unknown) => {
        throw unreachable({ server, error }, limits.signal, this.#options.sender)
      })
      return this.#answerOf({ server, response, content, bytesType: call.bytesType })
    } finally {
      limits.release()
    }
  }

  async #openOn(server: Server, call: Call): Promise<OpenStream> {
    const limits = this.#limited(server, call)
    try {
      const response = await this.#send(server, { streams: EVENTS, ...call }, limits)
      const type = response.header('content-type') ?? ''
      if (response.status !== 200 || !type.startsWith(call.streams ?? EVENTS)) {
        this.#answerOf({ server, response, content: await limits.race(response.text()) })
        throw unexpectedResponse(server, `${response.status} ${type}`)
      }
      limits.lift()
      return {
        server,
        chunks: response.chunks(),
        header: (name) => response.header(name),
        end: (reason = new Error('The stream was ended.')) => {
          limits.abort(reason)
          limits.release()
        },
      }
    } catch (error) {
      limits.release()
      throw error
    }
  }

  #answerOf(received: ReceivedResponse): Answer {
    try {
      return answerOf(received)
    } catch (error) {
      const mayBeLate = this.#options.isTokenRotated && this.#wasAccepted
      throw mayBeLate && hasCode(error, 'unauthenticated') ? awaitingToken(error) : error
    }
  }

  async #send(server: Server, call: Call, limits: LinkedSignal): Promise<HttpResponse> {
    const { token: given, sender } = this.#options
    const token = typeof given === 'function' ? await limits.race(Promise.resolve(given())) : given
    const { signal } = limits
    if (signal.aborted) throw reasonOf(signal)
    const body = bodyOf(call)
    const headers: Record<string, string> = {}
    if (token !== undefined) headers['authorization'] = `Bearer ${token}`
    if (this.consumer && call.method === 'GET') headers[HEADERS.consumer] = this.consumer
    if (body !== null) headers['content-type'] = call.bytes ? BYTES_TYPE : 'application/json'
    const request = sender.send({
      origin: server.origin,
      path: server.base + call.path,
      method: call.method,
      headers: Object.assign(headers, call.headers),
      body,
      signal,
      isStreamed: call.streams !== undefined,
    })
    // undici ignores the signal while a request waits for its connection, so race against it.
    return limits.race(request).catch((error: unknown) => {
      throw unreachable({ server, error }, signal, sender)
    })
  }

  #limited(server: Server, call: Call): LinkedSignal {
    const { clock } = this.#options
    const limits = new LinkedSignal(this.closing, call.signal)
    const ms = (call.timeoutMs ?? this.#options.timeoutMs) + (call.waitMs ?? 0)
    if (Number.isFinite(ms)) {
      limits.limit(clock, ms, () => {
        const message = `${server.url} did not answer within ${ms} ms.`
        const details = { server: server.url, mayBeDone: true }
        return new RegistryError('unavailable', message, { details })
      })
    }
    return limits
  }
}

function bodyOf({ body, bytes, upload }: Call): HttpRequest['body'] {
  if (upload) return upload()
  if (bytes) return bytes
  return body === undefined ? null : JSON.stringify(body)
}
