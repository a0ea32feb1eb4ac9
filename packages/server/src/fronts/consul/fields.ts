/**
 * Reads the JSON objects of requests. Clients write the keys in any case, with or without
 * underscores, and send `null` for a field that is not set.
 *
 * @module
 */

import { isObject, invalidArgument, type RegistryError } from '@rollcall/protocol'
import { tryJson } from '@rollcall/runtime'
import { Memo } from '../../http/memo.ts'
import { refusal } from '../../http/problem.ts'
import { durationMsOf } from './durations.ts'

const SHOWN_MAX_LENGTH = 64
/**
 * Caches the result of `fold`. A registration sends and reads about a hundred keys, nearly always
 * the same ones.
 */
const foldedKeys = new Memo<string>(1_024)

interface Field {
  /** The key as the client sent it. */
  readonly key: string
  readonly value: unknown
  isRead: boolean
}

/** Parses the body of a request; undefined for an empty one. Throws `invalid_json`. */
export function jsonIn(body: unknown): unknown {
  const text = Buffer.isBuffer(body) ? body.toString() : ''
  if (text.trim() === '') return undefined
  const value = tryJson(text)
  if (value !== undefined) return value
  throw refusal('invalid_json', 'Request decode failed: the body is not JSON.')
}

/**
 * The fields of a JSON object. Each accessor returns undefined for a field that is not set, and
 * throws `invalid_argument` for a field of the wrong type.
 */
export class BodyFields {
  /** The fields by their folded key: lowercase, without underscores. */
  readonly #fields = new Map<string, Field>()
  readonly #path: string

  /** `path` names a nested object in errors, such as `Check`. Undefined and null are empty objects. */
  constructor(value: unknown, path: string = '') {
    this.#path = path
    if (value === undefined || value === null) return
    if (!isObject(value)) throw wrongType(path || 'The body', 'an object')
    for (const key of Object.keys(value)) {
      const sent = value[key]
      if (sent !== null) this.#fields.set(fold(key), { key, value: sent, isRead: false })
    }
  }

  get isEmpty(): boolean {
    return this.#fields.size === 0
  }

  /** Returns the value as it was sent. */
  raw(name: string): unknown {
    const field = this.#fields.get(fold(name))
    if (field) field.isRead = true
    return field?.value
  }

  text(name: string): string | undefined {
    return this.#typed(name, 'a string', isText)
  }

  flag(name: string): boolean | undefined {
    return this.#typed(name, 'true or false', (value) => typeof value === 'boolean')
  }

  integer(name: string): number | undefined {
    return this.#typed(name, 'a whole number', (value): value is number =>
      Number.isSafeInteger(value),
    )
  }

  /**
   * Reads a duration: a string such as `10s`, or a number of nanoseconds. An empty string counts as
   * not set.
   */
  durationMs(name: string): number | undefined {
    const value = this.raw(name)
    if (value === undefined || value === '') return undefined
    const text = typeof value === 'number' ? `${value}ns` : value
    return durationMsOf(this.#nameOf(name), isText(text) ? text : '')
  }

  texts(name: string): string[] | undefined {
    return this.#typed(
      name,
      'a list of strings',
      (value) => Array.isArray(value) && value.every(isText),
    )
  }

  /** Reads an object whose keys are chosen by the user, such as `Meta`. */
  textMap(name: string): Record<string, string> | undefined {
    const fits = (value: unknown): value is Record<string, string> =>
      isObject(value) && Object.values(value).every(isText)
    return this.#typed(name, 'an object of strings', fits)
  }

  object(name: string): BodyFields | undefined {
    const value = this.raw(name)
    return value === undefined ? undefined : new BodyFields(value, this.#nameOf(name))
  }

  objects(name: string): BodyFields[] | undefined {
    const list = this.#typed(name, 'a list', (value): value is unknown[] => Array.isArray(value))
    return list?.map((value, at) => new BodyFields(value, `${this.#nameOf(name)}[${at}]`))
  }

  /** Refuses the first field that no method has read. */
  refuseUnread(): void {
    for (const { key, isRead } of this.#fields.values()) {
      if (isRead) continue
      const field = this.#nameOf(key.slice(0, SHOWN_MAX_LENGTH))
      const message = `Request decode failed: unknown field ${JSON.stringify(field)}; omit it.`
      throw invalidArgument(message, { field })
    }
  }

  #typed<T>(name: string, type: string, fits: (value: unknown) => value is T): T | undefined {
    const value = this.raw(name)
    if (value === undefined || fits(value)) return value
    throw wrongType(this.#nameOf(name), type)
  }

  #nameOf(name: string): string {
    return this.#path === '' ? name : `${this.#path}.${name}`
  }
}

function fold(key: string): string {
  const known = foldedKeys.get(key)
  if (known !== undefined) return known
  const folded = key.toLowerCase().replaceAll('_', '')
  return key.length > SHOWN_MAX_LENGTH ? folded : foldedKeys.offer(key, folded)
}

function isText(value: unknown): value is string {
  return typeof value === 'string'
}

function wrongType(field: string, type: string): RegistryError {
  return invalidArgument(`Request decode failed: ${field} must be ${type}.`, { field })
}
