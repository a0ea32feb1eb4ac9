/**
 * Counts the subscriptions and timers of waiting requests, which must all be released.
 *
 * @module
 */

import type { PlaneHarness } from '../instances/plane-harness.ts'

export interface Held {
  /** Open subscriptions to the plane. */
  listeners: number
  /** Open timers. */
  alarms: number
}

/** Starts counting. Ignores earlier subscriptions and timers. */
export function countHeld({ plane, clock }: Pick<PlaneHarness, 'plane' | 'clock'>): Readonly<Held> {
  const held: Held = { listeners: 0, alarms: 0 }
  const subscribe = plane.subscribe.bind(plane)
  plane.subscribe = (key, listener) => {
    const unsubscribe = subscribe(key, listener)
    held.listeners += 1
    return () => {
      held.listeners -= 1
      unsubscribe()
    }
  }
  const after = clock.after.bind(clock)
  clock.after = (ms, act) => {
    held.alarms += 1
    let isSet = true
    const done = () => {
      if (isSet) held.alarms -= 1
      isSet = false
    }
    const cancel = after(ms, () => {
      done()
      act()
    })
    return () => {
      done()
      cancel()
    }
  }
  return held
}
