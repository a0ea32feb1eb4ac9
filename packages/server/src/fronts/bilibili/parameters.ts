/**
 * The parameters of a request from the query, a form or a JSON body. JSON may use the names of the
 * original's fields (`AppID`), so case and underscores are ignored.
 *
 * @module
 */

import {
  invalidArgument,
  isName,
  limitExceeded,
  formOfPattern,
  NAME_PATTERN,
} from '@rollcall/protocol'
import { Memo } from '../../http/memo.ts'

export interface Sources {
  readonly url: string
  /** A form as text, an object from JSON, or undefined. */
  readonly body: unknown
}

/** Times are 64-bit integers, which do not fit a number. */
const INT64 = /^\d{1,19}$/
const UINT32 = /^\d{1,9}$/
const PLAIN = /^[a-z]*$/
const TRUE: ReadonlySet<string> = new Set(['1', 't', 'T', 'true', 'TRUE', 'True'])

/** The plain forms of the names that handlers ask for. */
const askedNames = new Memo<string>(64)

export class Parameters {
  readonly #values = new Map<string, string[]>()

  /** Values from the body come before those from the query. */
  constructor({ url, body }: Sources) {
    if (typeof body === 'string') this.#addForm(body)
    else if (typeof body === 'object' && body !== null) this.#addFields(body)
    const queryAt = url.indexOf('?')
    if (queryAt >= 0) this.#addForm(url.slice(queryAt + 1))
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

  /** Returns a required name. Throws `invalid_argument`. */
  name(name: string): string {
    return checkedName(name, this.text(name))
  }

  /** Returns an optional name. Throws `invalid_argument`. */
  optionalName(name: string): string | undefined {
    const text = this.text(name)
    return text === '' ? undefined : checkedName(name, text)
  }

  /** Returns one or more names. Throws `invalid_argument`, and `limit_exceeded` beyond `max`. */
  names(name: string, max: number): readonly string[] {
    const names = this.list(name)
    if (names.length === 0) throw invalidArgument(`${name} is missing.`, { field: name })
    if (names.length > max) throw limitExceeded(name, max, names.length)
    return names.map((text) => checkedName(name, text))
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

  #addForm(text: string): void {
    for (const [name, value] of new URLSearchParams(text)) this.#add(name, value)
  }

  #addFields(fields: object): void {
    for (const [name, value] of Object.entries(fields)) {
      for (const text of textsOf(value)) this.#add(name, text)
    }
  }

  #add(name: string, text: string): void {
    const key = plain(name)
    const known = this.#values.get(key)
    if (known) known.push(text)
    else this.#values.set(key, [text])
  }
}

/** Parses a 64-bit integer. Throws `invalid_argument`. */
export function parseInt64(name: string, text: string): bigint {
  if (INT64.test(text)) return BigInt(text)
  throw invalidArgument(`${name} must be an integer.`, { field: name })
}

function checkedName(name: string, text: string): string {
  if (isName(text)) return text
  const message =
    text === '' ? `${name} is missing.` : `${name} must be ${formOfPattern(NAME_PATTERN)}.`
  throw invalidArgument(message, { field: name })
}

function plain(name: string): string {
  return PLAIN.test(name) ? name : name.toLowerCase().replaceAll('_', '')
}

function textsOf(value: unknown): readonly string[] {
  if (value === null || value === undefined) return []
  if (Array.isArray(value)) return value.flatMap(textsOf)
  return [typeof value === 'string' ? value : JSON.stringify(value)]
}
