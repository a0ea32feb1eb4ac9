/**
 * Sends requests with undici, for Node.js.
 *
 * @module
 */

import { Readable } from 'node:stream'
import { reasonOf } from '@rollcall/runtime'
import { Agent, type Dispatcher } from 'undici'
import type { HttpRequest, HttpResponse, Sender } from './sender.ts'
import { createConnector, type ConnectorOptions } from './tls-connector.ts'

/** The timeout for the connection alone; the response may take longer. */
const CONNECT_WITHIN_MS = 3_000

/** `reset` closes the connection after the response. */
type Request = HttpRequest & { readonly reset?: true }

/** Has its own connection pool, which `close` destroys. */
export class UndiciSender implements Sender {
  readonly #agent: Agent
  readonly #hasCertificate: boolean
  /**
   * True after a refusal. A connection keeps its certificate, so one that stays open would hide a
   * renewed certificate forever.
   */
  #closesNext = false

  constructor(options: ConnectorOptions) {
    this.#hasCertificate = options.tls.clientCert !== undefined
    const timeoutMs = Math.min(CONNECT_WITHIN_MS, options.timeoutMs)
    const connect = createConnector({ ...options, timeoutMs })
    // `HttpTransport` applies the timeouts; those of the agent would interrupt long polls.
    this.#agent = new Agent({ connect, headersTimeout: 0, bodyTimeout: 0 })
  }

  send(request: HttpRequest): Promise<HttpResponse> {
    return this.#hasCertificate ? this.#sendWithCertificate(request) : this.#send(request)
  }

  async #sendWithCertificate(request: HttpRequest): Promise<HttpResponse> {
    const response = await this.#send(this.#closesNext ? { ...request, reset: true } : request)
    this.#closesNext = response.status === 401 || response.status === 403
    return response
  }

  async #send({ body, isStreamed, ...request }: Request): Promise<HttpResponse> {
    const isUpload = typeof body === 'object' && body !== null && Symbol.asyncIterator in body
    if (!isUpload && isStreamed === false) return this.#exchange(request, body)
    const sent = isUpload ? Readable.from(body, { objectMode: false }) : body
    const response = await this.#agent.request({ ...request, body: sent })
    return new UndiciResponse(response.statusCode, response.headers, response.body)
  }

  /** Collects the response without a stream, which would cost more than the rest of a small call. */
  #exchange(
    { signal, ...request }: Omit<Request, 'body'>,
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
      this.#agent.dispatch({ ...request, body }, handler)
    })
  }

  async close(): Promise<void> {
    await this.#agent.destroy()
  }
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
