/**
 * The interfaces through which naming and configuration provide their gRPC calls, and the request
 * that each call receives.
 *
 * @module
 */

import type { Later, Surroundings } from '@rollcall/runtime'
import type { Operations } from '../../../operations/index.ts'
import type { Metrics } from '../../../telemetry/index.ts'
import type { NodeParts } from '../../shared/front.ts'
import type { Message, MessageFields, Push } from './messages.ts'

export interface GrpcRequest {
  /** The unvalidated JSON body. Clients send `null` for many fields. */
  readonly body: MessageFields
  /** The headers inside the payload, by lowercase name. */
  readonly headers: Readonly<Record<string, string>>
  /** What the caller can do with the token of this request. */
  readonly operations: Operations
  readonly connection: Connection
}

export interface GrpcCall {
  /** The message type of the answer, which is also used for a failure. */
  readonly answer: string
  /**
   * Returns the fields of the answer, or the whole encoded message. Throws a `RegistryError` for a
   * failure.
   */
  handle(request: GrpcRequest): Later<MessageFields | Message>
}

export interface GrpcPart {
  /** The calls, by the message type of their request. */
  readonly calls: Readonly<Record<string, GrpcCall>>
}

export interface GrpcPartOptions
  extends Surroundings, Pick<NodeParts, 'answers' | 'operationsOf' | 'waiters'> {
  readonly limits: { readonly catalogBodyMaxBytes: number; readonly connectionsMax: number }
  readonly metrics: Metrics
}

/**
 * How a connection ended.
 * - `left`: the client ended its stream.
 * - `lost`: the client died, fell silent or exceeded a limit.
 * - `reset`: this node disconnected the client, which says nothing about the client's health.
 */
export type ConnectionEnd = 'left' | 'lost' | 'reset'

/** The TCP connection of a client that has set up its stream. */
export interface Connection {
  /** An id that is unique in the cluster, even across restarts. */
  readonly id: string
  readonly address: string | undefined
  /** What the client has said about itself, such as `module` and `AppName`. */
  readonly labels: Readonly<Record<string, string>>
  readonly clientVersion: string
  readonly isOpen: boolean
  /**
   * Sends a push, and repeats it until the client acknowledges it or a newer push with the same
   * subject replaces it.
   */
  push(subject: string, push: Push): void
  /** Stops sending the pushes of a subject. */
  forget(subject: string): void
  /**
   * Checks whether the client is still alive. Resolves true on its next message, or false when the
   * connection closes.
   */
  answers(): Promise<boolean>
  /** Closes the connection although the client is not at fault. The client reconnects. */
  cutOff(): void
  /** Calls `listener` once when the connection closes, or at once if it is already closed. */
  onClose(listener: (end: ConnectionEnd) => void): void
}
