/**
 * Compresses answers for clients that accept it, and decompresses the bodies of requests.
 *
 * @module
 */

import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import { Readable } from 'node:stream'
import { gunzip, gzip, gzipSync } from 'node:zlib'
import { promisify } from 'node:util'
import { invalidArgument, limitExceeded } from '@rollcall/protocol'
import { readUpTo } from '@rollcall/runtime'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import type { PlainAnswer } from '../../../http/frequent-calls.ts'
import { hasNoBody } from '../requests/body-parsers.ts'
import { JSON_TYPE } from '../json-type.ts'

/** Smaller answers fit into a packet or two without compression. */
export const GZIP_MIN_BYTES = 1_024
/** Prefers speed over size: bodies change often, and compression delays other requests. */
const LEVEL = { level: 3 }

/** The `Vary` of compressed answers. Answers to browsers also depend on the origin of the page. */
export const VARY = 'accept-encoding, origin'

const gzipAsync = promisify(gzip)
const gunzipAsync = promisify(gunzip)

/** Returns the `Vary` of an answer that also depends on these request headers. */
export function varyWith(...names: readonly string[]): string {
  return [...names, VARY].join(', ')
}

export function acceptsGzip({ headers }: Pick<IncomingMessage, 'headers'>): boolean {
  const accepted = headers['accept-encoding']
  return typeof accepted === 'string' && /\bgzip\b(?!\s*;\s*q=0(\.0+)?\s*(,|$))/.test(accepted)
}

/** Compresses a fast-path answer, as `gzipAnswers` does for ordinary routes. */
export function compress(answer: PlainAnswer, asked: IncomingHttpHeaders): PlainAnswer {
  if (!isToCompress(answer, asked)) return answer
  const headers = { vary: VARY, ...answer.headers, 'content-encoding': 'gzip' }
  return { status: answer.status, headers, body: gzipSync(answer.body ?? '', LEVEL) }
}

function isToCompress({ headers, body = '' }: PlainAnswer, asked: IncomingHttpHeaders): boolean {
  if (body.length < GZIP_MIN_BYTES || !acceptsGzip({ headers: asked })) return false
  return headers['content-encoding'] === undefined && isText(body, headers['content-type'])
}

/** Compresses text answers that their routes have not compressed. */
export function gzipAnswers(app: FastifyInstance): void {
  app.addHook('onSend', async (request, reply, payload) => {
    const type = reply.getHeader('content-type')
    if (!isText(payload, type) || payload.length < GZIP_MIN_BYTES) return payload
    if (!acceptsGzip(request) || reply.hasHeader('content-encoding')) return payload
    const compressed = await gzipAsync(payload, LEVEL)
    void reply.header('content-encoding', 'gzip')
    if (!String(reply.getHeader('vary')).endsWith(VARY)) void reply.header('vary', VARY)
    return compressed
  })
}

/**
 * Decompresses request bodies before they are parsed. The route's body limit applies to both the
 * compressed and the decompressed size.
 */
export function gunzipBodies(app: FastifyInstance): void {
  app.addHook('preParsing', async (request, _reply, payload) => {
    const { headers } = request
    const isPlain = !/^(?:x-)?gzip$/i.test(headers['content-encoding'] ?? '') || hasNoBody(headers)
    const isLeft = isPlain || request.is404 || request.routeOptions.config.streamsBody === true
    return isLeft ? payload : gunzipped(request, payload)
  })
}

async function gunzipped(request: FastifyRequest, payload: Readable): Promise<Readable> {
  const { bodyLimit } = request.routeOptions
  const tooLarge = () => limitExceeded('request body bytes', bodyLimit, bodyLimit + 1)
  const packed = await readUpTo(payload.iterator({ destroyOnReturn: false }), bodyLimit, tooLarge)
  const plain = await gunzipAsync(packed, { maxOutputLength: bodyLimit }).catch(
    (error: unknown) => {
      if (error instanceof RangeError) throw tooLarge()
      throw invalidArgument('The body is not valid gzip; compress it, or omit "Content-Encoding".')
    },
  )
  request.raw.headers['content-length'] = String(plain.length)
  return Readable.from([plain], { objectMode: false })
}

/** Matches text, and JSON as bytes. All other bytes are stored values, which are sent unchanged. */
function isText(payload: unknown, type: unknown): payload is string | Buffer {
  if (typeof payload === 'string') return true
  return Buffer.isBuffer(payload) && type === JSON_TYPE
}

declare module 'fastify' {
  interface FastifyContextConfig {
    /**
     * Whether the route receives its body unchanged, for example as a stream that the route
     * decompresses itself.
     */
    streamsBody?: boolean
  }
}
