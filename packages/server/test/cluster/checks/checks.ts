/**
 * Runs all checks on a history.
 *
 * @module
 */

import { checkAbsence, checkEmpty, checkFlaps } from './check-absence.ts'
import { checkCancels } from './check-cancel.ts'
import { checkDeath } from './check-death.ts'
import {
  checkAgreement,
  checkIsolation,
  checkLinks,
  checkQueues,
  checkQuiet,
  checkWatchers,
} from './check-peace.ts'
import { checkLatest } from './check-latest.ts'
import type { History } from '../world/history.ts'
import type { Checker, CheckOptions, Violation } from './violation.ts'

const CHECKERS: readonly Checker[] = [
  checkAgreement,
  checkAbsence,
  checkEmpty,
  checkFlaps,
  checkDeath,
  checkCancels,
  checkLatest,
  checkWatchers,
  checkQuiet,
  checkIsolation,
  checkLinks,
  checkQueues,
  ({ findings }) => findings.map((finding) => ({ ...finding, invariant: 'scenario' })),
]

/** Returns all violations in order of time. */
export function violationsOf(history: History, options: CheckOptions): Violation[] {
  return CHECKERS.flatMap((check) => check(history, options)).sort(
    (left, right) => left.atMs - right.atMs,
  )
}
