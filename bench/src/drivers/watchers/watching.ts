/**
 * Common parts of the drivers of watchers: connect all, wait for the command, publish, wait for the
 * last delivery, report.
 *
 * @module
 */

import { systemClock } from '@rollcall/runtime'
import { command, listen, report } from '../conversation.ts'
import { Deliveries } from './deliveries.ts'
import { publish, type Publishing } from './publisher.ts'

/** The input of a driver of watchers. */
export interface Watching extends Publishing {
  readonly watchers: number
}

/** Connect in groups, so that the accept queue never overflows. */
const AT_ONCE = 200
const LAST_WITHIN_MS = 20_000
const LOOK_EVERY_MS = 100
const never = new AbortController().signal

/**
 * Runs the measurement. `open` connects one watcher, and resolves once it waits for changes. It records
 * the received changes, and reports a lost connection.
 */
export async function watchAll(
  watching: Watching,
  open: (watcher: number, sink: Deliveries) => Promise<void>,
): Promise<void> {
  listen()
  const sentAtMs = new Float64Array(watching.changes)
  const deliveries = new Deliveries(watching.watchers, sentAtMs)
  for (let first = 0; first < watching.watchers; first += AT_ONCE) {
    const count = Math.min(AT_ONCE, watching.watchers - first)
    await Promise.all(Array.from({ length: count }, (_, at) => open(first + at, deliveries)))
  }
  report('connected', { watchers: watching.watchers })
  await command('publish')
  await publish(watching, sentAtMs)
  const deadlineMs = systemClock.monotonicMs() + LAST_WITHIN_MS
  while (!deliveries.isComplete && systemClock.monotonicMs() < deadlineMs) {
    await systemClock.sleep(LOOK_EVERY_MS, never)
  }
  // Keep the connections until the run has measured this process and ends it.
  report('deliveries', deliveries.report())
}
