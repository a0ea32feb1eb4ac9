/**
 * Sends the body of a service without the framework. Thousands of clients may wait for the same
 * change, so each answer costs only a few headers and shared bytes.
 *
 * @module
 */

import type { IncomingMessage, ServerResponse } from 'node:http'
import { HEADERS } from '@rollcall/protocol'
import type { Instances } from '../../operations/index.ts'
import { acceptsGzip, VARY } from './gzip.ts'
import type { ServiceBody } from './service-bodies.ts'
import { JSON_TYPE } from './json-type.ts'

export interface Reader {
  /** The id of this node. */
  readonly node: string
  readonly gap: Instances['gap']
  readonly request: Pick<IncomingMessage, 'headers' | 'method'>
  readonly response: ServerResponse
}

/** Answers 200 with the body, compressed if the client accepts that. */
export function sendService(reader: Reader, body: ServiceBody): void {
  const { request, response } = reader
  const gzipped = acceptsGzip(request) ? body.gzipped() : undefined
  response.writeHead(200, serviceHeaders(reader, body, gzipped))
  response.end(request.method === 'HEAD' ? undefined : (gzipped ?? body.json))
}

/** Returns the headers of the answer as alternating names and values. */
export function serviceHeaders(
  { node, gap }: Pick<Reader, 'node' | 'gap'>,
  body: ServiceBody,
  gzipped: Buffer | undefined,
): string[] {
  const headers = [HEADERS.node, node, 'content-type', JSON_TYPE]
  headers.push('etag', etagOf(body), HEADERS.token, body.token, 'vary', VARY)
  if (gap) headers.push(HEADERS.incomplete, gap)
  if (gzipped) headers.push('content-encoding', 'gzip')
  headers.push('content-length', String((gzipped ?? body.json).length))
  return headers
}

/** Returns a weak ETag, since the token is the same for every encoding. */
export function etagOf({ token }: ServiceBody): string {
  return `W/"${token}"`
}
