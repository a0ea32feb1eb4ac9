/**
 * `?pretty`: indents a JSON answer as Consul does.
 *
 * @module
 */

import { Readable } from 'node:stream'
import { Slices, type Clock } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import { JSON_TYPE } from './headers.ts'

/** Matches the `pretty` parameter with any value, since Consul ignores the value. */
const PRETTY = /^[^?]*\?(?:.*&)?pretty(?:[=&]|$)/
/** A longer answer is indented while it is sent. */
const CHUNK_BYTES = 65_536
const INDENT = 4
const QUOTE = 0x22
const BACKSLASH = 0x5c
const COMMA = 0x2c
const COLON = 0x3a
const SPACE = 0x20
const NEWLINE = 0x0a
const OPEN_ARRAY = 0x5b
const CLOSE_ARRAY = 0x5d
const OPEN_OBJECT = 0x7b
const CLOSE_OBJECT = 0x7d
const END = Buffer.from('\n')

export function indentOnRequest(api: FastifyInstance, clock: Clock): void {
  api.addHook('onRequest', ({ url, headers }, _reply, done) => {
    // Routes and earlier hooks would compress the answer before it is indented.
    if (isPretty(url)) delete headers['accept-encoding']
    done()
  })
  api.addHook('onSend', async ({ url }, reply, payload) => {
    if (!isPretty(url) || reply.getHeader('content-type') !== JSON_TYPE) return payload
    const json = typeof payload === 'string' ? Buffer.from(payload) : payload
    if (Buffer.isBuffer(json) && json.length <= CHUNK_BYTES) {
      return Buffer.concat([new Indenter().next(json), END])
    }
    if (!Buffer.isBuffer(json) && !(json instanceof Readable)) return payload
    void reply.removeHeader('content-length')
    const chunks = indented(Buffer.isBuffer(json) ? [json] : json, new Slices(clock))
    return Readable.from(chunks, { objectMode: false })
  })
}

export function isPretty(url: string): boolean {
  return url.includes('pretty') && PRETTY.test(url)
}

async function* indented(
  chunks: AsyncIterable<Buffer> | Iterable<Buffer>,
  slices: Slices,
): AsyncGenerator<Buffer> {
  const indenter = new Indenter()
  for await (const chunk of chunks) {
    for (let at = 0; at < chunk.length; at += CHUNK_BYTES) {
      yield indenter.next(chunk.subarray(at, at + CHUNK_BYTES))
      if (slices.isOver(CHUNK_BYTES)) await slices.pause()
    }
  }
  yield END
}

/**
 * Indents JSON byte by byte, since parsing it would round the flags of keys. A chunk may end
 * anywhere.
 */
class Indenter {
  #depth = 0
  #isInString = false
  #isEscaped = false
  /** Whether the last byte was an opening bracket. An empty array or object stays on one line. */
  #hasOpened = false

  next(json: Buffer): Buffer {
    let out = Buffer.allocUnsafe(2 * json.length)
    let length = 0
    const breakLine = (): void => {
      out[length++] = NEWLINE
      for (let left = INDENT * this.#depth; left > 0; left -= 1) out[length++] = SPACE
    }
    for (let at = 0; at < json.length; at += 1) {
      const byte = json[at] as number
      // One byte may need two line breaks.
      const room = 2 * INDENT * (this.#depth + 1)
      if (length + room > out.length) out = Buffer.concat([out], 2 * out.length + room)
      if (this.#isInString) {
        this.#isInString = this.#isEscaped || byte !== QUOTE
        this.#isEscaped = !this.#isEscaped && byte === BACKSLASH
        out[length++] = byte
        continue
      }
      const closes = byte === CLOSE_ARRAY || byte === CLOSE_OBJECT
      if (closes) this.#depth -= 1
      if (closes !== this.#hasOpened) breakLine()
      out[length++] = byte
      this.#hasOpened = byte === OPEN_ARRAY || byte === OPEN_OBJECT
      if (this.#hasOpened) this.#depth += 1
      else if (byte === COMMA) breakLine()
      else if (byte === COLON) out[length++] = SPACE
      else this.#isInString = byte === QUOTE
    }
    return out.subarray(0, length)
  }
}
