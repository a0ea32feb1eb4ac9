/**
 * The parameters of a request from the query, a form or a JSON body. JSON may use the original
 * server's field names (`AppID`), so case and underscores are ignored.
 *
 * @module
 */

import type { IncomingHttpHeaders } from 'node:http'
import { checkLimit, invalidArgument } from '@rollcall/protocol'
import { appendTo, tryJson } from '@rollcall/runtime'
import { Memo } from '../../http/memo.ts'
import { refusal } from '../../http/problem.ts'
import { nameIn } from '../shared/requests/foreign-names.ts'
import { jsonItemsOf, membersOf, unquoted } from './json-texts.ts'

export interface Sources {
  readonly url: string
  readonly headers: IncomingHttpHeaders
  /** The text of a form or of JSON, the fields of a form, or undefined. */
  readonly body: unknown
}

/**
 * The most apps in one request. The SDKs add `infra.discovery` to the apps that their program asks
 * for.
 */
export const APPS_MAX = 2_048
/** The `config` of the routes that accept up to `APPS_MAX` apps in the URL. */
export const LONG_URL = { takesLongUrl: true }
/** The types of the bodies that arrive as JSON text. */
export const JSON_BODY = /^application\/(?:merge-patch\+)?json\s*(?:;|$)/i

/** Times are 64-bit integers, which do not fit a number. */
const INT64 = /^\d{1,19}$/
const UINT32 = /^\d{1,9}$/
const PLAIN = /^[a-z]*$/
const TRUE: ReadonlySet<string> = new Set(['1', 't', 'T', 'true', 'TRUE', 'True'])

/** Caches the normalised forms of the parameter names that handlers ask for. */
const askedNames = new Memo<string>(64)

export class Parameters {
  readonly #values = new Map<string, string[]>()

  /** Values from the body come before those from the query. Throws `invalid_json`. */
  constructor({ url, headers, body }: Sources) {
    if (body instanceof URLSearchParams) this.#addForm(body)
    else if (typeof body === 'string') {
      if (JSON_BODY.test(headers['content-type'] ?? '')) this.#addJson(body)
      else this.#addForm(new URLSearchParams(body))
    }
    const queryAt = url.indexOf('?')
    if (queryAt >= 0) this.#addForm(new URLSearchParams(url.slice(queryAt + 1)))
  }

  /** Returns the first value, or an empty string. */
  text(name: string): string {
    return this.texts(name)[0] ?? ''
  }

  /** Returns all values as sent. */
  texts(name: string): readonly string[] {
    return this.#values.get(askedNames.get(name) ?? askedNames.offer(name, plain(name))) ?? []
  }

  /** Returns all values, split at commas, without empty ones. */
  list(name: string): string[] {
    const items: string[] = []
    for (const text of this.texts(name)) {
      for (const item of text.split(',')) if (item.trim() !== '') items.push(item.trim())
    }
    return items
  }

  /**
   * Returns a required name in its stored form, as `optionalName` and `names` do too. Throws
   * `invalid_argument`.
   */
  name(name: string): string {
    return nameIn(name, this.text(name))
  }

  /** Returns an optional name. Throws `invalid_argument`. */
  optionalName(name: string): string | undefined {
    const text = this.text(name)
    return text === '' ? undefined : nameIn(name, text)
  }

  /**
   * Returns one or more names. Commas separate names, unless the parameter is repeated `count` times.
   * Throws `invalid_argument`, and `limit_exceeded` beyond `max`.
   */
  names(name: string, max: number, count: number = 0): readonly string[] {
    const texts = this.texts(name)
    const isWhole = count > 1 && texts.length === count
    const names = isWhole ? texts : texts.flatMap(namesIn)
    if (names.length === 0) throw invalidArgument(`${name} is missing.`, { field: name })
    checkLimit(name, max, names.length)
    return names.map((text) => nameIn(name, text))
  }

  /** Returns a string of at most `max` characters. Throws `invalid_argument`. */
  shortText(name: string, max: number): string {
    const text = this.text(name)
    if (text.length <= max) return text
    throw invalidArgument(`${name} is longer than ${max} characters.`, { field: name })
  }

  /** Returns a 64-bit integer; 0 if it is absent. Throws `invalid_argument`. */
  int64(name: string): bigint {
    const text = this.text(name)
    return text === '' ? 0n : parseInt64(name, text)
  }

  /** Returns a required positive integer. Throws `invalid_argument`. */
  positive(name: string): number {
    const text = this.text(name)
    if (UINT32.test(text) && Number(text) > 0) return Number(text)
    throw invalidArgument(`${name} must be a positive integer.`, { field: name })
  }

  flag(name: string): boolean {
    return TRUE.has(this.text(name))
  }

  #addForm(fields: URLSearchParams): void {
    for (const [name, value] of fields) this.#add(name, value)
  }

  #addJson(body: string): void {
    // Also removes a byte-order mark.
    const json = body.trim()
    if (json === '') return
    if (tryJson(json) === undefined) throw refusal('invalid_json', 'The body is not JSON.')
    if (!json.startsWith('{')) return
    for (const [name, value] of membersOf(json)) {
      for (const item of jsonItemsOf(value)) this.#add(name, unquoted(item))
    }
  }

  #add(name: string, text: string): void {
    const key = plain(name)
    appendTo(this.#values, key, text)
  }
}

/** Parses a 64-bit integer. Throws `invalid_argument`. */
export function parseInt64(name: string, text: string): bigint {
  if (INT64.test(text)) return BigInt(text)
  throw invalidArgument(`${name} must be an integer.`, { field: name })
}

/** Splits a comma-separated list of names. Spaces are trimmed only if the text has a comma. */
function namesIn(text: string): readonly string[] {
  const names = text.includes(',') ? text.split(',').map((name) => name.trim()) : [text]
  return names.filter((name) => name !== '')
}

function plain(name: string): string {
  return PLAIN.test(name) ? name : name.toLowerCase().replaceAll('_', '')
}
