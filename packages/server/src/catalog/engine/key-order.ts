/**
 * Keys are ordered by their UTF-8 bytes, which is the order of their code points. JavaScript
 * compares UTF-16 units, and that order differs above the basic plane.
 *
 * @module
 */

import { countOfFirst } from '@rollcall/runtime'

const SURROGATES_FROM = 0xd8_00
const AFTER_SURROGATES = 0xe0_00

/** Returns a number below, equal to or above 0, as `sort` expects. */
export function compareKeys(left: string, right: string): number {
  if (left === right) return 0
  const length = Math.min(left.length, right.length)
  for (let at = 0; at < length; at += 1) {
    const one = left.charCodeAt(at)
    const other = right.charCodeAt(at)
    if (one !== other) return isAstral(one) === isAstral(other) ? one - other : astralLast(one)
  }
  return left.length - right.length
}

/** Whether a code unit is a surrogate: half of a character above the Basic Multilingual Plane. */
function isAstral(unit: number): boolean {
  return unit >= SURROGATES_FROM && unit < AFTER_SURROGATES
}

function astralLast(unit: number): number {
  return isAstral(unit) ? 1 : -1
}

/** Returns a key that begins with one of the prefixes, if there is one. */
export function firstBelow(
  prefixes: readonly string[],
  keys: readonly string[],
): string | undefined {
  if (prefixes.length === 0 || keys.length === 0) return undefined
  const sorted = keys.toSorted()
  for (const prefix of prefixes) {
    // In sorted text, keys with a prefix follow directly after the prefix.
    const first = sorted[countOfFirst(sorted, (key) => key < prefix)]
    if (first?.startsWith(prefix) === true) return first
  }
  return undefined
}
