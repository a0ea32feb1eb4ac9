/**
 * The common form of all checks. A check is a pure function that returns a sentence for each risk,
 * with what to do about it.
 *
 * @module
 */

import { CHECKS, type CheckName, type Risk } from '@rollcall/protocol'

/** The sentences of each completed check. */
export type Findings = Partial<Readonly<Record<CheckName, readonly string[]>>>

export interface CheckResults {
  readonly checks: CheckName[]
  readonly risks: Risk[]
}

/** A function that runs some of the checks. */
export type Probe = () => Promise<Findings>

/** Merges the findings of several probes, which may contribute to the same check. */
export function checkedOf(...found: readonly Findings[]): CheckResults {
  const checks = CHECKS.filter((check) => found.some((findings) => findings[check] !== undefined))
  const risks = checks.flatMap((check) =>
    found.flatMap((findings) => findings[check] ?? []).map((message) => ({ check, message })),
  )
  return { checks, risks }
}
