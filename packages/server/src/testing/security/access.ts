/**
 * Access files for tests, in which the token of a principal is its name.
 *
 * @module
 */

import type { AccessRule } from '@rollcall/protocol'
import { hashToken, parseAccessFile, type AccessList } from '../../security/index.ts'

/**
 * Gives each principal a policy of its own. `anonymous` has no token. A JWT of `issuer` has the
 * principals that its `groups` name.
 */
export function accessText(
  rules: Readonly<Record<string, readonly Omit<AccessRule, 'policy'>[]>>,
  issuer?: { readonly url: string },
): string {
  const principals = Object.keys(rules).map((name) => {
    const tokens = name === 'anonymous' ? [] : [hashToken(name)]
    const claims = issuer && name !== 'anonymous' ? [{ issuer: 'idp', groups: name }] : undefined
    return [name, { tokens, claims, policies: [`of-${name}`] }] as const
  })
  const policies = Object.entries(rules).map(([name, own]) => [`of-${name}`, own] as const)
  return JSON.stringify({
    issuers: issuer && { idp: { url: issuer.url, audience: 'rollcall' } },
    principals: Object.fromEntries(principals),
    policies: Object.fromEntries(policies),
  })
}

/** Gives principals of `accessText` their limits. */
export function withLimits(text: string, limits: Readonly<Record<string, object>>): string {
  const file = JSON.parse(text) as { principals: Record<string, object> }
  for (const [name, own] of Object.entries(limits))
    file.principals[name] = { ...file.principals[name], limits: own }
  return JSON.stringify(file)
}

/** The part of a call that makes it one of a principal of `accessText`. */
export function as(principal: string): { readonly headers: Readonly<Record<string, string>> } {
  return { headers: { authorization: `Bearer ${principal}` } }
}

/** An access file without a disk. */
export class ChangingAccess {
  current: AccessList
  readonly #listeners: ((current: AccessList) => void)[] = []

  constructor(text: string) {
    this.current = parseAccessFile('access.yaml', text)
  }

  onChange(listener: (current: AccessList) => void): void {
    this.#listeners.push(listener)
  }

  write(text: string): void {
    this.current = parseAccessFile('access.yaml', text)
    for (const listener of this.#listeners) listener(this.current)
  }
}

/** The limits of the node of a harness, of which principals have shares. */
export const NODE_LIMITS = {
  instancesMax: 2_000_000,
  persistentMax: 100,
  watchersMax: 1_000,
  memoryBytes: 2 ** 30,
}
