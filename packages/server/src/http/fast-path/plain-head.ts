/**
 * Parses the heads of ordinary requests. Everything else, valid or not, is left to Node's parser.
 *
 * @module
 */

import type { IncomingHttpHeaders } from 'node:http'
import { Memo } from '../memo.ts'

export interface PlainHead {
  readonly method: string
  readonly url: string
  readonly headers: IncomingHttpHeaders
  /** The offset of the body. */
  readonly bodyAt: number
  /** The offset of the next request. */
  readonly endAt: number
  /** Whether the connection stays open after the answer. */
  readonly keepsAlive: boolean
}

const HEAD_END = Buffer.from('\r\n\r\n')
const HEAD_MAX_BYTES = 8_192
/** No tabs, no folded lines, no bare CR or LF, no fragment, and nothing but ASCII. */
const HEAD =
  /^(GET|POST|PUT|PATCH|DELETE|HEAD|OPTIONS) (\/[!"$-~]*) HTTP\/1\.([01])\r\n(?:[\w-]+:[ -~]*\r\n){0,100}\r\n$/
/** What follows the URL in the first line. */
const VERSION_BYTES = ' HTTP/1.1\r\n'.length
const LENGTH = /^(?:0|[1-9][0-9]{0,9})$/
/** Each proxy may add a line of these headers. */
const REPEATABLE = /^(?:x-forwarded-[a-z]+|forwarded|via|tracestate|baggage)$/
/**
 * Only heads up to this size are cached. Longer heads usually contain a trace id, and so do not
 * repeat.
 */
const SHORT_BYTES = 256
const GET_INITIAL = 0x47

const shortReads = new Memo<PlainHead>(2_048)
const names = new Memo<string>(256)

/** Parses the head with which `bytes` start. Returns undefined if it is incomplete or unusual. */
export function parsePlainHead(bytes: Buffer): PlainHead | undefined {
  if (bytes.length > SHORT_BYTES || bytes[0] !== GET_INITIAL) return parse(bytes)
  const text = bytes.toString('latin1')
  const known = shortReads.get(text)
  if (known) return known
  const head = parse(bytes)
  return head && shortReads.offer(text, head)
}

function parse(bytes: Buffer): PlainHead | undefined {
  const bodyAt = bytes.indexOf(HEAD_END) + HEAD_END.length
  if (bodyAt < HEAD_END.length || bodyAt > HEAD_MAX_BYTES) return undefined
  const text = bytes.toString('latin1', 0, bodyAt)
  const match = HEAD.exec(text)
  if (!match) return undefined
  const [, method = '', target = '', minor] = match
  const urlAt = method.length + 1
  // A write may store a part of its URL, and a slice would keep the whole head alive. Decoding the
  // bytes again takes 190 ns for a URL of 70 characters on Node.js 20, and `ownText` 730 ns.
  const url = method === 'GET' ? target : bytes.toString('latin1', urlAt, urlAt + target.length)
  const headers = headersOf(text, urlAt + url.length + VERSION_BYTES)
  if (!headers || changesProtocol(headers)) return undefined
  if (headers.host === undefined && minor === '1') return undefined
  const length = headers['content-length']
  if (length !== undefined && !LENGTH.test(length)) return undefined
  const connection = headers.connection?.toLowerCase() ?? (minor === '1' ? 'keep-alive' : 'close')
  const keepsAlive = connection === 'keep-alive'
  if (!keepsAlive && connection !== 'close') return undefined
  return { method, url, headers, bodyAt, endAt: bodyAt + Number(length ?? 0), keepsAlive }
}

function headersOf(text: string, from: number): IncomingHttpHeaders | undefined {
  const headers: Record<string, string> = {}
  for (let at = from; at < text.length - 2;) {
    const colon = text.indexOf(':', at)
    const end = text.indexOf('\r', colon)
    const name = nameOf(text.slice(at, colon))
    const value = text.slice(colon + 1, end).trim()
    const earlier = headers[name]
    if (earlier === undefined) headers[name] = value
    else if (REPEATABLE.test(name)) headers[name] = `${earlier}, ${value}`
    else return undefined
    at = end + 2
  }
  return headers
}

/**
 * Returns the lowercase name of a header from a cache. A string that has been used as a property
 * key before is much faster as a key than a new string.
 */
function nameOf(spelling: string): string {
  return names.get(spelling) ?? names.offer(spelling, spelling.toLowerCase())
}

/** Whether a header may change where the request ends, or what follows it. */
function changesProtocol(headers: IncomingHttpHeaders): boolean {
  return (
    (headers['transfer-encoding'] ?? headers.upgrade ?? headers['proxy-connection']) !== undefined
  )
}
