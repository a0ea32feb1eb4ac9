/**
 * Parses the heads of the simplest requests for `fast-path.ts`. It returns undefined for anything
 * unusual, which is left to the HTTP parser.
 *
 * @module
 */

import type { IncomingHttpHeaders } from 'node:http'
import { HEADERS } from '@rollcall/protocol'

export interface PlainLine {
  readonly method: string
  readonly url: string
}

const END = '\r\n\r\n'
/** Visible characters and spaces: no tabs, no line breaks of other kinds. */
const VISIBLE = /^[ -~]*$/
/** The same without spaces. */
const URL_CHARACTERS = /^[!-~]*$/
const VERSION = ' HTTP/1.1'
/** Headers that do not matter to the fast path, or that it checks itself. */
const KNOWN: ReadonlySet<string> = new Set([
  'host',
  'user-agent',
  'accept',
  'accept-encoding',
  'accept-language',
  'authorization',
  'connection',
  'content-length',
  'content-type',
  'sec-fetch-mode',
  HEADERS.idempotencyKey,
])

/** Parses the first line of an HTTP/1.1 request, without its line end. */
export function parsePlainLine(line: string): PlainLine | undefined {
  const urlAt = line.indexOf(' ') + 1
  const urlEnd = line.length - VERSION.length
  if (urlAt === 0 || urlEnd < urlAt || !line.endsWith(VERSION)) return undefined
  const url = line.slice(urlAt, urlEnd)
  if (!URL_CHARACTERS.test(url)) return undefined
  return { method: line.slice(0, urlAt - 1), url }
}

/** Parses the lines after the first one. Accepts only known headers, each at most once. */
export function parsePlainHeaders(text: string): IncomingHttpHeaders | undefined {
  if (text.indexOf(END) !== text.length - END.length) return undefined
  const headers: Record<string, string> = {}
  for (const line of text.slice(0, -END.length).split('\r\n')) {
    const colon = line.indexOf(':')
    const name = line.slice(0, Math.max(colon, 0)).toLowerCase()
    if (!KNOWN.has(name) || Object.hasOwn(headers, name) || !VISIBLE.test(line)) return undefined
    headers[name] = line.slice(colon + 1).trim()
  }
  const { host, connection = 'keep-alive' } = headers
  if (host === undefined || connection.toLowerCase() !== 'keep-alive') return undefined
  return headers
}
