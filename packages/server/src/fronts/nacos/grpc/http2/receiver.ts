/**
 * What an HTTP/2 channel reports, inside the transport thread.
 *
 * @module
 */

import type { ChannelEnds, GrpcStatus } from '../channel.ts'

/** Ends a call with a message, which has its prefix, or with an error status. */
export type Respond = (answer: Buffer | GrpcStatus) => void

/** Gets messages without their prefix. They share memory with other data, so it must not keep them. */
export interface Http2Receiver extends ChannelEnds {
  /** Handles a unary call. It must call `respond` once, even if the channel has closed by then. */
  call(message: Buffer, respond: Respond): void
  /** Handles a message that arrived on the stream. */
  receive(message: Buffer): void
  /** The channel has written or dropped an answer or a push. */
  released(message: Buffer): void
}
