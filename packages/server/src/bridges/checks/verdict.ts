/**
 * Decides what a node publishes about an instance, given the node's own results. Pure.
 *
 * The first node always runs the checks. When they fail, it asks the second node, whose results
 * then decide until the checks pass on the first node again. So a single node that cannot reach a
 * target does not change the status.
 *
 * @module
 */

import { UNCHECKED, type Health } from '@rollcall/checks'
import type { Checker, CheckState } from '../../instances/index.ts'

export interface CheckVerdict {
  readonly health: Health
  readonly checker: Checker
  readonly second?: string
  /** The states of the reported checks, from the first node. Default: those in the record. */
  readonly reported?: readonly CheckState[]
}

/**
 * The availability of the second node. `none`: there is no second node. `silent`: it has not
 * answered in time.
 */
export type SecondAnswer = 'present' | 'silent' | 'none'

export function needsSecond({ checker }: CheckVerdict): boolean {
  return checker === 'asked' || checker === 'second'
}

export function verdictOfFirst(
  published: CheckVerdict,
  own: Health,
  second: SecondAnswer,
): CheckVerdict {
  if (own.status === 'starting') {
    return published.health.status === 'starting' ? { health: own, checker: 'home' } : published
  }
  if (own.status === 'up' || second === 'none') return { health: own, checker: 'home' }
  if (published.checker === 'second') return published
  return { health: second === 'silent' ? own : published.health, checker: 'asked' }
}

/**
 * Returns `own` with the status `down` if a check has failed but has not yet reached its failure
 * threshold. Otherwise returns undefined.
 */
export function asConfirmedDown(own: Health): Health | undefined {
  const parts = own.parts?.map((part) => asConfirmedDown(part) ?? part)
  if (own.status !== 'starting') return undefined
  const hasFailed =
    parts?.some(({ status }) => status === 'down') ?? own.reason !== UNCHECKED.reason
  return hasFailed ? { ...own, status: 'down', ...(parts && { parts }) } : undefined
}

export function verdictOfSecond(published: CheckVerdict, own: Health, node: string): CheckVerdict {
  return own.status === 'starting' ? published : { health: own, checker: 'second', second: node }
}
