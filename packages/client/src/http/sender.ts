/**
 * The interface between the SDK and an HTTP library: undici in Node.js, `fetch` in browsers.
 *
 * @module
 */

import type { tlsAdviceOf } from './tls-advice.ts'

export interface HttpRequest {
  readonly method: 'GET' | 'PUT' | 'POST' | 'PATCH' | 'DELETE'
  /** The scheme, host and port. */
  readonly origin: string
  /** The path, including the query. */
  readonly path: string
  readonly headers: Readonly<Record<string, string>>
  readonly body: string | Uint8Array | AsyncIterable<Uint8Array> | null
  /** Aborts the request, and the response while it is read. */
  readonly signal: AbortSignal
  /** False if the caller reads the whole response. A sender may then resolve only at its end. */
  readonly isStreamed?: boolean
}

/** A response whose body can be read once, in one of three ways. */
export interface HttpResponse {
  readonly status: number
  /** Returns a header by its lowercase name. */
  header(name: string): string | undefined
  text(): Promise<string>
  bytes(): Promise<Uint8Array>
  chunks(): AsyncIterable<Uint8Array>
}

export interface Sender {
  /**
   * Sends one request, without retries and timeouts. Throws at once if the request is invalid, and
   * rejects if it fails.
   */
  send(request: HttpRequest): Promise<HttpResponse>
  /** Explains a TLS failure. Absent in browsers, which hide why a connection has failed. */
  readonly adviceOf?: typeof tlsAdviceOf
  /** Closes all connections. */
  close(): Promise<void>
}
