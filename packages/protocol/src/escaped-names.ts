/**
 * Stores any name of another protocol as a name of the native grammar, reversibly.
 *
 *      pay-订单 v2   ⇄   pay-:_:rkyggl00w:v2
 *
 * Each run of characters that the grammar rejects becomes `:_:`, their codes, and `:` unless the name
 * ends there. A code is a UTF-16 unit in base 36: three digits below U+A200, which includes Chinese
 * and Japanese, and else `z` and three digits.
 *
 * The encoding of a character depends only on the characters before it. So the escape of a prefix
 * is a prefix of the escape, and rights and filters by prefix work on stored names.
 *
 * @module
 */

import { LIMITS } from './limits.ts'
import { isName } from './names.ts'

const ESCAPE = ':_:'
const RADIX = 36
const DIGITS = 3
/** The first unit whose code would start with `w`. */
const WIDE_FROM = 0xa200

/**
 * Matches the characters to escape. These include a base-36 digit after `ESCAPE`, which would be
 * read as a code, and the dot of the reserved prefix `infra.`.
 */
const REJECTED = /(?:[^A-Za-z0-9._:/-]|^\/|(?<=\.|^infra)\.|(?<=:_:)[0-9a-z])+/g
const RUN = /:_:([0-9a-z]+):?/g
const CODE = /(z?)([0-9a-z]{3})/g
/** Characters that control a terminal or cannot be seen, and spaces that cannot be counted. */
const UNREADABLE = /\p{C}|(?! )\p{Z}|^ | $| {2}/u
/** A name in a sentence, without the punctuation after it. */
const WORD = /[\w.:/-]*[\w/-]/g

/**
 * Returns the name under which `original` is stored. A valid name stays as it is, unless it is the
 * escape of another name. Check the result with `isName`: it may be empty or too long.
 */
export function escapeName(original: string): string {
  if (isName(original) && originalName(original) === original) return original
  return original.replace(REJECTED, (run: string, at: number) => {
    const end = at + run.length < original.length ? ':' : ''
    return `${ESCAPE}${run.split('').map(codeOf).join('')}${end}`
  })
}

/**
 * The reverse of `escapeName`. A text that `escapeName` cannot have produced is returned unchanged.
 */
export function originalName(stored: string): string {
  if (!stored.includes(ESCAPE) || stored.length > LIMITS.nameMaxLength) return stored
  const original = stored.replace(RUN, (_run, codes: string) => codes.replace(CODE, unitOf))
  return original !== stored && escapeName(original) === stored ? original : stored
}

/** Returns the stored name for what a person has typed, which may be either form. */
export function storedName(typed: string): string {
  return isName(typed) ? typed : escapeName(typed)
}

/**
 * Returns the name to display: the original name if it is readable and `storedName` maps it back to
 * `stored`, and otherwise `stored`.
 */
export function shownName(stored: string): string {
  const original = originalName(stored)
  return original === stored || isName(original) || UNREADABLE.test(original) ? stored : original
}

/** Applies `shownName` to the names in a sentence, also in `ENV/ZONE`. */
export function withShownNames(text: string): string {
  if (!text.includes(ESCAPE)) return text
  return text.replace(WORD, (word) =>
    originalName(word) === word ? word.split('/').map(shownName).join('/') : shownName(word),
  )
}

/**
 * Returns a key that is equal for all stored names that some protocol treats as the same name.
 * Eureka and Consul ignore case. DNS also treats `.`, `_`, `:` and `/` as `-`, since many resolvers
 * accept only `-`.
 */
export function foldName(stored: string): string {
  const name = stored.includes(ESCAPE) ? escapeName(originalName(stored).toUpperCase()) : stored
  return name.toLowerCase().replace(/[._:/]/g, '-')
}

/**
 * Returns the folded suffixes of a name with several DNS labels: `api-eu` and `eu` for
 * `pay.api.eu`. A resolver may query each suffix before the whole name. A part of more than 63
 * characters takes several labels.
 */
export function foldedEnds(name: string): string[] {
  return [...name.matchAll(/[^.]{1,63}/g)].slice(1).map(({ index }) => foldName(name.slice(index)))
}

function codeOf(character: string): string {
  const unit = character.charCodeAt(0)
  const digits = (unit % WIDE_FROM).toString(RADIX).padStart(DIGITS, '0')
  return unit < WIDE_FROM ? digits : `z${digits}`
}

function unitOf(_code: string, wide: string, digits: string): string {
  return String.fromCharCode(Number.parseInt(digits, RADIX) + (wide === '' ? 0 : WIDE_FROM))
}
