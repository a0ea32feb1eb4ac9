/**
 * Removes passwords and vault values from the variables of an Ansible host.
 *
 * @module
 */

import { isObject } from '@rollcall/protocol'

export type Variables = Readonly<Record<string, unknown>>

/** Matches a name whose words are separated by `_`. */
const SECRET_NAME =
  /pass(?:wd|word|phrase)|(?:^|_)(?:pass|pwd?|psk|secrets?|tokens?|credentials?|(?:api|access|private)_?key)\d*(?:_|$)|^vault_/i
/** A vault value, a private key, or a URL with a password. */
const SECRET_TEXT = /^\s*\$ANSIBLE_VAULT;|PRIVATE KEY-----|:\/\/[^\s/:@]*:[^\s/@]+@/
const NAMES_SHOWN = 10
/** Ends the recursion in an inventory. Reading a row refuses a value that is nested this deeply. */
export const DEPTH_MAX = 64

/** Replaces the objects in which Ansible wraps unsafe texts and vault values with texts, and lists with objects. */
export function withoutWrappers(value: unknown, depth = 0): unknown {
  if (typeof value !== 'object' || value === null || depth > DEPTH_MAX) return value
  if ('__ansible_vault' in value) return '$ANSIBLE_VAULT;'
  if ('__ansible_unsafe' in value) return value['__ansible_unsafe']
  const parts = Object.entries(value).map(([name, part]) => [
    name,
    withoutWrappers(part, depth + 1),
  ])
  return Object.fromEntries(parts)
}

/** Adds the names of the removed variables to `omitted`. */
export function withoutSecrets(variables: Variables, omitted: Set<string>, depth = 0): Variables {
  const kept = Object.entries(variables).flatMap(([name, value]): [string, unknown][] => {
    if (isSecret(name, value)) {
      omitted.add(name)
      return []
    }
    const isNested = isObject(value) && depth < DEPTH_MAX
    return [[name, isNested ? withoutSecrets(value, omitted, depth + 1) : value]]
  })
  return Object.fromEntries(kept)
}

function isSecret(name: string, value: unknown): boolean {
  const words = name.replaceAll(/(?<=[a-z])(?=[A-Z])|[\s.-]/g, '_')
  return (
    SECRET_NAME.test(words) ||
    /密码|口令/.test(name) ||
    (typeof value === 'string' && SECRET_TEXT.test(value))
  )
}

export function omissionNote(omitted: ReadonlySet<string>): string {
  const shown = [...omitted].slice(0, NAMES_SHOWN).map((name) => `"${name}"`)
  const more = omitted.size > NAMES_SHOWN ? ' and more' : ''
  return `Passwords and vault values were left out: ${shown.join(', ')}${more}.`
}
