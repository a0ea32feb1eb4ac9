/**
 * The time after which a change of an instance survives a kill of its node.
 *
 * @module
 */

import { systemClock } from '@rollcall/runtime'
import { call } from './http.ts'
import type { Server } from './spawn-server.ts'

/** A change that was answered this long ago survives a kill. */
const SAFE_AFTER_MS = 200

/** The time is part of the promise, not a wait for a condition. */
export async function passSafeTime(server: Server): Promise<void> {
  await systemClock.sleep(SAFE_AFTER_MS, new AbortController().signal)
  // On a busy machine, the node may not have run in the meantime.
  await call(`${server.url}/healthz`)
}
