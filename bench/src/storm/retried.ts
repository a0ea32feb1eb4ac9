/**
 * Repeats a request whose connection was lost, as real clients do. A server whose queue of new
 * connections overflows may reset some of them.
 *
 * @module
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { isConnectionLost } from '../drivers/connections/connection-lost.ts'
import type { Target } from './application.ts'

/** Nacos' client for Java waits this much longer after each failed attempt. */
const PAUSE_STEP_MS = 100
const PAUSE_MAX_MS = 5_000

/** Counts each lost attempt in `target.failed`. Rejects at any other failure, such as a wrong answer. */
export async function retried<Answer>(
  target: Pick<Target, 'failed'>,
  ask: () => Promise<Answer>,
): Promise<Answer> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await ask()
    } catch (error) {
      if (!isConnectionLost(error)) throw error
      target.failed += 1
      await sleep(Math.min(attempt * PAUSE_STEP_MS, PAUSE_MAX_MS))
    }
  }
}
