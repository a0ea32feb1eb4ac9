/**
 * Validates the values in requests. They are strings in HTTP and JSON values in gRPC, and clients
 * send `null` or an empty string for an absent value. Each function throws `invalid_argument`.
 *
 * @module
 */

import { invalidArgument, isObject } from '@rollcall/protocol'
import { tryJson } from '@rollcall/runtime'

const FLAGS: ReadonlyMap<unknown, boolean> = new Map<unknown, boolean>([
  ...[true, 'true', '1', 'yes', 'on'].map((value) => [value, true] as const),
  ...[false, 'false', '0', 'no', 'off'].map((value) => [value, false] as const),
])

export function isAbsent(value: unknown): boolean {
  return value === undefined || value === null || value === ''
}

/** Accepts any string. Returns an empty string for an absent value. */
export function anyTextIn(field: string, value: unknown): string {
  if (isAbsent(value)) return ''
  if (typeof value !== 'string') throw fault(field, 'must be a text')
  return value
}

/** Like `anyTextIn`, but for a name: also checks the length and the encoding. */
export function textIn(field: string, sent: unknown, maxLength: number): string {
  const value = anyTextIn(field, sent)
  if (value.length > maxLength) throw fault(field, `must have at most ${maxLength} characters`)
  // Decoders turn invalid bytes into this character, so different names would collide.
  if (value.includes('\uFFFD')) throw fault(field, 'is not valid UTF-8')
  return value
}

export function flagIn(field: string, value: unknown): boolean | undefined {
  if (isAbsent(value)) return undefined
  // Python writes `True`.
  const flag = FLAGS.get(typeof value === 'string' ? value.toLowerCase() : value)
  if (flag === undefined) throw fault(field, 'must be true or false')
  return flag
}

export function numberIn(field: string, value: unknown): number | undefined {
  if (isAbsent(value)) return undefined
  const number = typeof value === 'string' && value.trim() !== '' ? Number(value) : value
  if (typeof number !== 'number' || !Number.isFinite(number)) throw fault(field, 'must be a number')
  return number
}

/** Accepts an object, or a string with a JSON object. */
export function objectIn(field: string, value: unknown): Readonly<Record<string, unknown>> {
  const object = typeof value === 'string' ? tryJson(value) : value
  if (!isObject(object)) throw fault(field, 'must be a JSON object')
  return object
}

export function fault(field: string, why: string): Error {
  return invalidArgument(`${field} ${why}.`, { field })
}
