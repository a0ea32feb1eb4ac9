/**
 * Policies and rights with digests, which let a node recognize equal policies and rights. The
 * access decision itself is in `protocol`, since the dashboard makes it too.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import {
  Policy as BarePolicy,
  Rights as BareRights,
  type AccessRule,
  type Area,
  type Need,
} from '@rollcall/protocol'

export class Policy extends BarePolicy {
  /** Equal for equal rules. */
  readonly digest: string

  constructor(rules: readonly AccessRule[]) {
    super(rules)
    this.digest = digestOf(rules.map((rule) => [rule.area, rule.prefix, rule.env, rule.may]))
  }
}

export class Rights extends BareRights {
  /** Equal for rights with equal rules, also after the file was read again. */
  readonly digest: string

  constructor(policies: readonly Policy[], others: readonly Rights[] = []) {
    super(policies, others)
    this.digest = digestOf(
      [...new Set([...policies, ...others].map(({ digest }) => digest))].sort(),
    )
  }
}

/** Returns the SHA-256 of a text or of bytes, or of the JSON of another value. */
export function digestOf(value: unknown): string {
  const isRaw = typeof value === 'string' || value instanceof Uint8Array
  const input = isRaw ? value : JSON.stringify(value)
  return createHash('sha256').update(input).digest('hex')
}

const NOUNS: Readonly<Partial<Record<Area, string>>> = {
  services: 'service',
  keys: 'key',
  namespaces: 'namespace',
  coordination: 'lock, election or group',
  sentinel: 'Sentinel app',
}

/** Says which right a call needs, in words that complete "may …" or "may not …". */
export function describeNeed({ area, may, name, env, below }: Need): string {
  const noun = NOUNS[area]
  if (noun === undefined) return `${may} in the area ${area}`
  const quoted = JSON.stringify(name)
  const inEnv = env === undefined ? '' : ` in env ${JSON.stringify(env)}`
  if (below === undefined) return `${may} the ${noun} ${quoted}${inEnv}`
  const start = area === 'namespaces' ? ` from ${quoted} down` : ` that starts with ${quoted}`
  return `${may} ${below === 'all' ? 'every' : 'any'} ${noun}${name === '' ? '' : start}${inEnv}`
}
