/**
 * Lets a query wait for records that take more than one time slice to build. A lookup tries many
 * names, so it is aborted with an exception, and repeated once the records are in the cache.
 *
 * @module
 */

import type { LaterReply, Reply } from './wire.ts'

/**
 * How often one query may wait. A name can be parsed in several ways, and each way may lead to
 * another large service.
 */
const WAITS_MAX = 4
const UNSURE: Reply = { rcode: 'servfail' }

export class StillBuilding extends Error {
  readonly done: Promise<unknown>

  constructor(done: Promise<unknown>) {
    super('The records of a service are still being built.')
    this.done = done
  }
}

export function whenBuilt(
  answer: () => Reply | LaterReply,
  waits: number = WAITS_MAX,
): Reply | LaterReply {
  try {
    return answer()
  } catch (error) {
    if (!(error instanceof StillBuilding)) throw error
    if (waits === 0) return UNSURE
    return { now: UNSURE, later: () => error.done.then(() => awaitBuilt(answer, waits - 1)) }
  }
}

/** Like `whenBuilt`, for a query that is already waiting. */
export async function awaitBuilt(answer: () => Reply | LaterReply, waits?: number): Promise<Reply> {
  const reply = whenBuilt(answer, waits)
  return 'rcode' in reply ? reply : reply.later()
}
