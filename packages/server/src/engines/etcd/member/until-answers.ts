/**
 * Waits until a member answers.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import { Endpoint } from '../client/endpoint.ts'
import { unlessFailed } from '../client/etcd-failure.ts'
import { METHODS } from '../client/methods.ts'

const ASK_EVERY_MS = 50
const ANSWER_WITHIN_MS = 1_000

/** Resolves true when the member at `url` answers, or false when `signal` aborts. */
export async function untilAnswers(
  url: string,
  clock: Clock,
  signal: AbortSignal,
): Promise<boolean> {
  const endpoint = new Endpoint({ url, tls: {}, clock })
  try {
    while (await clock.sleep(ASK_EVERY_MS, signal)) {
      const options = { timeoutMs: ANSWER_WITHIN_MS, token: undefined }
      if (await unlessFailed(endpoint.call(METHODS.status, {}, options))) return true
    }
    return false
  } finally {
    endpoint.close()
  }
}
