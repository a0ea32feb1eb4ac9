/**
 * JSON bodies, and the comma-separated lists in fields and parameters. As in the original, field names
 * are case-insensitive, and null counts as absent.
 *
 * @module
 */

import { invalidArgument, isObject } from '@rollcall/protocol'
import type { Properties } from '../../operations/index.ts'

const SEPARATOR = ','

/** One object of a body. */
export class Body {
  readonly #fields: ReadonlyMap<string, unknown>

  /** Throws `invalid_argument` unless `json` is an object. */
  constructor(json: unknown) {
    if (!isObject(json)) throw invalidArgument('The body must be a JSON object.')
    this.#fields = new Map(Object.entries(json).map(([name, value]) => [name.toLowerCase(), value]))
  }

  /** Returns a string; empty if the field is absent. Throws `invalid_argument`. */
  text(name: string): string {
    const value = this.#fields.get(name) ?? ''
    if (typeof value === 'string') return value
    throw invalidArgument(`${name} must be a string.`, { field: name })
  }

  /** Returns a required string. Throws `invalid_argument`. */
  required(name: string): string {
    const text = this.text(name)
    if (text === '') throw invalidArgument(`${name} is missing.`, { field: name })
    return text
  }

  /** Returns a list of strings; empty if the field is absent. Throws `invalid_argument`. */
  texts(name: string): readonly string[] {
    const value: unknown = this.#fields.get(name) ?? []
    if (Array.isArray(value) && value.every((item) => typeof item === 'string')) return value
    throw invalidArgument(`${name} must be a list of strings.`, { field: name })
  }

  /** Returns a boolean; false if the field is absent. Throws `invalid_argument`. */
  flag(name: string): boolean {
    const value = this.#fields.get(name) ?? false
    if (typeof value === 'boolean') return value
    throw invalidArgument(`${name} must be true or false.`, { field: name })
  }

  /** Returns a list of objects; empty if the field is absent. Throws `invalid_argument`. */
  bodies(name: string): readonly Body[] {
    const value: unknown = this.#fields.get(name) ?? []
    if (Array.isArray(value)) return value.map((item) => new Body(item))
    throw invalidArgument(`${name} must be a list.`, { field: name })
  }

  /** Returns a flat object of strings. Throws `invalid_argument`. */
  properties(name: string): Properties {
    return propertiesOf(name, this.#fields.get(name) ?? {})
  }

  /** Returns a list of flat objects of strings. Throws `invalid_argument`. */
  propertyLists(name: string): readonly Properties[] {
    const value: unknown = this.#fields.get(name) ?? []
    if (Array.isArray(value)) return value.map((item) => propertiesOf(name, item))
    throw invalidArgument(`${name} must be a list.`, { field: name })
  }
}

/** Reads a body that is a list of objects. Throws `invalid_argument`. */
export function bodiesOf(json: unknown): readonly Body[] {
  if (Array.isArray(json) && json.length > 0) return json.map((item) => new Body(item))
  throw invalidArgument('The body must be a JSON list with at least one item.')
}

/** Reads a flat object of strings. Throws `invalid_argument`. */
export function propertiesOf(name: string, value: unknown): Properties {
  const rule = 'a flat object whose values are strings'
  if (!isObject(value)) throw invalidArgument(`${name} must be ${rule}.`, { field: name })
  for (const [key, part] of Object.entries(value)) {
    if (typeof part === 'string') continue
    throw invalidArgument(`${name} must be ${rule}; "${key}" is not a string.`, { field: name })
  }
  return value as Properties
}

/** Returns the items without duplicates and blank ones. */
export function commaItemsOf(text: string): readonly string[] {
  const items = text.split(SEPARATOR).map((item) => item.trim())
  return [...new Set(items)].filter((item) => item !== '')
}

/** Returns the ids of a list. Throws `invalid_argument` if it is empty. */
export function idsOf(text: string): readonly string[] {
  const ids = commaItemsOf(text)
  if (ids.length > 0) return ids
  throw invalidArgument('resourceid is missing.', { field: 'resourceid' })
}
