/**
 * The first step of a stop: the probes fail, and the node serves on until load balancers have noticed.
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
  /** Aborting ends the delay. */
  readonly hurry?: AbortSignal | undefined
  readonly readiness: Readiness
  readonly members: Pick<MemberCatalog, 'leave'> | undefined
  readonly clock: Clock
  readonly log: Logger
}

/** Returns an actor that ends when the node may refuse requests. */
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
