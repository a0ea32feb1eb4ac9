/**
 * The interface between gRPC and the protocol of Nacos. A channel is one TCP connection, with any
 * number of unary calls and at most one stream.
 *
 * @module
 */

import type { Later } from '@rollcall/runtime'

export const CALL_PATH = '/Request/request'
export const STREAM_PATH = '/BiRequestStream/requestBiStream'

/** The codes of gRPC that the listener sends. */
export const CODES = {
  late: 4,
  exhausted: 8,
  unimplemented: 12,
  internal: 13,
  unavailable: 14,
} as const

/** Ends a call or the stream without an answer of Nacos. */
export class GrpcStatus {
  readonly code: (typeof CODES)[keyof typeof CODES]
  readonly message: string

  constructor(code: GrpcStatus['code'], message: string) {
    this.code = code
    this.message = message
  }
}

/** Gets messages without their prefix. Their bytes share memory with others, so it keeps none for long. */
export interface Receiver {
  /** Returns the answer with its prefix. Never throws or rejects. */
  call(message: Buffer): Later<Buffer | GrpcStatus>
  /** A message on the stream. */
  receive(message: Buffer): void
  /** The channel is no longer congested. */
  drained(): void
  /** The client has ended its stream, or has broken the rule that `fault` names. */
  ended(fault?: string): void
  /** The client has closed the connection, or the network has. */
  lost(): void
  /** Another part of the node has closed the socket, or Node.js has for this `reason`. */
  cutOff(reason?: string): void
}

export interface GrpcChannel {
  /** Whether a message on the stream would have to wait for the client. */
  readonly isCongested: boolean
  /** Whether it has held many bytes for some ticks, while the port is short of room. */
  readonly isHoarding: boolean
  /** Counts a second for the limits of time. */
  tick(): void
  /** Sends a message, with its prefix, on the stream. */
  send(message: Buffer): void
  /** Calls `listener` once, as soon as no call is waiting for its answer. Replaces an earlier listener. */
  whenIdle(listener: () => void): void
  /** Ends the stream, and closes the connection without waiting for the client. */
  close(status: GrpcStatus): void
}
