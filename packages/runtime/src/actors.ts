/**
 * Starts and stops background tasks, which are called actors.
 *
 * @module
 */

import type { Clock } from './clock.ts'
import { LinkedSignal } from './linked-signal.ts'
import type { Logger } from './logger.ts'
import type { Random } from './random.ts'

/** A background task such as a sweep, a watch or a listener. */
export interface Actor {
  /** Resolves once `signal` has aborted and nothing is left running. Rejects on failure. */
  run(signal: AbortSignal): Promise<void>
}

/** The dependencies that most modules receive, so that a test can control and observe them. */
export interface ClockAndLog {
  readonly clock: Clock
  readonly log: Logger
}

export interface Surroundings extends ClockAndLog {
  readonly random: Random
}

/** Combines actors into one. When any of them returns or fails, the others are stopped. */
export function together(...actors: readonly Actor[]): Actor {
  return {
    async run(signal) {
      const stopping = new LinkedSignal(signal)
      const runs = actors.map((actor) =>
        actor.run(stopping.signal).finally(() => {
          stopping.abort()
        }),
      )
      const ends = await Promise.allSettled(runs)
      stopping.release()
      const failures = ends.flatMap((end): unknown[] =>
        end.status === 'rejected' ? [end.reason] : [],
      )
      if (failures.length > 0) throw new AggregateError(failures, 'A part of the node failed.')
    },
  }
}

/** Returns an actor that calls `act` immediately, and again `ms` after each call has finished. */
export function repeating(clock: Clock, ms: number, act: Actor['run']): Actor {
  const run = async (signal: AbortSignal): Promise<void> => {
    do await act(signal)
    while (await clock.sleep(ms, signal))
  }
  return { run }
}

/** A running actor. Disposing stops the actor and waits until it has finished. Safe to repeat. */
export interface RunningActor extends AsyncDisposable {
  /** Settles like the actor's `run`. */
  readonly ended: Promise<void>
}

/** Starts an actor. The caller must await `ended` or dispose the handle, or errors are lost. */
export function start(actor: Actor): RunningActor {
  const stopping = new AbortController()
  const ended = actor.run(stopping.signal)
  return {
    ended,
    async [Symbol.asyncDispose]() {
      stopping.abort()
      await ended
    },
  }
}
