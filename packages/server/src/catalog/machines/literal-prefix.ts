/**
 * Finds the literal prefix of all hostnames that a `match` rule can match.
 *
 * @module
 */

const START = /^\^((?:[\w-]|\\\.)*)(.*)$/s
/**
 * A group of plain alternatives, such as `(web|db)`. If the `(` is escaped or in a character class,
 * the `|` is still inside brackets.
 */
const PLAIN_GROUP = /\((?:\?:)?[\w|-]*\)/g
/**
 * Matches a quantifier, or an empty construct that a quantifier may follow. The quantifier could
 * make the last character of the prefix optional.
 */
const MAY_OMIT = /^(?:[?*+{]|\(\?[^:]|\\Q)/

export interface LiteralPrefix {
  /** The literal prefix. Empty if the pattern is not of the form `^text…`. */
  readonly text: string
  /** Whether the pattern matches every hostname that starts with `text`. */
  readonly isWhole: boolean
}

/**
 * Returns the literal prefix of a valid pattern. The result may be shorter than the true prefix,
 * but never longer.
 */
export function literalPrefixOf(pattern: string): LiteralPrefix {
  const [, literal = '', rest = ''] = START.exec(pattern) ?? []
  const text = literal.replaceAll('\\', '')
  if (text === '' || rest.replace(PLAIN_GROUP, '').includes('|'))
    return { text: '', isWhole: false }
  return { text: MAY_OMIT.test(rest) ? text.slice(0, -1) : text, isWhole: rest === '' }
}
