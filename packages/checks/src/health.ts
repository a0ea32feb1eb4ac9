/**
 * What the results of the checks of one instance mean for its status. No I/O.
 *
 * @module
 */

import { LIMITS } from '@rollcall/protocol'
import type { CheckTiming } from './plan.ts'
import type { Problem } from './problem.ts'

export type Health = (
  | { readonly status: 'up'; readonly warning?: string }
  | { readonly status: 'starting' | 'down'; readonly reason: string }
) & {
  /** The health of each check. Present only if the caller asked for it with `hasParts`. */
  readonly parts?: readonly Health[] | undefined
}

const UP: Health = { status: 'up' }
export const UNCHECKED = { status: 'starting', reason: 'the first check has not ended' } as const

/** The health that follows from one check. */
export interface CheckStanding {
  readonly health: Health
  /** How many results in a row have contradicted `health`. */
  readonly against: number
}

/**
 * Applies a result to a check's standing. A check that is still starting passes with its first
 * success, and fails after `failures` failures in a row.
 */
export function afterResult(
  before: CheckStanding,
  problem: Problem | undefined,
  { failures, successes }: Pick<CheckTiming, 'failures' | 'successes'>,
): CheckStanding {
  if (problem?.isOwnFault === true) return before
  const { health } = before
  const against = before.against + 1
  const reason = problem?.reason.slice(0, LIMITS.statusReasonMaxLength) ?? ''
  if (!problem || problem.isWarning === true) {
    const isTooEarly = health.status === 'down' && against < successes
    if (isTooEarly) return { health, against }
    return { health: problem ? { status: 'up', warning: reason } : UP, against: 0 }
  }
  if (health.status === 'down' || against >= failures) {
    return { health: { status: 'down', reason }, against: 0 }
  }
  return { health: health.status === 'up' ? health : { status: 'starting', reason }, against }
}

/** An instance is up if all of its checks are. */
export function worstOf(healths: readonly Health[]): Health {
  const down = healths.find(({ status }) => status === 'down')
  return down ?? healths.find(({ status }) => status !== 'up') ?? UP
}

export function isSameHealth(a: Health, b: Health): boolean {
  if (a.status !== b.status || healthText(a) !== healthText(b)) return false
  return a.parts?.every((part, at) => isSameHealth(part, b.parts?.[at] ?? b)) ?? true
}

function healthText(health: Health): string | undefined {
  return health.status === 'up' ? health.warning : health.reason
}
