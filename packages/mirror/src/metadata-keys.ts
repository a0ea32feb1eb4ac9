/**
 * Renames metadata keys that are not valid in the target registry. Pure.
 *
 * @module
 */

import { createHash } from 'node:crypto'

const HASH_LENGTH = 8

export interface KeyRule {
  /** Matches each character that must be replaced. Needs the flags `g` and `u`. */
  readonly invalid?: RegExp
  readonly maxLength?: number
}

/** Returns the new name of each invalid key. No two keys share a name, and a valid key keeps its own. */
export function renamedKeys(keys: readonly string[], rule: KeyRule): Map<string, string> {
  const { invalid, maxLength = Infinity } = rule
  const plainOf = (key: string) => (invalid ? key.replace(invalid, replacementOf) : key) || '_'
  const invalidKeys = keys.filter((key) => plainOf(key) !== key || key.length > maxLength)
  const renamed = new Map<string, string>()
  if (invalidKeys.length === 0) return renamed
  const taken = new Set(keys)
  // Sorted, since two mirrors may read the keys in different orders.
  for (const key of invalidKeys.sort()) {
    let name = plainOf(key)
    while (taken.has(name) || name.length > maxLength) {
      const hash = createHash('sha256').update(`${key} ${name}`).digest('hex')
      name = `${name.slice(0, maxLength - HASH_LENGTH - 1)}-${hash.slice(0, HASH_LENGTH)}`
    }
    taken.add(name)
    renamed.set(key, name)
  }
  return renamed
}

/**
 * Returns the replacement for an invalid character. It includes the code point of a non-ASCII
 * character, since all letters of another script would otherwise look the same.
 */
function replacementOf(character: string): string {
  const code = character.codePointAt(0) ?? 0
  return code < 0x80 ? '_' : `_${code.toString(16).padStart(4, '0')}`
}
