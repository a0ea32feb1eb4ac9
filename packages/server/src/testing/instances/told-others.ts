/**
 * Replaces the other nodes in tests of the plane.
 *
 * @module
 */

import { NO_PEERS } from '../../instances/neighbours.ts'
import type { PlaneHarness } from './plane-harness.ts'

/** Returns the ids of the instances that the plane replicates from now on, one for each write. */
export function toldOthers({ plane }: Pick<PlaneHarness, 'plane'>): string[] {
  const told: string[] = []
  plane.core.connect({
    ...NO_PEERS,
    wrote(entry) {
      told.push(entry.id)
    },
  })
  return told
}

/** Delays every acknowledgement until the test calls the returned function. */
export function ackOnDemand({ plane }: Pick<PlaneHarness, 'plane'>): (() => void)[] {
  const waiting: (() => void)[] = []
  plane.core.connect({
    ...NO_PEERS,
    whenShipped(_entry, done) {
      waiting.push(done)
      return () => {}
    },
  })
  return waiting
}
