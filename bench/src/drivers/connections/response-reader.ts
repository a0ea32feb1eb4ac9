/**
 * Reads HTTP/1.1 answers from a stream: with a length, in chunks, or without a body. It parses only
 * the necessary headers, so that a driver on one core can keep up with a server on another.
 *
 * @module
 */

import { gunzipSync } from 'node:zlib'

export interface HttpAnswer {
  readonly status: number
  /** The lines before the body. */
  readonly head: string
  /** Valid until the next chunk. */
  readonly body: Buffer
}

interface Body {
  readonly body: Buffer
  /** Where the next answer starts. */
  readonly end: number
}

const HEAD_END = Buffer.from('\r\n\r\n')
const LINE_END = '\r\n'
const EMPTY = Buffer.alloc(0)

export class ResponseReader {
  readonly #onAnswer: (answer: HttpAnswer) => void
  #rest: Buffer = EMPTY

  constructor(onAnswer: (answer: HttpAnswer) => void) {
    this.#onAnswer = onAnswer
  }

  /** Processes a chunk. Throws if the length of an answer is unknown. */
  feed(chunk: Buffer): void {
    let bytes = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk])
    for (;;) {
      const headEnd = bytes.indexOf(HEAD_END)
      if (headEnd < 0) break
      const head = bytes.toString('latin1', 0, headEnd)
      const status = Number(head.slice(9, 12))
      const read = bodyAt(bytes, headEnd + HEAD_END.length, bodyLength(head, status))
      if (!read) break
      this.#onAnswer({ status, head, body: read.body })
      bytes = bytes.subarray(read.end)
    }
    // Copy the rest, since the caller may reuse the chunk.
    this.#rest = bytes.length === 0 ? EMPTY : Buffer.from(bytes)
  }
}

/** Returns a header, or undefined if it is missing. */
export function headerIn(head: string, name: string): string | undefined {
  return new RegExp(`^${name}: ?(.*)$`, 'im').exec(head)?.[1]?.trimEnd()
}

/** Returns the body, without compression. */
export function textOf({ head, body }: HttpAnswer): string {
  return String(headerIn(head, 'content-encoding') === 'gzip' ? gunzipSync(body) : body)
}

function bodyLength(head: string, status: number): number | 'chunked' {
  if (status === 204 || status === 304) return 0
  const length = headerIn(head, 'content-length')
  if (length !== undefined) return Number(length)
  if (headerIn(head, 'transfer-encoding') === 'chunked') return 'chunked'
  throw new Error(`An answer without a length:\n${head}`)
}

/** Returns undefined while the body is incomplete. */
function bodyAt(bytes: Buffer, start: number, length: number | 'chunked'): Body | undefined {
  if (length === 'chunked') return chunksAt(bytes, start)
  const end = start + length
  return end > bytes.length ? undefined : { body: bytes.subarray(start, end), end }
}

function chunksAt(bytes: Buffer, start: number): Body | undefined {
  const chunks: Buffer[] = []
  for (let at = start; ;) {
    const sizeEnd = bytes.indexOf(LINE_END, at)
    if (sizeEnd < 0) return undefined
    const size = Number.parseInt(bytes.toString('latin1', at, sizeEnd), 16)
    const dataAt = sizeEnd + LINE_END.length
    at = dataAt + size + LINE_END.length
    if (at > bytes.length) return undefined
    if (size === 0) return { body: Buffer.concat(chunks), end: at }
    chunks.push(bytes.subarray(dataAt, dataAt + size))
  }
}
