/**
 * Common parts of the drivers that write changes at one server at a fixed rate, and record their
 * arrival at another.
 *
 * @module
 */

import { systemClock } from '@rollcall/runtime'
import { Arrivals } from './arrivals.ts'
import { report } from '../conversation.ts'
import { paced } from '../paced.ts'

/** The server for the writes and the server for the watch. */
export interface Ends {
  /** Resolves once all later writes will be received. Calls `found` with the number of each change. */
  watch(found: (change: number) => void): Promise<void>
  /** Resolves once the write is confirmed. */
  write(change: number): Promise<void>
}

export interface Journey {
  readonly perSecond: number
  readonly seconds: number
  readonly warmUpSeconds: number
}

const LAST_WITHIN_MS = 20_000
const LOOK_EVERY_MS = 50
const never = new AbortController().signal

/** Runs the measurement, and reports the `arrivals`. */
export async function travel(journey: Journey, ends: Ends): Promise<void> {
  const { perSecond, seconds, warmUpSeconds } = journey
  const count = (seconds + warmUpSeconds) * perSecond
  const arrivals = new Arrivals(count, warmUpSeconds * perSecond)
  await ends.watch((change) => {
    arrivals.arrived(change, systemClock.monotonicMs())
  })
  await paced({ count, perSecond }, async (change) => {
    arrivals.sent(change, systemClock.monotonicMs())
    await ends.write(change)
    arrivals.answered(change, systemClock.monotonicMs())
  })
  const deadlineMs = systemClock.monotonicMs() + LAST_WITHIN_MS
  while (!arrivals.isComplete && systemClock.monotonicMs() < deadlineMs) {
    await systemClock.sleep(LOOK_EVERY_MS, never)
  }
  report('arrivals', arrivals.report())
}
