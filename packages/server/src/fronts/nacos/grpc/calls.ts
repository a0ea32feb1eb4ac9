/**
 * How naming and configuration offer their calls on gRPC, and what they get for each.
 *
 * @module
 */

import type { Later, Surroundings } from '@rollcall/runtime'
import type { Operations } from '../../../operations/index.ts'
import type { Metrics } from '../../../telemetry/index.ts'
import type { NodeParts } from '../../shared/front.ts'
import type { Message, MessageFields, Push } from './messages.ts'

export interface GrpcRequest {
  /** A JSON object that nothing has checked. Clients send `null` for many fields. */
  readonly body: MessageFields
  /** The headers inside the payload, by lower-case name. */
  readonly headers: Readonly<Record<string, string>>
  /** What the caller can do with the token of this request. */
  readonly operations: Operations
  readonly connection: Connection
}

export interface GrpcCall {
  /** The type of the answer, also of a failed one. */
  readonly answer: string
  /** Returns the fields of the answer, or all of it. Throws a `RegistryError` for a failure. */
  handle(request: GrpcRequest): Later<MessageFields | Message>
}

export interface GrpcPart {
  /** By the type of the request. */
  readonly calls: Readonly<Record<string, GrpcCall>>
}

export interface GrpcPartOptions
  extends Surroundings, Pick<NodeParts, 'answers' | 'operationsOf' | 'waiters'> {
  readonly limits: { readonly catalogBodyMaxBytes: number; readonly connectionsMax: number }
  readonly metrics: Metrics
}

/**
 * `left`: the client has ended its stream. `lost`: it has died, fallen silent or broken a limit.
 * `reset`: this node has sent the client away, which says nothing about its health.
 */
export type ConnectionEnd = 'left' | 'lost' | 'reset'

/** The TCP connection of a client that has set up its stream. */
export interface Connection {
  /** Unique in the cluster, also over restarts. */
  readonly id: string
  readonly address: string | undefined
  /** What the client has said about itself, such as `module` and `AppName`. */
  readonly labels: Readonly<Record<string, string>>
  readonly clientVersion: string
  readonly isOpen: boolean
  /** Repeats the push until the client acknowledges it, or a newer one of its subject replaces it. */
  push(subject: string, push: Push): void
  /** Stops sending the pushes of a subject. */
  forget(subject: string): void
  /** Asks whether the client is still there. Resolves true at its next message, or false at the close. */
  answers(): Promise<boolean>
  /** Closes the connection of a client that is not to blame. The client connects again. */
  cutOff(): void
  /** Calls back once, and at once if the connection is closed already. */
  onClose(listener: (end: ConnectionEnd) => void): void
}
