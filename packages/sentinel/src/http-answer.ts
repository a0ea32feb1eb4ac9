/**
 * Parses the HTTP response of a command port. The Node.js parser cannot be used, because
 * `simple-http` computes `Content-Length` in its JVM's default character set, but sends the body in
 * another. Pure.
 *
 * @module
 */

import { isUtf8 } from 'node:buffer'

export interface HttpAnswer {
  readonly status: number
  readonly text: string
}

const HEAD_MAX_BYTES = 16_384
const HEAD_END = '\r\n\r\n'
const STATUS_LINE = /^HTTP\/1\.\d (\d{3})\b/
const LENGTH = /\ncontent-length: *(\d+)/i
const CHUNKED = /\ntransfer-encoding: *chunked/i
const CHARSET = /\ncontent-type:[^\n]*charset=(gbk|gb2312|gb18030|big5|iso-8859-1)/i
/**
 * Recognizes a servlet container by its `Date` header, which Sentinel's own servers do not send.
 */
const OF_SERVLET = /\ndate:/i

/** Returns the size of a whole answer that starts with these bytes, if its head gives one. */
export function announcedBytes(start: Buffer): number | undefined {
  const head = headOf(start)
  const length = LENGTH.exec(head)?.[1]
  return length === undefined ? undefined : head.length + Number(length)
}

/** Parses a response. Returns undefined if the bytes are not HTTP, or are incomplete. */
export function answerIn(bytes: Buffer): HttpAnswer | undefined {
  const head = headOf(bytes)
  const status = STATUS_LINE.exec(head)?.[1]
  if (status === undefined || bytes.length < (announcedBytes(bytes) ?? 0)) return undefined
  const rest = bytes.subarray(head.length)
  const body = CHUNKED.test(head) ? withoutChunks(rest) : rest
  if (!body) return undefined
  // `spring-mvc` names no character set, and a servlet container then writes Latin-1.
  const isLatin1 = OF_SERVLET.test(head) && !isUtf8(body)
  const charset = CHARSET.exec(head)?.[1] ?? (isLatin1 ? 'iso-8859-1' : undefined)
  const text = charset === undefined ? body.toString() : new TextDecoder(charset).decode(body)
  return { status: Number(status), text }
}

/**
 * Returns the response head, including the empty line. Returns an empty string if it is incomplete.
 */
function headOf(bytes: Buffer): string {
  const end = bytes.subarray(0, HEAD_MAX_BYTES).indexOf(HEAD_END)
  return end === -1 ? '' : bytes.toString('latin1', 0, end + HEAD_END.length)
}

function withoutChunks(bytes: Buffer): Buffer | undefined {
  const body = Buffer.allocUnsafe(bytes.length)
  let length = 0
  for (let at = 0; ;) {
    const start = bytes.indexOf('\n', at) + 1
    const size = Number.parseInt(bytes.toString('latin1', at, start), 16)
    if (size === 0) return body.subarray(0, length)
    if (!(size > 0 && start + size < bytes.length)) return undefined
    length += bytes.copy(body, length, start, start + size)
    at = start + size + 2
  }
}
