/**
 * A cause is what a rule of the diagnosis returns: one problem, and the checks that it makes fail.
 *
 * @module
 */

import type { CheckName } from '../cluster/checks.ts'
import { spanText } from './phrases.ts'

export interface Cause {
  readonly check: CheckName
  readonly message: string
  /** The nodes that the message calls "this node". */
  readonly nodes?: readonly string[]
  readonly affects?: readonly CheckName[]
  /** Whether the state may be intended, or has not lasted long enough to be a risk. */
  readonly isNote?: boolean
}

/** Makes a cause a note until it has lasted for `graceMs`, so that a rolling restart raises no alarm. */
export function onceLasting(cause: Cause, forMs: number, graceMs: number): Cause {
  if (forMs >= graceMs) return cause
  const message = `${cause.message} This counts as a risk once it has lasted for ${spanText(graceMs)}.`
  return { ...cause, message, isNote: true }
}
