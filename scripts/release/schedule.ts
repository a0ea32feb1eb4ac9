/**
 * Runs steps in their order, several at a time where they allow it.
 *
 * @module
 */

import type { Step } from './steps.ts'

export interface ScheduleOptions {
  /** How many of the steps that share the machine run at the same time. */
  readonly jobs: number
  /** No step starts after it has aborted. */
  readonly stop: AbortSignal
}

export async function runSteps(
  steps: readonly Step[],
  run: (step: Step) => Promise<void>,
  { jobs, stop }: ScheduleOptions,
): Promise<void> {
  const running = new Set<Promise<void>>()
  for (const step of steps) {
    const othersMax = step.sharesMachine ? jobs - 1 : 0
    while (running.size > othersMax) await Promise.race(running)
    if (stop.aborted) break
    const done: Promise<void> = run(step).finally(() => running.delete(done))
    running.add(done)
    if (!step.sharesMachine) await done
  }
  await Promise.all(running)
}
