/**
 * Parsers for JSON bodies. They accept a content type on a request without a body, which many
 * clients send.
 *
 * @module
 */

import { once } from 'node:events'
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import { decodeText, RegistryError } from '@rollcall/protocol'
import { inLine, tryJson, type Clock } from '@rollcall/runtime'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import { refusal } from '../../../http/problem.ts'

/** The JSON content types. The second is for merge patches (RFC 7396). */
const JSON_TYPES = ['application/json', 'application/merge-patch+json']
/** Parsing and validating a longer body may take milliseconds. */
export const LONG_BODY_CHARS = 65_536

/** Replaces the framework's parsers: accepts only JSON, treats an empty body as absent and rejects `__proto__` keys. */
export function parseJsonBodies(app: FastifyInstance, clock: Pick<Clock, 'after'>): void {
  app.removeAllContentTypeParsers()
  dropNeedlessTypes(app)
  takeAsJson(app, { types: JSON_TYPES, clock, isStrict: true })
  refuseOtherTypes(app)
}

/**
 * Removes the content type of a request without a body, so that nothing depends on it. Also removes
 * a malformed type, which the framework would reject before it checks for a body.
 */
function dropNeedlessTypes(app: FastifyInstance): void {
  app.addHook('onRequest', (request, _reply, done) => {
    const { headers } = request.raw
    if (headers['content-type'] !== undefined) {
      if (hasNoBody(headers) || request.mediaType === undefined) delete headers['content-type']
    }
    done()
  })
}

/** Whether the headers of a request announce no body. */
export function hasNoBody(headers: IncomingHttpHeaders): boolean {
  const length = headers['content-length']
  return (length === undefined || length === '0') && headers['transfer-encoding'] === undefined
}

/** Rejects a body of any other type at its first byte. An empty body is accepted with any type. */
function refuseOtherTypes(app: FastifyInstance): void {
  app.addContentTypeParser('*', async (request: FastifyRequest, payload: IncomingMessage) => {
    if (request.is404) return
    const isAnnounced = Number(request.headers['content-length']) > 0
    if (!isAnnounced && !(await hasBytes(payload))) return
    const message = 'The body must be JSON; send "Content-Type: application/json".'
    throw refusal('unsupported_media_type', message)
  })
}

function hasBytes(payload: IncomingMessage): Promise<boolean> {
  return Promise.race([
    once(payload, 'data').then(() => true),
    once(payload, 'end').then(() => false),
  ])
}

/**
 * Replaces the framework's parsers, so that handlers get every body as bytes or as text, whatever
 * its content type is.
 */
export function takeAnyBody(app: FastifyInstance, form: 'bytes' | 'text'): void {
  app.removeAllContentTypeParsers()
  // With `parseAs: 'string'`, the framework would reject invalid UTF-8, since decoding changes its
  // length.
  app.addContentTypeParser<Buffer>('*', { parseAs: 'buffer' }, (_request, bytes, done) => {
    done(null, form === 'text' ? bytes.toString() : bytes)
  })
}

export interface JsonBodies {
  /** The content types to parse as JSON. `*` matches any type without a parser, and no type. */
  readonly types: string | string[]
  /** Schedules long bodies that arrive together in separate turns of the event loop. */
  readonly clock: Pick<Clock, 'after'>
  /** Whether to reject invalid UTF-8. The servers of other protocols replace it with U+FFFD. */
  readonly isStrict?: boolean
}

/** Parses bodies of these types as JSON. */
export function takeAsJson(app: FastifyInstance, { types, clock, isStrict }: JsonBodies): void {
  const parse = app.getDefaultJsonParser('error', 'error')
  app.addContentTypeParser<Buffer>(types, { parseAs: 'buffer' }, (request, bytes, done) => {
    const text = isStrict === true ? strictText(bytes) : bytes.toString()
    if (text instanceof RegistryError) {
      done(text)
      return
    }
    const read = () => {
      if (text.trim() === '') {
        done(null, undefined)
        return
      }
      void parse(request, text, (error, body) => {
        // The framework's message names a content type that the request may not have.
        if (error) done(refusal('invalid_json', faultOf(text)))
        else done(null, body)
      })
    }
    if (text.length > LONG_BODY_CHARS) inLine(clock, read)
    else read()
  })
}

/** Explains why the framework's parser has rejected a text. */
function faultOf(text: string): string {
  if (tryJson(text.replace(/^\uFEFF/, '')) === undefined) return 'The body is not JSON.'
  return 'The body has the key "__proto__", or "prototype" inside "constructor"; remove or rename it.'
}

/**
 * Decodes a body as UTF-8, or returns an error. A body may be a file, as with `curl --data-binary`.
 * Only a body whose text contains U+FFFD is decoded a second time.
 */
function strictText(bytes: Buffer): string | RegistryError {
  const text = bytes.toString()
  if (!text.includes('\uFFFD')) return text
  try {
    return decodeText(bytes, { name: 'The body' })
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error
    return refusal('invalid_json', error.message)
  }
}
