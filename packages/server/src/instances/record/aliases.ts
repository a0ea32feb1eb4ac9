/**
 * The other names of an instance: Eureka's `vipAddress` and `secureVipAddress`, where they are no
 * spelling of its service. They are read from the fact `foreign`, where every release has stored them.
 *
 * @module
 */

import { escapeName, foldName } from '@rollcall/protocol'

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
