/**
 * Unescapes names inside sentences. Names that come from other protocols may be stored escaped.
 *
 * @module
 */

import { originalName } from '@rollcall/protocol'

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
