/**
 * A request that waits for a change, on the fast path or as a route of the framework.
 *
 * @module
 */

import type { FastifyReply } from 'fastify'
import { whenExpired } from './callers/expiries.ts'
import { waitOnPurpose } from './order/request-order.ts'
import { headBytesOf, WAITER_BYTES } from './waiter-memory.ts'
import { whenGone } from './when-gone.ts'

/**
 * Ends a wait. Without an error, the request answers with the current state. With an error, the
 * request throws that error.
 */
type End = (error?: Error) => void

export interface WaitingRequest {
  readonly operations: FastifyReply['request']['operations']
  /** The memory that the request holds while it waits. */
  readonly bytes: number
  /**
   * Calls `end` when the client has left or its token has expired, but never during this call. A
   * request has one wait at a time. Returns a cancel function.
   */
  whenOver(end: End): () => void
}

/** Returns the `WaitingRequest` for a route, and marks its answer as waiting on purpose. */
export function waitingOf({ request, raw }: FastifyReply): WaitingRequest {
  waitOnPurpose(raw)
  return {
    operations: request.operations,
    bytes: WAITER_BYTES.routed + headBytesOf(request.raw),
    whenOver: (end) => {
      // A connection that is already closed would never emit `close`.
      if (request.socket.destroyed) queueMicrotask(end)
      whenExpired(raw, end)
      return whenGone(request.raw, raw, end)
    },
  }
}

export class FastWaiting implements WaitingRequest {
  readonly operations: WaitingRequest['operations']
  readonly bytes: number
  #end: End | undefined
  #over: { readonly error: Error | undefined } | undefined

  constructor(operations: WaitingRequest['operations'], headLength: number) {
    this.operations = operations
    this.bytes = WAITER_BYTES.plain + headLength * WAITER_BYTES.headByte
  }

  whenOver(end: End): () => void {
    const over = this.#over
    if (over) queueMicrotask(() => end(over.error))
    else this.#end = end
    return () => {
      this.#end = undefined
    }
  }

  /** Ends the current wait, and makes every later wait end at once. */
  stop(error?: Error): void {
    this.#over ??= { error }
    this.#end?.(error)
  }
}
