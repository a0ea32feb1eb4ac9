/**
 * Suggests valid names for namespaces. The node decides which names it accepts.
 *
 * @module
 */

import type { TextDoubt } from '../text/pasted-text.ts'

const NAME_MAX_CHARACTERS = 64
const VALID_PART = /(?:[\p{Ll}\p{Lm}\p{Lo}\p{Nd}\p{Nl}]\p{M}*|-)+/gu
/** Everything but two ordinary vowels of Thai and Lao, which NFKC would split. */
const NORMALIZABLE = /[^\u0e33\u0eb3]+/g
const REASON = `is not valid: a name has 1 to ${NAME_MAX_CHARACTERS} lowercase letters of any script, digits and dashes`

/** Doubts an invalid name or path, and suggests its valid spelling: `oa系统` for `OA系统`. */
export function namespaceDoubt(path: string): TextDoubt | undefined {
  if (path === '') return undefined
  const names = path.split('/').map(spellingOf)
  if (names.includes('')) return { reason: REASON }
  const suggestion = names.join('/')
  return suggestion === path.normalize() ? undefined : { reason: REASON, suggestion }
}

function spellingOf(name: string): string {
  const parts = name
    .replaceAll(/\p{Default_Ignorable_Code_Point}/gu, '')
    .replaceAll(NORMALIZABLE, (part) => part.normalize('NFKC').toLowerCase().normalize())
    .match(VALID_PART)
  return Array.from(parts?.join('-') ?? '')
    .slice(0, NAME_MAX_CHARACTERS)
    .join('')
}
