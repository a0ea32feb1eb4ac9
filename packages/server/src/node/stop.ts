/**
 * The timing of a stop: a delay during which the probes fail but the node still serves, so that
 * load balancers notice in time, and the deadline for the rest of the stop.
 *
 * @module
 */

import { LinkedSignal, untilAborted, type Actor, type Clock, type Logger } from '@rollcall/runtime'
import { stopDelayMs, type Config } from '../config/index.ts'
import type { Readiness } from '../http/readiness.ts'
import type { MemberCatalog } from './members/index.ts'

export interface DelayedStopOptions {
  readonly config: Pick<Config, 'stopDelay'>
  /** Aborts when the node is told to stop. */
  readonly signal: AbortSignal
  /** Aborting this signal cuts the delay short. */
  readonly hurry?: AbortSignal | undefined
  readonly readiness: Readiness
  readonly members: Pick<MemberCatalog, 'leave'> | undefined
  readonly clock: Clock
  readonly log: Logger
}

/** Returns an actor that finishes when the node may start to refuse requests. */
export function delayedStop(options: DelayedStopOptions): Actor {
  const { config, signal, hurry, readiness, members, clock, log } = options
  return {
    async run(ended: AbortSignal): Promise<void> {
      await Promise.race([untilAborted(signal), untilAborted(ended)])
      readiness.announceStop()
      members?.leave()
      const delayMs = stopDelayMs(config)
      // Load balancers send nothing to a node that is not ready.
      if (delayMs === 0 || ended.aborted || !readiness.isReady) return
      log.info({ delayMs }, 'stopping after a delay; a second signal ends it')
      using either = new LinkedSignal(ended, hurry)
      await clock.sleep(delayMs, either.signal)
    },
  }
}

export interface StopDeadline {
  readonly signal: AbortSignal
  /** How long the work may continue after `signal` aborted. */
  readonly withinMs: number
  readonly clock: Pick<Clock, 'sleep'>
}

/**
 * Resolves to true when the work has ended, or to false when it still runs `withinMs` after
 * `signal` aborted. Rejects when the work rejects.
 */
export async function endsInTime(
  work: Promise<void>,
  { signal, withinMs, clock }: StopDeadline,
): Promise<boolean> {
  const ended = new AbortController()
  const overdue = async () => {
    await untilAborted(signal)
    await clock.sleep(withinMs, ended.signal)
    return false
  }
  try {
    return await Promise.race([work.then(() => true), overdue()])
  } finally {
    ended.abort()
  }
}
