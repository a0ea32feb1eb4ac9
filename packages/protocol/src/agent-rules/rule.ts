/**
 * A rule of the agent: which listeners it matches, and how they are registered.
 *
 * @module
 */

import type { Check } from '../services/check.ts'

export const RULE_LIMITS = {
  rulesInFile: 1_000,
  /** The most values in one condition. */
  values: 64,
  patternLength: 256,
  /** The limits for tags and metadata leave room for the entries that the agent adds. */
  tags: 32,
  metadataPairs: 32,
  metadataBytes: 1_024,
  /** The total size of a resource's properties. */
  resourceBytes: 8_192,
} as const

export const TEXT_CONDITIONS = ['program', 'command', 'user', 'unit', 'container'] as const

/**
 * A listener must match every condition, with any one of the condition's values. Texts may contain
 * the wildcard `*`.
 */
export type Conditions = Partial<Record<(typeof TEXT_CONDITIONS)[number], readonly string[]>> & {
  readonly port?: readonly (readonly [first: number, last: number])[]
}

export type RuleCheck =
  | Check
  | (Pick<Check, 'intervalMs' | 'timeoutMs' | 'failures' | 'successes'> & {
      readonly target?: never
      readonly command: readonly [string, ...string[]]
    })

export interface AgentRule {
  /** Where it is written: `FILE:LINE`, or the namespace and id of a resource. */
  readonly place: string
  /** True if the rule comes from a resource, whose author has no rights on the machine. */
  readonly isRemote: boolean
  readonly match: Conditions
  readonly ignore?: boolean
  readonly name?: string
  readonly scheme?: string
  readonly tags?: readonly string[]
  readonly metadata?: Readonly<Record<string, string>>
  readonly ttlMs?: number
  readonly checks?: readonly RuleCheck[]
}
