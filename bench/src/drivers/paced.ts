/**
 * Repeats a call at a fixed rate, independent of its duration. In such an open loop, a slow server
 * does not reduce the load.
 *
 * @module
 */

import { systemClock } from '@rollcall/runtime'

const LOOK_EVERY_MS = 1
const never = new AbortController().signal

export interface Pace {
  readonly count: number
  readonly perSecond: number
}

/**
 * Calls `act` with 0, 1, … and the time at which that call was due, and resolves once all calls are
 * complete. Rejects with the first failure.
 */
export async function paced(
  { count, perSecond }: Pace,
  act: (n: number, dueAtMs: number) => Promise<void>,
): Promise<void> {
  const sinceMs = systemClock.monotonicMs()
  const underWay = new Set<Promise<void>>()
  const failures: unknown[] = []
  for (let n = 0; n < count && failures.length === 0;) {
    const due = Math.floor(((systemClock.monotonicMs() - sinceMs) * perSecond) / 1_000) + 1
    for (; n < Math.min(due, count); n += 1) {
      const one = act(n, sinceMs + (n * 1_000) / perSecond).catch((error: unknown) => {
        failures.push(error)
      })
      underWay.add(one)
      void one.then(() => underWay.delete(one))
    }
    await systemClock.sleep(LOOK_EVERY_MS, never)
  }
  await Promise.all(underWay)
  if (failures.length > 0) throw failures[0]
}
