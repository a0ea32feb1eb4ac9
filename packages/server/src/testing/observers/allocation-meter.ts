/**
 * Measures work by the objects that it allocates. While V8 marks the heap, each allocation pays for
 * a part of the marking, so a pass that is otherwise quick can delay heartbeats. The fake clock
 * advances with allocation, so that `Slices` pauses as it does in a real node.
 *
 * @module
 */

import { getHeapSpaceStatistics } from 'node:v8'
import { pause, systemClock } from '@rollcall/runtime'
import type { PlanesHarness } from '../planes-harness.ts'

const BYTES_PER_MS = 50_000

/**
 * Runs `work`, and returns the most bytes that one turn of the event loop has allocated. A young
 * collection hides the allocation since the last reading of the clock, so the result may be too low.
 */
export async function largestTurnBytes(
  { clock, plane }: Pick<PlanesHarness, 'clock' | 'plane'>,
  work: () => Promise<unknown>,
): Promise<number> {
  const [after, monotonicMs] = [clock.after.bind(clock), clock.monotonicMs.bind(clock)]
  let lastBytes = youngBytes()
  clock.after = (ms, act, kind) => (ms > 0 ? after(ms, act, kind) : systemClock.after(0, act))
  clock.monotonicMs = () => {
    const bytes = youngBytes()
    clock.stall(Math.max(0, bytes - lastBytes) / BYTES_PER_MS)
    // A reading allocates too. A second reading shows how much.
    const againBytes = youngBytes()
    lastBytes = againBytes + Math.max(0, againBytes - bytes)
    return monotonicMs()
  }
  const ended = new AbortController()
  const watch = async (): Promise<number> => {
    let longestMs = 0
    while (!ended.signal.aborted) {
      const startMs = clock.monotonicMs()
      // If the plane did not read the clock for seconds, it would assume that the node has stalled.
      plane.snapshot({ env: plane.place.env, service: 'none' })
      clock.advanceNow(0)
      await pause(systemClock, 0)
      longestMs = Math.max(longestMs, clock.monotonicMs() - startMs)
    }
    return longestMs
  }
  try {
    const [longestMs] = await Promise.all([watch(), work().finally(() => ended.abort())])
    return Math.round(longestMs * BYTES_PER_MS)
  } finally {
    Object.assign(clock, { after, monotonicMs })
  }
}

function youngBytes(): number {
  const young = getHeapSpaceStatistics().find(({ space_name: name }) => name === 'new_space')
  return young?.space_used_size ?? 0
}
