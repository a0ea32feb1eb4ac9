/**
 * Validates and parses the responses of a registry.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import { tryJson } from '@rollcall/runtime'
import { errorOf } from './problems.ts'
import type { HttpResponse } from './sender.ts'
import type { Server } from './servers.ts'

/** The media type of values in requests and responses. */
export const BYTES_TYPE = 'application/octet-stream'
const NO_BYTES = new Uint8Array()

/** A complete response with a status below 400. */
export interface Answer {
  readonly status: number
  /** Parsed JSON; undefined if the response has none. */
  readonly body: unknown
  /** The raw body if bytes were expected, else empty. */
  readonly bytes: Uint8Array
  /** Returns a header by its lowercase name. */
  header(name: string): string | undefined
}

export interface ReceivedResponse {
  readonly server: Server
  readonly response: HttpResponse
  /** The body: bytes if the call expects them, else text. */
  readonly content: string | Uint8Array
  /** The media type that bytes must have; default `BYTES_TYPE`. */
  readonly bytesType?: string | undefined
}

/** Throws the error that the response contains, or `internal` if it is not from a registry. */
export function answerOf({
  server,
  response,
  content,
  bytesType = BYTES_TYPE,
}: ReceivedResponse): Answer {
  const { status } = response
  const header = (name: string) => response.header(name)
  if (typeof content !== 'string') {
    const type = header('content-type') ?? ''
    // A proxy may answer with a page of its own, which is not the value.
    if (type.split(';')[0] !== bytesType && status === 200)
      throw unexpectedResponse(server, `${status} ${type}`)
    return { status, body: undefined, bytes: content, header }
  }
  const body = tryJson(content)
  if (status >= 400) throw errorOf({ status, body, server: server.url })
  if (content !== '' && body === undefined) {
    throw unexpectedResponse(server, `${status} without JSON`)
  }
  return { status, body, bytes: NO_BYTES, header }
}

export function unexpectedResponse(server: Server, what: string): RegistryError {
  const message = `${server.url} sent an unexpected response (${what}). Check that it is a registry.`
  return new RegistryError('internal', message, { details: { server: server.url } })
}
