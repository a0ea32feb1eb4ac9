/**
 * Requests as real clients send them. The names, values and order of the headers were captured from
 * the SDK, axios 1.23, Go 1.26 and nginx 1.22, which forwarded axios with the usual proxy headers.
 *
 * A request is a template: `{service}`, `{id}`, `{ip}`, `{port}` and `{trace}` change with each use.
 * They have a fixed width, so that its length does not.
 *
 * @module
 */

import type { HttpRequest } from '../drivers/connections/connection.ts'

export const TOKEN = 'bench-0123456789abcdef0123456789abcdef'
export const SERVICES = 1_000
export const JSON_TYPE = 'application/json'
export const FORM_TYPE = 'application/x-www-form-urlencoded'

export type Client = 'barest' | 'SDK' | 'axios' | 'Go' | 'nginx'

export interface Call {
  readonly method: string
  readonly path: string
  readonly body?: { readonly type: string; readonly text: string }
}

export interface Request extends Call {
  readonly headers: readonly (readonly [name: string, value: string])[]
  /** The values of `{token}` in a header, one for each service. */
  readonly tokens?: readonly string[]
}

/** The numbers of the instances that a run uses, in turn. */
export interface Ids {
  readonly first: number
  readonly count: number
}

/** More registrations than any run makes. */
const IDS_EACH_RUN = 10_000_000
const ACCEPT = ['Accept', 'application/json, text/plain, */*'] as const
const AXIOS = ['User-Agent', 'axios/1.23.0'] as const
const ENCODINGS = ['Accept-Encoding', 'gzip, compress, deflate, br'] as const
const HOST = ['Host', '127.0.0.1:7070'] as const
const BEARER = ['Authorization', `Bearer ${TOKEN}`] as const
const KEEP_ALIVE = ['Connection', 'keep-alive'] as const
const TRACE = ['traceparent', '00-4bf92f3577b34da6a3ce92{trace}-00f067{trace}-01'] as const
const FORWARDED = [
  ['X-Real-IP', '10.0.3.17'],
  ['X-Forwarded-For', '10.0.3.17'],
  ['X-Forwarded-Proto', 'http'],
] as const

/** Adds the headers of a client to a call. */
export function requestOf(client: Client, call: Call): Request {
  const { method, body } = call
  const only = (name: string, value?: string) => (value ? [[name, value] as const] : [])
  const bytes = String(Buffer.byteLength(filled(body?.text ?? '', 0)))
  const length = only('Content-Length', method === 'GET' ? undefined : bytes)
  const type = only('Content-Type', body?.type)
  // axios declares a form for a POST without a body.
  const axiosType = method === 'GET' ? [] : only('Content-Type', body?.type ?? FORM_TYPE)
  const axios = [ACCEPT, ...axiosType, BEARER, TRACE, AXIOS]
  const go = ['User-Agent', 'Go-http-client/1.1'] as const
  const headers: Record<Client, Request['headers']> = {
    barest: [HOST, BEARER],
    SDK: [HOST, KEEP_ALIVE, BEARER, ...type, TRACE, ...length].map(([name, value]) => [
      name.toLowerCase(),
      value,
    ]),
    axios: [...axios, ENCODINGS, HOST, KEEP_ALIVE, ...length],
    Go: [HOST, go, ...length, BEARER, ...type, ['Traceparent', TRACE[1]], [ENCODINGS[0], 'gzip']],
    nginx: [HOST, ...FORWARDED, ...length, ...axios, ENCODINGS],
  }
  return { ...call, headers: headers[client] }
}

/** Each call of the result returns numbers that no earlier run has used. */
export function newIds(): () => Ids {
  let first = 0
  return () => ({ first: (first += IDS_EACH_RUN), count: IDS_EACH_RUN })
}

/** Fills a template for instance number `n`. */
export function filled(template: string, n: number): string {
  return template
    .replaceAll('{service}', String(n % SERVICES).padStart(3, '0'))
    .replaceAll('{ip}', () => `10.1.${100 + (Math.floor(n / 100) % 100)}.${100 + (n % 100)}`)
    .replaceAll('{port}', String(10_000 + (Math.floor(n / 10_000) % 50_000)))
    .replaceAll(/\{(id|trace)\}/g, String(n).padStart(10, '0'))
}

/** A request without a body for number `n`, as a `Connection` takes it. */
export function readOf({ method, path, headers }: Request, n: number): HttpRequest {
  const lines = headers
    .filter(([name]) => name !== 'Host')
    .map((header) => `${header.join(': ')}\r\n`)
  return { method, path: filled(path, n), headers: filled(lines.join(''), n) }
}

/** A request as it is sent, which is still a template. */
export function templateOf({ method, path, headers, body }: Request): string {
  const lines = [`${method} ${path} HTTP/1.1`, ...headers.map((header) => header.join(': '))]
  return `${lines.join('\r\n')}\r\n\r\n${body?.text ?? ''}`
}

/** A script for wrk that sends a request for each of `ids`, in turn. */
export function luaOf(request: Request, { first, count }: Ids): string {
  const { tokens = [] } = request
  const parts = templateOf(request).split(/\{(service|id|ip|port|trace|token)\}/)
  return `
local parts = { ${parts.map((part) => JSON.stringify(part)).join(', ')} }
local tokens = { ${tokens.map((token) => JSON.stringify(token)).join(', ')} }
local names = { }
local values = { }
for at = 2, #parts, 2 do names[at], values[parts[at]] = parts[at], true end
local sent = 0
math.randomseed(os.time())
local trace = math.random(1000000000)
function request()
  sent = sent + 1
  local n = ${first} + sent % ${count}
  values.service = string.format("%03d", n % ${SERVICES})
  values.id = string.format("%010d", n)
  if values.ip then values.ip = string.format("10.1.%d.%d", 100 + math.floor(n / 100) % 100, 100 + n % 100) end
  if values.port then values.port = tostring(10000 + math.floor(n / 10000) % 50000) end
  values.token = tokens[1 + n % ${SERVICES}]
  values.trace = string.format("%010x", trace + sent)
  for at = 2, #parts, 2 do parts[at] = values[names[at]] end
  return table.concat(parts)
end
`
}
