/**
 * Finds the characters that pasting or an input method (IME) adds unnoticed. The APIs store such text
 * unchanged, so forms and commands only warn about it.
 *
 * @module
 */

/** Why a text is probably not what its author meant. */
export interface TextDoubt {
  /** Continues a sentence whose subject is the text, and has no full stop. */
  readonly reason: string
  readonly suggestion?: string | undefined
}

/** Invisible characters, except for joiners, which Persian and emoji need. */
const INVISIBLE = /[\u00ad\u200b\u200e\u200f\u202a-\u202e\u2060\u2066-\u2069\ufeff]/g
const UNUSUAL_SPACE = /[\u00a0\u2000-\u200a\u202f\u205f\u3000]/g
const FULL_WIDTH = /[\uff01-\uff5e]/g

/** Removes invisible characters, and the whitespace at both ends. */
export function trimmedName(name: string): string {
  return name.replaceAll(INVISIBLE, '').trim()
}

/** Replaces the characters that look like ASCII, and removes invisible characters. */
export function withoutLookAlikes(text: string): string {
  return text
    .replaceAll(INVISIBLE, '')
    .replaceAll(UNUSUAL_SPACE, ' ')
    .replaceAll(FULL_WIDTH, (character) => character.normalize('NFKC'))
    .replaceAll(/[\u2010-\u2013\u2212]/g, '-')
    .replaceAll(/[“”]/g, '"')
    .replaceAll(/[‘’]/g, "'")
    .replaceAll('。', '.')
    .replaceAll('、', ',')
}

/** Doubts a text that has invisible characters, or whitespace at either end. */
export function paddingDoubt(text: string): TextDoubt | undefined {
  const trimmed = trimmedName(text)
  if (trimmed === text) return undefined
  const suggestion = trimmed || undefined
  if (text.search(INVISIBLE) >= 0) return { reason: 'contains an invisible character', suggestion }
  return { reason: `${/^\s/.test(text) ? 'starts' : 'ends'} with whitespace`, suggestion }
}

/** Like `paddingDoubt`, for each segment of a key. */
export function keyDoubt(key: string): TextDoubt | undefined {
  const suggestion = key.split('/').map(trimmedName).join('/')
  if (suggestion === key) return undefined
  return {
    reason: paddingDoubt(key)?.reason ?? 'has whitespace beside a slash',
    suggestion: suggestion || undefined,
  }
}

/** Returns a warning such as `The key "a " ends with whitespace. Did you mean "a"?` */
export function doubtText(
  subject: string,
  text: string,
  { reason, suggestion }: TextDoubt,
): string {
  const question = suggestion === undefined ? '' : ` Did you mean ${visiblyQuoted(suggestion)}?`
  return `${subject} ${visiblyQuoted(text)} ${reason}.${question}`
}

/** Quotes a text, and shows invisible characters and unusual spaces as in `<U+00A0>`. */
export function visiblyQuoted(text: string): string {
  const visible = (character: string): string => `<${codePointText(character)}>`
  return JSON.stringify(text.replaceAll(INVISIBLE, visible).replaceAll(UNUSUAL_SPACE, visible))
}

export function codePointText(character: string): string {
  return `U+${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`
}
