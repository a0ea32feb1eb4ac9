/**
 * Removes passwords and vault values from the variables of an Ansible host.
 *
 * @module
 */

import { isObject } from '@rollcall/protocol'

export type Variables = Readonly<Record<string, unknown>>

/** Matches a name whose words are separated by `_`. */
const SECRET_NAME =
  /pass(?:wd|word|phrase)|(?:^|_)(?:pwd|psk|secrets?|credentials?|(?:api|access|private)_?keys?)\d*(?:_|$)|(?:(?<!by)pass|pw|tokens?|webhooks?)\d*(?:_|$)|(?:(?<!pub|public_)key|(?<!(?:use|enable)_o)auth|(?<!lets)encrypt|community)\d*$|^vault_/i
/** A vault value, a private key, or a URL, an assignment or a command with a password. */
export const SECRET_TEXT =
  /^\s*\$ANSIBLE_VAULT;|PRIVATE KEY-----|:\/\/[^\s/:@]*:[^\s/@]+@|(?:passw(?:or)?d|secret|token)=\S|sshpass\s/i
const NAMES_SHOWN = 30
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
  if (isSecretName(name)) return true
  if (typeof value === 'string') return SECRET_TEXT.test(value)
  // A list of environment variables has entries such as `{ name: DB_PASSWORD, value: … }`.
  return isObject(value) && 'value' in value && isSecretName(String(value['name']))
}

export function isSecretName(name: string): boolean {
  const words = name.replaceAll(/(?<=[a-z])(?=[A-Z])|[\s.-]/g, '_')
  return SECRET_NAME.test(words) || /密码|口令/.test(name)
}

export function omissionNote(omitted: ReadonlySet<string>): string {
  return `These variables look like passwords or vault values, and are left out: ${namesText([...omitted])}.`
}

/** Ansible decrypts whole files before it lists their variables. */
export function decryptionNote(kept: readonly string[]): string {
  return `These variables become properties: ${namesText(kept)}. Values from an encrypted file cannot be recognized; drop a secret with --map NAME=.`
}

export function namesText(names: readonly string[]): string {
  const shown = names.slice(0, NAMES_SHOWN).map((name) => `"${name}"`)
  return `${shown.join(', ')}${names.length > NAMES_SHOWN ? ' and more' : ''}`
}
