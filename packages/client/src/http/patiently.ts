/**
 * Waits for a registry that is unreachable when a long-running command starts.
 *
 * @module
 */

import { systemClock } from '@rollcall/runtime'
import { mayPass } from './problems.ts'

/**
 * Retries `ask` every second while it fails with a transient error. Resolves to undefined if
 * `signal` aborts.
 */
export async function patiently<Result>(
  ask: () => Promise<Result>,
  signal: AbortSignal,
  note: (error: unknown) => void,
): Promise<Result | undefined> {
  do {
    try {
      return await ask()
    } catch (error) {
      if (signal.aborted) break
      if (!mayPass(error)) throw error
      note(error)
    }
  } while (await systemClock.sleep(1_000, signal))
  return undefined
}
