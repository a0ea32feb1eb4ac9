/**
 * The other names of an instance: Eureka's `vipAddress` and `secureVipAddress`, where they are no
 * spelling of its service. They are read from the fact `foreign`, where every release has stored them.
 *
 * @module
 */

import { escapeName, foldName } from '@rollcall/protocol'
import { foreignFact, foreignFields } from './foreign.ts'

/** The field of the fact that lists the aliases that were removed from it. */
const OMITTED = 'omittedAliases'

/** Much faster than parsing the fact. JSON escapes the quotes in a text, so no text can hide a field. */
const VIPS = /[{,]"(?:vipAddress|secureVipAddress)":("(?:[^"\\]|\\.)*")/g
const NONE: readonly string[] = Object.freeze([])

/** Returns stored names. */
export function aliasesOf(service: string, foreign: string = ''): readonly string[] {
  if (!foreign.startsWith('eureka ')) return NONE
  const own = `"${service}"`
  let aliases = NONE
  // `matchAll` would copy the expression.
  VIPS.lastIndex = 0
  for (let match = VIPS.exec(foreign); match; match = VIPS.exec(foreign)) {
    const list = match[1] ?? own
    if (list === own) continue
    const names = (JSON.parse(list) as string).split(',').map((name) => escapeName(name.trim()))
    const others = names.filter((name) => name !== '' && foldName(name) !== foldName(service))
    if (others.length > 0) aliases = [...new Set([...aliases, ...others])]
  }
  return aliases
}

/**
 * Returns the fact without these aliases, and with a record of them. Takes stored names. A field stays
 * even if it becomes empty, since some clients cannot read a list in which one instance lacks it.
 */
export function withoutAliases(foreign: string, omitted: readonly string[]): string {
  const names = new Set(omitted)
  // The same expression as in `aliasesOf`, which also finds such a field in the metadata of Amazon.
  const rest = foreign.replace(VIPS, (field, list: string) => {
    const sent = (JSON.parse(list) as string).split(',')
    const kept = sent.filter((name) => !names.has(escapeName(name.trim())))
    return field.slice(0, -list.length) + JSON.stringify(kept.join(','))
  })
  return foreignFact('eureka', { ...foreignFields('eureka', rest), [OMITTED]: omitted })
}

/** Returns the stored names that `withoutAliases` has removed. */
export function omittedAliasesOf(foreign: string): readonly string[] {
  const names = foreign.includes(OMITTED) && foreignFields('eureka', foreign)?.[OMITTED]
  return Array.isArray(names) ? names.filter((name) => typeof name === 'string') : NONE
}
