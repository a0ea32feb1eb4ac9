/**
 * Sends requests with undici, for Node.js.
 *
 * @module
 */

import { Readable } from 'node:stream'
import { reasonOf } from '@rollcall/runtime'
import { Agent, type Dispatcher } from 'undici'
import type { HttpRequest, HttpResponse, Sender } from './sender.ts'
import { tlsAdviceOf } from './tls-advice.ts'
import { createConnector, type Connector, type ConnectorOptions } from './tls-connector.ts'

/** The timeout for the connection alone; the response may take longer. */
const CONNECT_WITHIN_MS = 3_000
/** How often a client that is sending requests checks whether its certificate has changed. */
const LOOK_EVERY_MS = 1_000

/** `reset` closes the connection after the response. */
type Request = HttpRequest & { readonly reset?: true }

/** Sends requests through its own connection pool, which `close` destroys. */
export class UndiciSender implements Sender {
  readonly adviceOf = tlsAdviceOf
  readonly #connector: Connector
  readonly #clock: ConnectorOptions['clock']
  readonly #hasCertificate: boolean
  /** Pools that use a previous certificate. Each is kept until its open requests have finished. */
  readonly #retired = new Set<Agent>()
  #agent: Agent
  #certificateVersion = 0
  #lookedMs: number
  /**
   * True after a 401 or 403, so that the next request closes its connection. A node verifies a
   * certificate only once for each connection, so a correction would never take effect on a
   * connection that stays open.
   */
  #closesNext = false

  constructor(options: ConnectorOptions) {
    this.#hasCertificate = options.tls.clientCert !== undefined
    const timeoutMs = Math.min(CONNECT_WITHIN_MS, options.timeoutMs)
    this.#connector = createConnector({ ...options, timeoutMs })
    this.#clock = options.clock
    this.#lookedMs = options.clock.wallMs()
    this.#agent = this.#createAgent()
  }

  #createAgent(): Agent {
    // `HttpTransport` applies the timeouts; the agent's own timeouts would interrupt long polls.
    return new Agent({ connect: this.#connector.connect, headersTimeout: 0, bodyTimeout: 0 })
  }

  /**
   * Replaces the pool when the client certificate has changed. A connection keeps the certificate
   * with which it was opened, so it must be replaced before that certificate is revoked.
   */
  #followCertificate(): void {
    const nowMs = this.#clock.wallMs()
    if (this.#agent.destroyed || Math.abs(nowMs - this.#lookedMs) < LOOK_EVERY_MS) return
    this.#lookedMs = nowMs
    const version = this.#connector.certificateVersion()
    if (version === this.#certificateVersion) return
    this.#certificateVersion = version
    const old = this.#agent
    this.#agent = this.#createAgent()
    this.#retired.add(old)
    old.close(() => this.#retired.delete(old))
  }

  send(request: HttpRequest): Promise<HttpResponse> {
    return this.#hasCertificate ? this.#sendWithCertificate(request) : this.#send(request)
  }

  async #sendWithCertificate(request: HttpRequest): Promise<HttpResponse> {
    this.#followCertificate()
    const response = await this.#send(this.#closesNext ? { ...request, reset: true } : request)
    this.#closesNext = response.status === 401 || response.status === 403
    return response
  }

  #send(request: Request): Promise<HttpResponse> {
    const { body, isStreamed } = request
    return !isUpload(body) && isStreamed === false
      ? this.#exchange(request, body)
      : this.#stream(request)
  }

  async #stream({ body, isStreamed: _isStreamed, ...request }: Request): Promise<HttpResponse> {
    const sent = isUpload(body) ? Readable.from(body, { objectMode: false }) : body
    const response = await this.#agent.request({ ...request, body: sent })
    return new UndiciResponse(response.statusCode, response.headers, response.body)
  }

  /** Collects the response without a stream, which would cost more than the rest of a small call. */
  #exchange(
    { origin, path, method, headers, signal, reset }: Request,
    body: string | Uint8Array | null,
  ): Promise<HttpResponse> {
    return new Promise((resolve, reject) => {
      const chunks: Buffer[] = []
      let response: HttpResponse
      const handler: Dispatcher.DispatchHandler = {
        onRequestStart(controller) {
          const abort = () => controller.abort(reasonOf(signal))
          if (signal.aborted) abort()
          else signal.addEventListener('abort', abort)
        },
        onResponseStart(_controller, status, received) {
          response = new UndiciResponse(status, received, chunks)
        },
        onResponseData: (_controller, chunk) => chunks.push(chunk),
        onResponseEnd: () => resolve(response),
        onResponseError: (_controller, error) => reject(error),
      }
      this.#agent.dispatch(
        { origin, path, method, headers, body, ...(reset && { reset }) },
        handler,
      )
    })
  }

  async close(): Promise<void> {
    await Promise.all([this.#agent, ...this.#retired].map((agent) => agent.destroy()))
  }
}

function isUpload(body: HttpRequest['body']): body is AsyncIterable<Uint8Array> {
  return typeof body === 'object' && body !== null && Symbol.asyncIterator in body
}

/** A stream, or all its chunks. */
type Body = Dispatcher.ResponseData['body'] | Buffer[]

class UndiciResponse implements HttpResponse {
  readonly status: number
  readonly #headers: Dispatcher.ResponseData['headers']
  readonly #body: Body

  constructor(status: number, headers: Dispatcher.ResponseData['headers'], body: Body) {
    this.status = status
    this.#headers = headers
    this.#body = body
  }

  header(name: string): string | undefined {
    const value = this.#headers[name]
    return typeof value === 'string' ? value : value?.[0]
  }

  async text(): Promise<string> {
    return (await this.bytes()).toString()
  }

  /** Returns a `Buffer`, as programs for Node.js expect. */
  async bytes(): Promise<Buffer> {
    const body = this.#body
    return Array.isArray(body) ? Buffer.concat(body) : Buffer.from(await body.arrayBuffer())
  }

  chunks(): AsyncIterable<Uint8Array> {
    return (
      Array.isArray(this.#body) ? Readable.from(this.#body) : this.#body
    ) as AsyncIterable<Uint8Array>
  }
}
