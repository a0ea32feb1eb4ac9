/**
 * Blocking queries: a read with `index` waits until its result differs from the result that had
 * that index.
 *
 * @module
 */

import { tryOr, type Later } from '@rollcall/runtime'
import type { PlainAnswer } from '../../http/frequent-calls.ts'
import type { WaitingRequest } from '../../http/waiting.ts'
import type { ConsulOptions } from './options.ts'
import type { Query } from './query.ts'

/**
 * How long a query waits if the node cannot relate the query's index to its own state. The node may
 * be about to receive the change that the client has seen, and a client that alternates between
 * nodes that disagree must not spin.
 */
export const UNPLACED_WAIT_MS = 250

export interface BlockingResult {
  /**
   * Returns the answer with its index headers. It is not a getter, since V8 would then keep the
   * request in memory until a full garbage collection.
   */
  answer(): Later<PlainAnswer>
  /** How the result relates to the index of the query. `unplaced`: the client may be ahead of this node. */
  readonly since: 'same' | 'changed' | 'unplaced'
}

export interface BlockingRead {
  /**
   * Reads the result. It runs at the start and after each wake-up, so it must be cheap if nothing
   * has changed.
   */
  read(): BlockingResult
  /** Calls `wake` after each change that may matter, never during this call. Returns a function that unsubscribes. */
  listen(wake: () => void): () => void
}

export interface BlockingQuery {
  readonly query: Pick<Query, 'index' | 'waitMs'>
  readonly watched: BlockingRead
}

/**
 * Answers a read, at once if it has no index. Throws what `read` throws, and `too_many_watchers`.
 * A node that stops answers with `shutting_down`.
 */
export async function answerBlocking(
  waiting: WaitingRequest,
  { waits, limits, clock }: Pick<ConsulOptions, 'waits' | 'limits' | 'clock'>,
  { query, watched }: BlockingQuery,
): Promise<PlainAnswer> {
  const startMs = clock.monotonicMs()
  const waitMs = query.index === 0 ? 0 : Math.min(query.waitMs, limits.waitMaxMs)
  let reading = watched.read()
  while (reading.since !== 'changed') {
    const { since } = reading
    const limitMs = since === 'same' ? waitMs : Math.min(waitMs, UNPLACED_WAIT_MS)
    const leftMs = Math.ceil(startMs + limitMs - clock.monotonicMs())
    if (leftMs <= 0) break
    const isWoken = await waits.wait<true>(waiting, leftMs, (tell) => {
      const look = (): void => {
        // An error must not reach the change feed. Wake the request instead; its next read throws
        // the error.
        if (tryOr(true, () => watched.read().since !== since)) tell(true)
      }
      return watched.listen(() => waits.soon(look))
    })
    reading = watched.read()
    if (!isWoken) break
  }
  return reading.answer()
}
