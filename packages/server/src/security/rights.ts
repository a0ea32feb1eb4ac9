/**
 * Policies and rights with digests, by which a node recognizes equal ones. The decision itself is in
 * `protocol`, since the dashboard makes it too.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { Policy as BarePolicy, Rights as BareRights, type AccessRule } from '@rollcall/protocol'

export type { Need } from '@rollcall/protocol'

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

/** The SHA-256 of a text, or of the JSON of another value. */
export function digestOf(value: unknown): string {
  const text = typeof value === 'string' ? value : JSON.stringify(value)
  return createHash('sha256').update(text).digest('hex')
}
