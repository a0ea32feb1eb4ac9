/**
 * The result of a scan that any query can ask for, with a limit on the time spent on scans.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'

const PAUSE_MIN_MS = 1_000
/** Scans take at most 1 % of the time. */
const PAUSE_PER_SCAN = 100

export function rescanned<T>(clock: Pick<Clock, 'monotonicMs'>, scan: () => T): () => T {
  let last: { readonly result: T; readonly untilMs: number } | undefined
  return () => {
    const startMs = clock.monotonicMs()
    if (last && startMs < last.untilMs) return last.result
    const result = scan()
    const endMs = clock.monotonicMs()
    last = { result, untilMs: endMs + Math.max(PAUSE_MIN_MS, PAUSE_PER_SCAN * (endMs - startMs)) }
    return result
  }
}
