/**
 * The names that pages display. Names that come from other protocols may be stored escaped.
 *
 * @module
 */

import { originalName, type Resource } from '@rollcall/protocol'

const WORD = /[\w.:/-]+/g
const PUNCTUATION = /[.:]$/

/** Replaces each escaped name by its original. */
export function withOriginalNames(sentence: string): string {
  return sentence.replace(WORD, (word) => {
    const whole = originalName(word)
    if (whole !== word || !PUNCTUATION.test(word)) return whole
    return originalName(word.slice(0, -1)) + word.slice(-1)
  })
}

/** Returns the name under which the pages show a resource. */
export function nameOf({ id, properties: { hostname, name } }: Resource): string {
  return hostname || name || id
}
