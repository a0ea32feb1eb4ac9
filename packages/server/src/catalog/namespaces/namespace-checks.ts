/**
 * Checks of the fields of a namespace.
 *
 * @module
 */

import { checkLimit, invalidArgument } from '@rollcall/protocol/errors'
import type { CatalogCore } from '../catalog-core.ts'
import { NAMESPACE_LIMITS } from '../limits.ts'
import { compilePattern } from '../patterns/patterns.ts'
import { checkText } from '../refusals.ts'
import type { NamespaceKind } from './namespace-record.ts'

type Releases = Pick<CatalogCore, 'hasEarlierRelease'>

/** Allows lowercase or caseless letters and digits, each with its combining marks, and dashes. */
const NAME = /^(?:[\p{Ll}\p{Lm}\p{Lo}\p{Nd}\p{Nl}]\p{M}*|-)+$/u
const INVISIBLE = /\p{Default_Ignorable_Code_Point}/u
/** Ordinary vowels of Thai and Lao, although NFKC splits them. */
const SPLIT_VOWELS = /[\u0e33\u0eb3]/g
/** The names that releases before 0.4.0 allow. */
const EARLIER_NAME = /^[a-z0-9-]+$/

/** Returns the name as it is stored: in NFC, so that it has one spelling. */
export function checkNamespaceName(core: Releases, given: string): string {
  const { nameCharacters } = NAMESPACE_LIMITS
  const name = given.normalize()
  const { length } = Array.from(name)
  checkLimit('namespace name characters', nameCharacters, length)
  if (!NAME.test(name) || INVISIBLE.test(name)) {
    const message = `The name "${name}" must have 1 to ${nameCharacters} lowercase letters of any script, digits and dashes.`
    throw invalidArgument(message, { field: 'name' })
  }
  const letters = name.replace(SPLIT_VOWELS, '-')
  if (letters !== letters.normalize('NFKC')) {
    const message = `The name "${name}" has variants of characters, such as full-width ones; write "${name.normalize('NFKC')}".`
    throw invalidArgument(message, { field: 'name' })
  }
  if (!EARLIER_NAME.test(name)) checkUpgraded(core, 'name', 'A name can have only a-z, 0-9 and -')
  return name
}

/**
 * Throws if a node that shares the catalog runs a release before 0.4.0. `rule` describes the
 * restriction that applies until the last node is upgraded.
 */
export function checkUpgraded(core: Releases, field: string, rule: string): void {
  if (!core.hasEarlierRelease()) return
  const message = `${rule} while a node runs a release before 0.4.0; finish the upgrade.`
  throw invalidArgument(message, { field })
}

export function checkKind(kind: NamespaceKind): void {
  if (kind === 'leaf' || kind === 'inner') return
  throw invalidArgument('The kind of a namespace must be leaf, or inner for a branch.', {
    field: 'kind',
  })
}

/** An empty pattern would match every hostname, so it counts as no pattern. */
export function checkMatch(match: string | null | undefined): string | undefined {
  if (match === null || match === undefined || match === '') return undefined
  compilePattern(match, 'match')
  return match
}

export function checkComment(comment: string): void {
  checkText('comment', comment, NAMESPACE_LIMITS.commentBytes)
}

export function checkDepth(depth: number): void {
  checkLimit('namespace levels', NAMESPACE_LIMITS.depth, depth)
}
