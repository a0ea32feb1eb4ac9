/**
 * Finds the text with which every hostname starts that a `match` rule finds.
 *
 * @module
 */

const START = /^\^((?:[\w-]|\\\.)*)(.*)$/s
/** Such as `(web|db)`. If its `(` is escaped or in a class, its `|` is still inside brackets. */
const PLAIN_GROUP = /\((?:\?:)?[\w|-]*\)/g
/** A repetition, or something empty after which one may follow. It applies to the last character. */
const MAY_OMIT = /^(?:[?*+{]|\(\?[^:]|\\Q)/

export interface PatternStart {
  /** Empty if the pattern is not of the form `^text…`. */
  readonly text: string
  /** Whether the pattern finds all hostnames that start with the text. */
  readonly isWhole: boolean
}

/** The pattern must be valid. The result may be shorter than the true start, but never longer. */
export function startOf(pattern: string): PatternStart {
  const [, literal = '', rest = ''] = START.exec(pattern) ?? []
  const text = literal.replaceAll('\\', '')
  if (text === '' || rest.replace(PLAIN_GROUP, '').includes('|'))
    return { text: '', isWhole: false }
  return { text: MAY_OMIT.test(rest) ? text.slice(0, -1) : text, isWhole: rest === '' }
}
