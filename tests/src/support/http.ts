/**
 * Plain HTTP requests, by default each on a new connection.
 *
 * @module
 */

import { API_BASE, type RegisterBody } from '@rollcall/protocol'
import { Agent, request, type Dispatcher } from 'undici'

/** Longer than any response takes. Long polls add their wait. */
const ANSWER_WITHIN_MS = 100_000

const KEPT = new Agent()

/** For reads that tests repeat: a new connection doubles the CPU time of a request. */
export const REPEATED = { isRepeated: true }

export interface CallOptions {
  readonly method?: Dispatcher.HttpMethod
  /** A JSON body. */
  readonly body?: unknown
  readonly headers?: Readonly<Record<string, string>>
  readonly waitMs?: number
  /** Tries an open connection first. */
  readonly isRepeated?: boolean
}

export interface Answer {
  readonly status: number
  /** By lower-case name. */
  readonly headers: Readonly<Record<string, string | string[] | undefined>>
  readonly text: string
}

/** Sends a request and returns the response, whatever its status. */
export async function call(url: string, options: CallOptions = {}): Promise<Answer> {
  const { method = 'GET', body, headers = {}, waitMs = 0, isRepeated = false } = options
  const json = body === undefined ? {} : { 'content-type': 'application/json' }
  const asked = {
    method,
    headers: { ...json, ...headers },
    body: body === undefined ? null : JSON.stringify(body),
    headersTimeout: ANSWER_WITHIN_MS + waitMs,
  }
  const anew = () => request(url, { ...asked, reset: true })
  // The connection may belong to a node that has ended.
  const answer = await (isRepeated
    ? request(url, { ...asked, dispatcher: KEPT }).catch(anew)
    : anew())
  return { status: answer.statusCode, headers: answer.headers, text: await answer.body.text() }
}

/** Sends a request that must succeed, and returns the JSON of the response. */
export async function callJson<T>(url: string, options: CallOptions = {}): Promise<T> {
  const { status, text } = await call(url, options)
  const what = `${options.method ?? 'GET'} ${url}`
  if (status >= 300) throw new Error(`${what} was answered with ${status}: ${text}`)
  return JSON.parse(text) as T
}

export function serviceUrl(base: string, service: string): string {
  return `${base}${API_BASE}/services/${encodeURIComponent(service)}`
}

export function instanceUrl(base: string, service: string, id: string): string {
  return `${serviceUrl(base, service)}/instances/${encodeURIComponent(id)}`
}

/** The minimum ttl of the registry. */
export const TTL_MS = 9_000

/** Returns a registration that by default does not expire during the test. */
export function registration(more: Partial<RegisterBody> = {}): RegisterBody {
  return { addresses: ['http://127.0.0.1:8080'], ttlMs: 3_600_000, ...more }
}
