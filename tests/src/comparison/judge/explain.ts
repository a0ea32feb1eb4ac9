/**
 * Matches differences against the list of intended ones.
 *
 * @module
 */

import { isDeepStrictEqual } from 'node:util'
import type { Json } from './answer.ts'
import { isInUserData, type Difference } from './differences.ts'

/** An exact value, undefined for a missing one, or a pattern for the JSON text of the value. */
type Expected = Json | undefined | RegExp

export interface IntendedDifference {
  /** Why the change is right, for a reader who has a program that depends on the old answer. */
  readonly reason: string
  readonly call: string | RegExp
  readonly place: string | RegExp
  readonly old: Expected
  /** For a reworded text, a function that turns the old text into exactly the new one. */
  readonly new: Expected | ((old: string) => string)
  /**
   * The real clients that still work with the new answer. Without them, an entry covers no
   * difference in users' own data, to which programs give meanings that the API does not define.
   */
  readonly triedWith?: readonly [string, ...string[]]
}

export interface Verdict {
  readonly unexplained: readonly Difference[]
  /** Entries that match no difference. They would hide a later regression. */
  readonly unused: readonly IntendedDifference[]
}

/** Returns the differences without an entry, and the entries without a difference. */
export function explain(
  differences: readonly Difference[],
  intended: readonly IntendedDifference[],
): Verdict {
  return {
    unexplained: differences.filter((found) => !intended.some((entry) => covers(entry, found))),
    unused: intended.filter((entry) => !differences.some((found) => covers(entry, found))),
  }
}

function covers(entry: IntendedDifference, found: Difference): boolean {
  if (isInUserData(found.place) && !entry.triedWith) return false
  return (
    matchesText(entry.call, found.call) &&
    matchesText(entry.place, found.place) &&
    matchesValue(entry.old, found.old) &&
    (typeof entry.new === 'function'
      ? typeof found.old === 'string' && entry.new(found.old) === found.new
      : matchesValue(entry.new, found.new))
  )
}

function matchesText(expected: string | RegExp, text: string): boolean {
  return typeof expected === 'string' ? expected === text : expected.test(text)
}

function matchesValue(expected: Expected, value: Json | undefined): boolean {
  if (!(expected instanceof RegExp)) return isDeepStrictEqual(expected, value)
  return value !== undefined && expected.test(JSON.stringify(value))
}
