/**
 * Writes that depend on the view. After a conflict, the write waits until the view has the other
 * change, and tries again.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import { exponentialDelayMs } from '@rollcall/runtime'
import type { CatalogCore } from '../catalog-core.ts'
import type { Commit } from '../engine.ts'
import { LOST_RACES_MAX } from '../limits.ts'

/** The result of a commit whose compares failed. */
export class Lost {
  /** The revision at which the compares failed. */
  readonly revision: number

  constructor(revision: number) {
    this.revision = revision
  }
}

/**
 * The base delay of the exponential backoff. Backoff starts after the second conflict, because
 * waiting for the view already delays the first retry.
 */
const PAUSE_MS = 4

/**
 * Retries a write until its commit succeeds. Each attempt reads the view again. Rejects with
 * `revision_conflict` after five conflicts, or after `lossesMax` conflicts if given. `what` names
 * the object in the error message.
 */
export async function untilWon<Answer>(
  core: CatalogCore,
  subject: string | { readonly what: string; readonly lossesMax: number },
  attempt: () => Promise<Answer | Lost>,
): Promise<Answer> {
  const { clock, random } = core.options
  const { what, lossesMax } =
    typeof subject === 'string' ? { what: subject, lossesMax: LOST_RACES_MAX } : subject
  for (let losses = 1; ; losses += 1) {
    const expected = core.view.revision
    const answer = await attempt()
    if (!(answer instanceof Lost)) return answer
    if (losses === lossesMax) throw lostTooOften(what, expected, answer.revision)
    await core.waitForView(answer.revision)
    const longestMs = exponentialDelayMs(losses, {
      firstMs: PAUSE_MS,
      maxMs: PAUSE_MS * 2 ** (LOST_RACES_MAX - 1),
    })
    if (losses > 1) await clock.sleep(random() * longestMs, core.stopping.signal)
  }
}

/** Returns the revision, or `Lost` if a compare failed. */
export async function commitOrLose(core: CatalogCore, commit: Commit): Promise<number | Lost> {
  const { revision, succeeded } = await core.commit(commit)
  return succeeded ? revision : new Lost(revision)
}

function lostTooOften(key: string, expected: number, actual: number): RegistryError {
  const message = `"${key}" was changed by other clients during every attempt; read it again, and retry later.`
  return new RegistryError('revision_conflict', message, { details: { key, expected, actual } })
}
