/**
 * The clock for browsers.
 *
 * @module
 */

import { sleepOn, systemClock, type Clock } from '@rollcall/runtime'

/** A clock that avoids `setImmediate` and unreferenced timers, which browsers do not have. */
export const browserClock: Clock = {
  ...systemClock,
  after: (ms, act) => systemClock.after(Math.max(ms, 1), act),
  sleep: (ms, signal) => sleepOn(browserClock, ms, signal),
}
