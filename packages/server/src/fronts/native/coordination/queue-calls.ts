/**
 * Code shared by the lock routes and the election routes. Locks and elections are both queues, in
 * which the first candidate holds the lock or is the leader.
 *
 * @module
 */

import { unlessCode } from '@rollcall/protocol'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { waitOnPurpose } from '../../../http/order/request-order.ts'
import type { Operations, Queues, QueueSummary } from '../../../operations/index.ts'
import { waitingOf } from '../../../http/waiting.ts'
import type { FrontOptions } from '../../shared/front.ts'
import { idempotencyOf } from '../idempotency-key.ts'
import { nextOf, pageOf, type PageQuery } from '../cursors.ts'
import { parseWait } from '../long-polls.ts'

interface Entering {
  readonly queues: Operations['catalog']['locks' | 'leaders']
  readonly name: string
  readonly candidate: string
  readonly lease: number
  readonly value?: Uint8Array | undefined
  /**
   * Whether the candidate stays in the queue if it has not reached the front when the wait ends.
   */
  readonly keepsPlace: boolean
}

/**
 * Adds a candidate to a queue, and waits up to the duration in the `wait` parameter for it to reach
 * the front. `position` is the number of candidates that are still ahead afterwards. Throws
 * `lease_lost` or `not_holder` if the candidate has left the queue.
 */
export async function enterAndWait(
  { waits, limits }: FrontOptions,
  reply: FastifyReply,
  { queues, name, candidate, lease, value = new Uint8Array(), keepsPlace }: Entering,
): Promise<{ readonly token: number; readonly position: number }> {
  const request = reply.request as FastifyRequest<{ Querystring: { wait?: string } }>
  const waitMs = parseWait(request.query.wait, limits.waitMaxMs)
  if (waitMs > 0) waitOnPurpose(reply.raw)
  const entry = { name, candidate, lease, value, idempotency: idempotencyOf(request) }
  const onlyTries = waitMs === 0 && !keepsPlace && 'enterIfFree' in queues
  const { token } = await (onlyTries ? queues.enterIfFree(entry) : queues.enter(entry))
  const place = { name, candidate, lease, token }
  let isStaying = keepsPlace
  try {
    if (waitMs > 0 && queues.isWaiting(place)) {
      await waits.wait<true>(waitingOf(reply), waitMs, (tell) =>
        queues.subscribe(name, () => {
          if (!queues.isWaiting(place)) tell(true)
        }),
      )
    }
    const position = queues.position(place)
    isStaying ||= position === 0
    return { token, position }
  } finally {
    // The candidate may have left the queue already.
    if (!isStaying) await unlessCode('not_holder', () => queues.leave(place))
  }
}

/** Returns one page of queues, and the cursor of the next. Throws `invalid_argument`, `limit_exceeded`. */
export function queuePageOf(
  queues: Queues,
  query: PageQuery & { readonly prefix?: string },
  pageMax: number,
): { readonly queues: readonly QueueSummary[]; readonly next: string | null } {
  const { prefix: namePrefix = '' } = query
  const list = ['queues', namePrefix]
  const page = queues.list({ namePrefix, ...pageOf(query, list, pageMax) })
  const last = page.more ? page.queues.at(-1)?.name : undefined
  return { queues: page.queues, next: nextOf(last, list) }
}
