/**
 * The interface between gRPC and the Nacos protocol. A channel is one TCP connection, with any
 * number of unary calls and at most one stream.
 *
 * @module
 */

import type { Later } from '@rollcall/runtime'

export const CALL_PATH = '/Request/request'
export const STREAM_PATH = '/BiRequestStream/requestBiStream'

/** The gRPC status codes that the listener sends. */
export const CODES = {
  late: 4,
  exhausted: 8,
  unimplemented: 12,
  internal: 13,
  unavailable: 14,
} as const

/** A gRPC error status, which ends a call or the stream without a Nacos answer. */
export class GrpcStatus {
  readonly code: (typeof CODES)[keyof typeof CODES]
  readonly message: string

  constructor(code: GrpcStatus['code'], message: string) {
    this.code = code
    this.message = message
  }
}

/**
 * The status with which the stream ends. The Python client reconnects only if its stream ends with
 * an error.
 */
export const CLOSED = new GrpcStatus(
  CODES.unavailable,
  'The node has closed the connection; connect again.',
)

/** The client's end of a connection. */
export interface Peer {
  readonly address: string | undefined
  readonly hasTls: boolean
  /** The names in the client's certificate; undefined unless a client CA has issued it. */
  readonly certificateNames: readonly string[] | undefined
}

/** The ways in which a channel ends, other than by `close`. */
export interface ChannelEnds {
  /** The client has ended its stream, or has broken the rule that `fault` names. */
  ended(fault?: string): void
  /** The client has closed the connection, or the network has. */
  lost(): void
  /**
   * Another part of the node has closed the socket, or Node.js has closed it for the given
   * `reason`.
   */
  cutOff(reason?: string): void
}

/**
 * Receives a channel's messages, without their prefix, and its events. A message shares memory with
 * other data, so a receiver must not keep it for long.
 */
export interface Receiver extends ChannelEnds {
  /** Handles a unary call, and returns the answer with its prefix. Never throws or rejects. */
  call(message: Buffer): Later<Buffer | GrpcStatus>
  /** Handles a message that arrived on the stream. */
  receive(message: Buffer): void
  /** The channel may have room for pushes again. */
  drained(): void
}

export interface GrpcChannel {
  /**
   * Asks for room for one push. Returns false if the push would have to wait for the client or for
   * the transport. The receiver's `drained` is then called later.
   */
  requestRoom(): boolean
  /** Sends a message, with its prefix, on the stream. */
  send(message: Buffer): void
  /** Calls `listener` once, as soon as no call is waiting for its answer. Replaces an earlier listener. */
  whenIdle(listener: () => void): void
  /** Ends the stream, and closes the connection without waiting for the client. */
  close(): void
}

export type OpenChannel = (receiver: Receiver) => GrpcChannel
