/**
 * Reads JSON that other programs have written, and that may have any form.
 *
 * @module
 */

import { tryJson } from '@rollcall/runtime'

/** Returns undefined for a text that is not JSON. */
export function parseJson(text: string | undefined): unknown {
  return text ? tryJson(text) : undefined
}

/** Returns the value at a path of keys, or undefined. */
export function fieldOf(value: unknown, ...keys: readonly string[]): unknown {
  return keys.reduce((part, key) => (isObjectOrArray(part) ? part[key] : undefined), value)
}

/** Returns the items of an array or the values of an object. */
export function itemsOf(value: unknown): unknown[] {
  return isObjectOrArray(value) ? Object.values(value) : []
}

function isObjectOrArray(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null
}
