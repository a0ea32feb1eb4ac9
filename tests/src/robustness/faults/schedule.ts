/**
 * Schedules the faults: each kind once in random order, then again. The cluster works for a while
 * between two faults, so that it accepts writes.
 *
 * @module
 */

import { sample, systemClock, type Random } from '@rollcall/runtime'
import { inject, planOf, type Fault, type Plan } from './fault.ts'
import type { Site } from './site.ts'

const WELL_MIN_MS = 1_000
const WELL_MORE_MS = 2_500

export interface Schedule {
  readonly kinds: readonly string[]
  readonly random: Random
  readonly signal: AbortSignal
  /** Called before each fault. */
  readonly onFault: (plan: Plan) => void
}

/** Injects faults until `signal` aborts. Returns them after the last repair. */
export async function injectAll(site: Site, schedule: Schedule): Promise<readonly Fault[]> {
  const { kinds, random, signal, onFault } = schedule
  const faults: Fault[] = []
  for (;;) {
    for (const kind of sample(kinds, kinds.length, random)) {
      if (!(await systemClock.sleep(WELL_MIN_MS + random() * WELL_MORE_MS, signal))) return faults
      const plan = planOf(kind, random)
      onFault(plan)
      faults.push(await inject(site, plan, signal))
    }
  }
}
