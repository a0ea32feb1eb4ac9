/**
 * Reads the aliases of an instance: the names in Eureka's `vipAddress` and `secureVipAddress` that
 * are not just another spelling of the service name. They are read from the fact `foreign`, where
 * every release has stored them.
 *
 * @module
 */

import { escapeName, foldName } from '@rollcall/protocol'
import {
  foreignFact,
  foreignFields,
  isForeignOf,
  mayHaveField,
  TextFields,
  type Aliases,
  type ShownInstance,
} from '../instances/index.ts'

/** The field of `foreign` that lists the aliases that `withoutAliases` has removed. */
const OMITTED = 'omittedAliases'

/** Each of these fields contains a comma-separated list of names. */
const VIPS = new TextFields(['vipAddress', 'secureVipAddress'])
const NONE: readonly string[] = Object.freeze([])

export const ALIASES: Aliases = {
  of: aliasesOf,
  omittedIn: omittedAliasesOf,
  foundBy: 'Eureka, Consul and DNS',
}

/** Returns the aliases of an instance in their stored (escaped) form. */
export function aliasesOf(service: string, foreign: string): readonly string[] {
  if (!isForeignOf('eureka', foreign)) return NONE
  let aliases = NONE
  for (const list of VIPS.read(foreign)) {
    if (list === service) continue
    const names = list.split(',').map((name) => escapeName(name.trim()))
    const others = names.filter((name) => name !== '' && foldName(name) !== foldName(service))
    if (others.length > 0) aliases = [...new Set([...aliases, ...others])]
  }
  return aliases
}

/**
 * Whether clients of other protocols find an instance under an alias. Releases that stored no registrant
 * did not check the right for an alias either, so their aliases count only in Eureka.
 */
export function hasAlias({ service, record: { content } }: ShownInstance, name: string): boolean {
  if (content.registrant === '') return false
  return aliasesOf(service.name, content.foreign).some((one) => foldName(one) === foldName(name))
}

/**
 * Returns the fact `foreign` with the given aliases removed and listed in `omittedAliases`. The
 * aliases must be in their stored (escaped) form. A VIP field is kept even if it becomes empty,
 * because some clients cannot read a list in which one instance lacks the field.
 */
export function withoutAliases(foreign: string, omitted: readonly string[]): string {
  const names = new Set(omitted)
  const isKept = (name: string): boolean => !names.has(escapeName(name.trim()))
  const rest = VIPS.replace(foreign, (list) => list.split(',').filter(isKept).join(','))
  return foreignFact('eureka', { ...foreignFields('eureka', rest), [OMITTED]: omitted })
}

/** Returns the stored names that `withoutAliases` has removed. */
export function omittedAliasesOf(foreign: string): readonly string[] {
  const names = mayHaveField(foreign, OMITTED) && foreignFields('eureka', foreign)?.[OMITTED]
  return Array.isArray(names) ? names.filter((name) => typeof name === 'string') : NONE
}
