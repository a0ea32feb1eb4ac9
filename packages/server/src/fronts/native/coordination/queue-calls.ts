/**
 * What the routes of locks and of elections share. Each is a queue whose first place holds or leads.
 *
 * @module
 */

import type { FastifyReply, FastifyRequest } from 'fastify'
import { waitOnPurpose } from '../../../http/order/request-order.ts'
import type { Operations, Queues, QueueSummary } from '../../../operations/index.ts'
import { idempotencyOf } from '../idempotency-key.ts'
import { nextOf, pageOf, type PageQuery } from '../cursors.ts'
import { pollPosition, parseWait } from '../long-polls.ts'
import type { NativeOptions } from '../options.ts'

interface Entering {
  readonly queues: Operations['catalog']['locks' | 'leaders']
  readonly name: string
  readonly candidate: string
  readonly lease: number
  readonly value?: Uint8Array | undefined
  /** Whether the candidate stays in the queue if it is not the first in time. */
  readonly keepsPlace: boolean
}

/** Enters a queue, and waits for its first place as long as the parameter `wait` says. */
export async function enterAndWait(
  { waits, limits }: NativeOptions,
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
  return {
    token,
    position: await pollPosition(waits, reply, { queues, place, waitMs, keepsPlace }),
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
