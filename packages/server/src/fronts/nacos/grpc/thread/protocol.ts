/**
 * What the main thread and the transport thread tell each other. Both directions keep their order.
 * `id` is the number that the transport has given a TCP connection.
 *
 * @module
 */

import type { LogFields, Logger } from '@rollcall/runtime'
import type { ListenAt } from '../../../../http/connections/listener.ts'
import type { TlsFiles } from '../../../../security/index.ts'
import type { ChannelEnds, GrpcStatus, Peer } from '../channel.ts'
import type { PackedBytes } from './batches.ts'

export interface TransportSettings {
  readonly at: ListenAt
  readonly tls: TlsFiles | undefined
  readonly messageMaxBytes: number
  readonly backlogMaxBytes: number
}

/** From the main thread to the transport. */
export type Command = PortCommand | ChannelCommand

type PortCommand =
  /** Serves an accepted socket. `wasPaused` says whether the process was paused recently. */
  | { readonly kind: 'admit'; readonly id: number; readonly wasPaused: boolean }
  | { readonly kind: 'destroy'; readonly id: number }
  | { readonly kind: 'certificates'; readonly files: TlsFiles }
  /** Asks for the report `roundDone`: see `pace.ts`. */
  | { readonly kind: 'endRound' }
  | { readonly kind: 'unlisten' }
  /** Closes the port and all sockets, and asks for the report `stopped`. */
  | { readonly kind: 'stop' }

export type ChannelCommand =
  | { readonly kind: 'answer'; readonly call: number; readonly bytes: PackedBytes }
  | { readonly kind: 'answerCopy'; readonly call: number; readonly copy: number }
  | { readonly kind: 'fail'; readonly call: number; readonly status: GrpcStatus }
  | { readonly kind: 'push'; readonly id: number; readonly copy: number }
  | { readonly kind: 'close'; readonly id: number }
  /** Stores a message for any number of connections: see `copies.ts`. */
  | { readonly kind: 'keep'; readonly copy: number; readonly bytes: PackedBytes }
  | { readonly kind: 'forget'; readonly copy: number }
  /** The size up to which the node's memory budget allows the backlog to grow. */
  | { readonly kind: 'capacity'; readonly bytes: number }
  /** Advances the timeouts of all channels by one second. */
  | { readonly kind: 'tick' }

/** From the transport to the main thread. */
export type Report = PortReport | ChannelReport

type PortReport =
  | { readonly kind: 'listening'; readonly port: number }
  | { readonly kind: 'cannotListen'; readonly code: string | undefined; readonly message: string }
  /** The transport does not read the socket before the command `admit`. */
  | { readonly kind: 'accepted'; readonly id: number; readonly address: string | undefined }
  /** The socket has passed its TLS handshake, if any, and has a channel. */
  | { readonly kind: 'opened'; readonly id: number; readonly peer: Peer }
  /** The socket has closed. Its channel may report the cause before or after this. */
  | { readonly kind: 'closed'; readonly id: number }
  | { readonly kind: 'backlog'; readonly bytes: number }
  | { readonly kind: 'roundDone' }
  | {
      readonly kind: 'log'
      readonly level: keyof Logger
      readonly fields: LogFields
      readonly message: string
    }
  | { readonly kind: 'stopped' }

export type ChannelReport =
  /** Each call gets exactly one `answer`, `answerCopy` or `fail`, even if its connection has closed. */
  | {
      readonly kind: 'call'
      readonly id: number
      readonly call: number
      readonly bytes: PackedBytes
    }
  | { readonly kind: 'message'; readonly id: number; readonly bytes: PackedBytes }
  /** The connection has written or dropped a copy. */
  | { readonly kind: 'released'; readonly id: number; readonly copy: number }
  | {
      readonly kind: 'end'
      readonly id: number
      readonly how: keyof ChannelEnds
      readonly reason: string | undefined
    }
