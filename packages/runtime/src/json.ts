/**
 * Reads JSON that other programs have written, and that may have any form.
 *
 * @module
 */

/** Returns the value of a JSON text, or undefined if the text is missing or not JSON. */
export function tryJson(text: string | undefined): unknown {
  if (!text) return undefined
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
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
