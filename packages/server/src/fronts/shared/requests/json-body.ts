/**
 * Reads JSON bodies as the original servers of the `lodastack/` and `article/` protocols do: field
 * names are case-insensitive, and null counts as absent.
 *
 * @module
 */

import { invalidArgument, isObject } from '@rollcall/protocol'
import type { Properties } from '../../../operations/index.ts'

/** A JSON object in a request body. */
export class Body {
  readonly #fields: ReadonlyMap<string, unknown>

  /** Throws `invalid_argument` unless `json` is an object. */
  constructor(json: unknown) {
    if (!isObject(json)) throw invalidArgument('The body must be a JSON object.')
    this.#fields = new Map(Object.entries(json).map(([name, value]) => [name.toLowerCase(), value]))
  }

  /** Returns the value as it was sent. */
  raw(name: string): unknown {
    return this.#fields.get(name)
  }

  /** Returns a string; empty if the field is absent. Throws `invalid_argument`. */
  text(name: string): string {
    const value = this.raw(name) ?? ''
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
    const value: unknown = this.raw(name) ?? []
    if (Array.isArray(value) && value.every((item) => typeof item === 'string')) return value
    throw invalidArgument(`${name} must be a list of strings.`, { field: name })
  }

  /** Returns a boolean; false if the field is absent. Throws `invalid_argument`. */
  flag(name: string): boolean {
    const value = this.raw(name) ?? false
    if (typeof value === 'boolean') return value
    throw invalidArgument(`${name} must be true or false.`, { field: name })
  }

  /** Returns a list of objects; empty if the field is absent. Throws `invalid_argument`. */
  bodies(name: string): readonly Body[] {
    return this.#list(name).map((item) => new Body(item))
  }

  /** Returns a flat object of strings. Throws `invalid_argument`. */
  properties(name: string): Properties {
    return propertiesOf(name, this.raw(name) ?? {})
  }

  /** Returns a list of flat objects of strings. Throws `invalid_argument`. */
  propertyLists(name: string): readonly Properties[] {
    return this.#list(name).map((item) => propertiesOf(name, item))
  }

  #list(name: string): readonly unknown[] {
    const value = this.raw(name) ?? []
    if (Array.isArray(value)) return value
    throw invalidArgument(`${name} must be a list.`, { field: name })
  }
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
