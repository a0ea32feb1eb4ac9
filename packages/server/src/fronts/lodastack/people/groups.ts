/**
 * Groups define who receives an alarm. They grant no rights: their `items` are only stored.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import { OWN_TYPES, type Operations, type Properties } from '../../../operations/index.ts'
import type { FormFields } from '../../shared/requests/form-fields.ts'
import { commaItemsOf } from '../bodies.ts'
import { DEVELOPERS, groupName, OPERATORS } from '../ns.ts'

/** Every namespace has these groups. They are empty until they have a record. */
export const STANDARD_GROUPS: readonly string[] = [DEVELOPERS, OPERATORS]

/**
 * Restricts usernames, since the event service puts them unescaped into URLs and in front of a mail
 * domain.
 */
const USERNAME = /^[^\s,&#%+;?\p{C}]{1,128}$/u

export interface PeopleGroup {
  readonly gname: string
  readonly managers: readonly string[]
  readonly members: readonly string[]
  readonly items: readonly string[]
}

export function peopleGroupOf(
  gname: string,
  { managers = '', members = '', items = '' }: Properties = {},
): PeopleGroup {
  return {
    gname,
    managers: commaItemsOf(managers),
    members: commaItemsOf(members),
    items: commaItemsOf(items),
  }
}

/** Reads a username and converts it to lowercase. Throws `invalid_argument`. */
export function usernameOf(text: string, field: string): string {
  if (USERNAME.test(text)) return text.toLowerCase()
  const rule = '1 to 128 characters without spaces and any of , & # % + ; ?'
  throw invalidArgument(`${field} has an invalid username; use ${rule}.`, { field })
}

/** Reads a list of users, and returns it as it is stored. Throws `invalid_argument`. */
export function usersIn(fields: FormFields, field: string): string {
  return commaItemsOf(fields.text(field).toLowerCase())
    .map((name) => usernameOf(name, field))
    .join(',')
}

/**
 * Returns the initial groups of a new namespace. If the request has no `ops`, a creator with a
 * token other than the root token becomes the manager of the operators' group.
 */
export function firstGroups(
  ns: string,
  fields: FormFields,
  { by, principal }: Operations['caller'],
): ReadonlyMap<string, readonly Properties[]> {
  const creator = by === 'token' && principal !== 'root' ? principal.toLowerCase() : ''
  const groups = [
    { name: OPERATORS, managers: usersIn(fields, 'ops') || creator },
    { name: DEVELOPERS, managers: usersIn(fields, 'devs') },
  ]
    .filter(({ managers }) => managers !== '')
    .map((group) => ({ ...group, gname: groupName(ns, group.name) }))
  return new Map(groups.length > 0 ? [[OWN_TYPES.group, groups]] : [])
}
