/**
 * Repeats an operator's change of the members while it is refused for a reason that passes by itself.
 *
 * @module
 */

import { hasCode } from '@rollcall/protocol'
import { pause, type Clock } from '@rollcall/runtime'

/**
 * Longer than an election, and than the five seconds for which etcd refuses changes after a member has
 * connected. Shorter than the default timeout of clients, so that they get the reason of a refusal.
 */
const PASSES_WITHIN_MS = 8_000
/** How long a change may wait for its turn if many changes are requested at once. */
const QUEUED_MAX_MS = 20_000
const RETRY_AFTER_MS = 500

/** `change` must repeat its checks at each call, since an unanswered attempt may have succeeded. */
export async function retryChange<T>(change: () => Promise<T>, clock: Clock): Promise<T> {
  const startMs = clock.monotonicMs()
  for (;;) {
    try {
      return await change()
    } catch (error) {
      if (!hasCode(error, 'unavailable')) throw error
      const elapsedMs = clock.monotonicMs() - startMs
      const isQueued = error.details['reason'] === 'change_in_progress'
      if (elapsedMs >= (isQueued ? QUEUED_MAX_MS : PASSES_WITHIN_MS)) throw error
      await pause(clock, RETRY_AFTER_MS)
    }
  }
}
