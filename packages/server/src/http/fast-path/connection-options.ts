/**
 * What a connection of the fast path needs from the server, and the form of its answers.
 *
 * @module
 */

import type { Socket } from 'node:net'
import type { Clock, Later } from '@rollcall/runtime'
import type { CatchUp } from '../order/catch-up.ts'
import type { RequestClass, ServiceOrder } from '../order/service-order.ts'
import type { FastWaiting } from '../waiting.ts'
import type { LongWire, SlowReading } from './long-wire.ts'
import type { PlainHead } from './plain-head.ts'

/** A complete answer, encoded for the wire. */
export type Wire = Buffer | string | LongWire
/**
 * Runs the handler, and may throw or reject. Returns undefined if it has done nothing, so that the
 * parser must get the request.
 */
export type Respond = (
  body: Buffer | undefined,
  connection: { waitsWith(waiting: FastWaiting): void },
) => Later<Wire> | undefined

export interface FastConnectionOptions extends Pick<SlowReading, 'unread'> {
  /**
   * Returns the function that answers a request; undefined if Node's parser must get the request.
   */
  readonly accept: (head: PlainHead, socket: Socket) => Respond | undefined
  /** Gives the socket to the HTTP server, which adds a listener for its data. */
  readonly attachParser: (socket: Socket) => void
  /**
   * Whether each connection is handed to Node's parser permanently, as soon as its first bytes
   * arrive.
   */
  readonly isParserAlone: boolean
  /** Takes over a paused connection that starts with TLS. Omitted inside of TLS. */
  readonly acceptTls?: (socket: Socket) => void
  readonly catchUp: CatchUp
  readonly order: Pick<ServiceOrder, 'hasTime' | 'queue' | 'lastTurnMs'>
  /** Classifies the request with which these bytes begin. */
  readonly classOf: (bytes: Buffer) => RequestClass
  readonly clock: Pick<Clock, 'after' | 'monotonicMs'>
}
