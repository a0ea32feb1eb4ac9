import type { ResourceRow } from '../resources/resource-record.ts'
import { compilePattern } from '../patterns/patterns.ts'
import { ID_KEY, keysOf } from './inverted-index.ts'

export type SearchMode = 'exact' | 'prefix' | 'contains' | 'regex'

/** Tests whether a value matches a search. */
export interface ValueMatcher {
  readonly mode: SearchMode
  /** The text to search for; in mode `regex`, a pattern. */
  readonly value: string
  test(value: string): boolean
}

/** A row fulfils a condition if one of its values matches. */
export interface Condition {
  readonly matcher: ValueMatcher
  /** The requested property, as an array that all results share. Undefined: any property. */
  readonly asked: readonly string[] | undefined
}

/** Throws `invalid_argument` or `limit_exceeded` for an invalid pattern; see `compilePattern`. */
export function valueMatcher(mode: SearchMode, value: string): ValueMatcher {
  return { mode, value, test: TESTS[mode](value) }
}

/** The cost of a test. A pattern may take 10 ms, all other modes almost nothing. */
export function stepsOf({ mode }: ValueMatcher): number {
  return mode === 'regex' ? 64 : 1
}

const NONE: readonly string[] = []

const TESTS: Readonly<Record<SearchMode, (value: string) => (text: string) => boolean>> = {
  exact: (value) => (text) => text === value,
  prefix: (value) => (text) => text.startsWith(value),
  contains: (value) => (text) => text.includes(value),
  regex(value) {
    const pattern = compilePattern(value, 'value')
    return (text) => pattern.find(text)
  },
}

/**
 * Returns the names of the values to test: those in `asked` if the row has them, or all, including
 * the id.
 */
export function namesOf(
  { properties }: ResourceRow,
  asked: readonly string[] | undefined,
): readonly string[] {
  if (asked === undefined) return [ID_KEY, ...keysOf(properties)]
  return asked.every((key) => key === ID_KEY || Object.hasOwn(properties, key)) ? asked : NONE
}

/** Returns the value for a name from `namesOf`. */
export function searchedValueOf({ id, properties }: ResourceRow, name: string): string {
  return name === ID_KEY ? id : (properties[name] as string)
}
