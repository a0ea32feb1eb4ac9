/**
 * Reads the parts of a request for one frequent call, as the framework would. Each method returns
 * undefined for a request that is invalid or unusual, which the framework then handles.
 *
 * @module
 */

import type { IncomingHttpHeaders } from 'node:http'
import { tryJson } from '@rollcall/runtime'
import type { FrequentCall } from '../frequent-calls.ts'
import { Memo } from '../memo.ts'
import type { PlainHead } from './plain-head.ts'

/** Compiles the schema of a part of a request, as for the framework. Valid data gives `true`. */
export type Compile = (part: { schema: object; httpPart: string }) => Validate
type Validate = (data: unknown) => unknown
export type UrlFields = Record<string, string>

export interface FastRouteOptions {
  readonly call: FrequentCall
  /** The whole pattern of the path, with the prefix of the front. */
  readonly url: string
  readonly bodyMaxBytes: number
  readonly compile: Compile
}

/**
 * Longer bodies go to the framework, which schedules them, since parsing them may take
 * milliseconds.
 */
const BODY_MAX_BYTES = 65_536
/** The framework rejects longer parameters of a path. */
const PATH_MAX_LENGTH = 2_048
const MEDIA_TYPE = /^[\w.+-]+\/[\w.+-]+(?:; ?charset=[\w-]+)?$/
const JSON_TYPE = /^application\/json(?:;|$)/
const FORM_TYPE = /^application\/x-www-form-urlencoded(?:;|$)/
/**
 * JSON that matches goes to the framework, which checks for keys that could pollute a prototype.
 */
const RISKY_JSON = /__proto__|constructor|\\u00[5-7]/
const NO_FIELDS: UrlFields = Object.freeze({})

export class FastRoute {
  readonly call: FrequentCall
  readonly url: string
  readonly #pattern: RegExp
  readonly #names: string[] = []
  readonly #bodyMaxBytes: number
  readonly #checks: Record<'params' | 'querystring' | 'headers' | 'body', Validate | undefined>
  /** Valid queries by their text, which clients repeat. */
  readonly #queries = new Memo<UrlFields>(256)

  constructor({ call, url, bodyMaxBytes, compile }: FastRouteOptions) {
    this.call = call
    this.url = url
    const source = url.replaceAll('.', '\\.').replaceAll(/:(\w+)|\*$/g, (_, name?: string) => {
      this.#names.push(name ?? '*')
      return name === undefined ? '([^?]+)' : '([^/?]+)'
    })
    this.#pattern = new RegExp(`^${source}(?:\\?|$)`)
    this.#bodyMaxBytes = call.method === 'GET' ? 0 : Math.min(bodyMaxBytes, BODY_MAX_BYTES)
    const check = (httpPart: 'params' | 'querystring' | 'headers' | 'body') => {
      const schema = call.schema?.[httpPart] as object | undefined
      return schema && compile({ schema, httpPart })
    }
    this.#checks = {
      params: check('params'),
      querystring: check('querystring'),
      headers: check('headers'),
      body: call.takes === 'bytes' ? undefined : check('body'),
    }
  }

  match(url: string): RegExpExecArray | null {
    return this.#pattern.exec(url)
  }

  /** Whether the headers and the size of the body suit this call. */
  suits({ headers, bodyAt, endAt }: PlainHead): boolean {
    if (endAt - bodyAt > this.#bodyMaxBytes) return false
    if (this.#checks.headers) return this.#checks.headers(headers) === true
    // Leave a conditional write to the framework if the call declares no headers, since its front
    // may have to reject the conditions.
    return (
      this.call.method === 'GET' || (headers['if-match'] ?? headers['if-none-match']) === undefined
    )
  }

  paramsOf(match: RegExpExecArray): UrlFields | undefined {
    if (match[0].length > PATH_MAX_LENGTH) return undefined
    const params: UrlFields = {}
    let at = 0
    for (const name of this.#names) {
      const value = decoded(match[(at += 1)] ?? '')
      if (value === undefined) return undefined
      params[name] = value
    }
    return passes(this.#checks.params, params) ? params : undefined
  }

  /**
   * Returns the validated query. It is empty for a call without a query schema, which reads the
   * query from the URL itself.
   */
  queryOf(match: RegExpExecArray): UrlFields | undefined {
    const check = this.#checks.querystring
    if (!check) return NO_FIELDS
    const text = match.input.slice(match[0].length)
    const known = this.#queries.get(text)
    if (known) return known
    const query = fieldsOf(text)
    return query && check(query) === true ? this.#queries.offer(text, query) : undefined
  }

  bodyOf(bytes: Buffer | undefined, headers: IncomingHttpHeaders): { body: unknown } | undefined {
    const body = bytes && this.#parse(bytes, headers['content-type'])
    if (bytes && body === undefined) return undefined
    return passes(this.#checks.body, body ?? null) ? { body } : undefined
  }

  #parse(bytes: Buffer, type: string = 'application/octet-stream'): unknown {
    const isJson = type === 'application/json'
    if (!isJson && !MEDIA_TYPE.test(type)) return undefined
    const { takes } = this.call
    // A copy, so that a stored value does not keep the whole chunk alive.
    if (takes === 'bytes') return Buffer.from(bytes)
    const text = bytes.toString()
    if (text.includes('\uFFFD')) return undefined
    if (takes === 'form') return FORM_TYPE.test(type) || JSON_TYPE.test(type) ? text : undefined
    if (!(isJson || JSON_TYPE.test(type)) || RISKY_JSON.test(text)) return undefined
    return tryJson(text)
  }
}

function passes(check: Validate | undefined, data: unknown): boolean {
  return !check || check(data) === true
}

function fieldsOf(query: string): UrlFields | undefined {
  const fields: UrlFields = {}
  if (query === '') return fields
  for (const pair of query.replaceAll('+', ' ').split('&')) {
    const equals = pair.indexOf('=')
    const name = equals > 0 ? decoded(pair.slice(0, equals)) : undefined
    const value = decoded(pair.slice(equals + 1))
    if (name === undefined || value === undefined || name in fields) return undefined
    fields[name] = value
  }
  return fields
}

function decoded(text: string): string | undefined {
  if (!text.includes('%')) return text
  try {
    return decodeURIComponent(text)
  } catch {
    return undefined
  }
}
