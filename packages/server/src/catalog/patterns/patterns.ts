/**
 * Users' regular expressions, for a namespace's hostnames and for searches. They run on an RE2
 * engine, which takes time linear in the length of the text. With JavaScript's built-in engine, a
 * short pattern could run for years.
 *
 * The time is still proportional to instructions times characters, so that product is limited.
 *
 * @module
 */

import { invalidArgument, limitExceeded } from '@rollcall/protocol/errors'
import { LRUCache } from 'lru-cache'
import { RE2JS, RE2JSException, RE2Set } from 're2js'
import { PATTERN_LIMITS } from '../limits.ts'
import { inRe2Spelling } from './pattern-spelling.ts'
import { weighPattern } from './pattern-weight.ts'

export interface Pattern {
  readonly text: string
  /** Instructions of the compiled program. */
  readonly size: number
  /**
   * Whether the pattern matches anywhere in a text. Always false if the text has more characters
   * than a million divided by `size`.
   */
  find(text: string): boolean
}

/**
 * Compiles a pattern for a single use: fast, with up to 8 MiB of memory. `field` names the
 * parameter in errors. Throws `invalid_argument` with the reason of the engine, or
 * `limit_exceeded`.
 */
export function compilePattern(text: string, field: string): Pattern {
  const compiled = compile(text, field)
  const size = compiled.programSize()
  const reach = reachOf(size)
  return { text, size, find: (value) => value.length <= reach && compiled.test(value) }
}

/**
 * Patterns that are used repeatedly. The cache is bounded: patterns that were not used recently are
 * compiled again.
 */
export class PatternCache {
  readonly #patterns = new LRUCache<string, Pattern>({
    max: PATTERN_LIMITS.kept,
    maxSize: PATTERN_LIMITS.keptInstructions,
    sizeCalculation: ({ size }) => size,
  })

  /** Like `compilePattern`, but the pattern matches more slowly and uses at most 64 KiB. */
  get(text: string, field: string): Pattern {
    const known = this.#patterns.get(text)
    if (known) return known
    const pattern = smallPattern(text, compile(text, field).programSize())
    this.#patterns.set(text, pattern)
    return pattern
  }

  get size(): number {
    return this.#patterns.size
  }
}

/**
 * Compiles a pattern with limited memory. It uses `RE2Set`, since only a set has a memory option.
 */
function smallPattern(text: string, size: number): Pattern {
  const compiled = new RE2Set(RE2Set.UNANCHORED, 0, PATTERN_LIMITS.keptBytes)
  compiled.add(inRe2Spelling(text))
  const reach = reachOf(size)
  return { text, size, find: (value) => value.length <= reach && compiled.match(value).length > 0 }
}

function compile(text: string, field: string): RE2JS {
  const { characters, instructions } = PATTERN_LIMITS
  const what = `${field} pattern`
  if (text.length > characters) throw limitExceeded(`${what} characters`, characters, text.length)
  const weight = weighPattern(inRe2Spelling(text))
  // The estimate may be three times too high, so compile the pattern unless it is huge.
  if (weight > 4 * instructions) throw limitExceeded(`${what} instructions`, instructions, weight)
  const compiled = parse(text, field)
  const size = compiled.programSize()
  if (size > instructions) throw limitExceeded(`${what} instructions`, instructions, size)
  return compiled
}

function parse(text: string, field: string): RE2JS {
  try {
    return RE2JS.compile(inRe2Spelling(text))
  } catch (error) {
    if (!(error instanceof RE2JSException)) throw error
    const reason = error.message.replace(/^error parsing regexp: /, '')
    const message = `"${text}" is not a valid RE2 pattern: ${reason}.`
    throw invalidArgument(message, { field, reason })
  }
}

/** The longest text that a program of this size can match within one or two time slices. */
function reachOf(size: number): number {
  return Math.floor(PATTERN_LIMITS.steps / size)
}
