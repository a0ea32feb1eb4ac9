/**
 * Repeats a write whose response was lost.
 *
 * Each node remembers the idempotency keys of its own writes, even after a restart. So the write
 * must go to the same node again; another node would apply it a second time.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import { Backoff, messageOf, reasonOf, type Clock, type Random } from '@rollcall/runtime'
import { retryAfterMs, worthAnotherServer } from './problems.ts'

const FIRST_MS = 50
const MAX_MS = 1_000

export interface AskAgainOptions {
  readonly clock: Clock
  readonly random: Random
  /** The deadline, in monotonic time. */
  readonly untilMs: number
  readonly signal: AbortSignal
}

/**
 * Repeats `ask` until the server answers. Throws the error of a definite response, the reason of
 * `signal` when that aborts, or `outcome_unknown` at `untilMs`. `lost` is the error of the first
 * attempt.
 */
export async function askAgain<T>(
  ask: () => Promise<T>,
  lost: RegistryError,
  { clock, random, untilMs, signal }: AskAgainOptions,
): Promise<T> {
  const backoff = new Backoff({ firstMs: FIRST_MS, maxMs: MAX_MS, random })
  let cause: unknown = lost
  for (;;) {
    const waitMs = backoff.nextMs()
    if (clock.monotonicMs() + waitMs >= untilMs) throw outcomeUnknown(cause)
    if (!(await clock.sleep(waitMs, signal))) throw reasonOf(signal)
    try {
      return await ask()
    } catch (error) {
      // A node applies its limits before it reads the idempotency key, so the outcome is still
      // unknown.
      if (signal.aborted || !(worthAnotherServer(error) || retryAfterMs(error))) throw error
      cause = error
    }
  }
}

function outcomeUnknown(cause: unknown): RegistryError {
  const message = `The server may have applied the write, but did not confirm it. Repeat the write with the same idempotency key. Last error: ${messageOf(cause)}`
  return new RegistryError('outcome_unknown', message, { cause })
}
