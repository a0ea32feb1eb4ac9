/**
 * One WebSocket between two nodes, for either end: text messages, pings, and a single end event with
 * its reason.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import { WebSocket } from 'ws'
import {
  CLOSE_WITHIN_MS,
  HANDSHAKE_STEP_SECONDS,
  PING_EVERY_MS,
  SILENT_INTERVALS_MAX,
} from './constants.ts'
import { tlsFailureOf } from '../../security/index.ts'
import { PacedMessages } from './paced-messages.ts'
import { closeCode, refusalOf, REFUSAL_BY_TLS, type PeerRefusal } from './refusals.ts'

/**
 * How a channel ended. `byOther` is true if the other node refused the channel, and false if this
 * node did.
 */
export type ChannelEnd =
  | { readonly kind: 'broken' }
  | {
      readonly kind: 'refused'
      readonly reason: PeerRefusal
      readonly byOther: boolean
      /** The text of the other node; for `id_taken`, the address of the node with the same id. */
      readonly text?: string
      /** Whether the TLS handshake failed. */
      readonly isInTls?: boolean
    }

export interface ChannelEvents {
  /** A message arrived. Never called after the channel was refused or closed. */
  received(text: string): void
  /** Called once, when the connection is closed. */
  ended(end: ChannelEnd): void
}

const BROKEN: ChannelEnd = { kind: 'broken' }
/** The close code without a specific reason. */
const GOING_AWAY = 1_001
const SECOND_MS = 1_000

export class Channel {
  readonly #socket: WebSocket
  readonly #clock: Pick<Clock, 'after'>
  #end: ChannelEnd | undefined
  #cancelTimer: () => void = () => {}
  #hasReceived = false
  #silentIntervals = 0
  #stepSeconds = 0

  /** Takes over a socket. The handshake times out unless `opened` is called. */
  constructor(socket: WebSocket, clock: Pick<Clock, 'after'>, events: ChannelEvents) {
    this.#socket = socket
    this.#clock = clock
    this.#awaitStep()
    const messages = new PacedMessages(socket, (text) => {
      if (!this.#end) events.received(text)
    })
    socket.on('open', () => this.heard())
    socket.on('message', (data, isBinary) => {
      this.heard()
      if (this.#end) return
      if (isBinary) this.refuse('garbage')
      else messages.add(data as Buffer)
    })
    const onPing = () => {
      this.#hasReceived = true
    }
    socket.on('ping', onPing).on('pong', onPing)
    socket.on('error', (error: NodeJS.ErrnoException) => {
      this.#end ??= endOf(error)
    })
    socket.on('close', (code, text) => {
      messages.flush()
      this.#cancelTimer()
      const reason = refusalOf(code)
      this.#end ??= reason
        ? { kind: 'refused', reason, byOther: true, text: text.toString() }
        : BROKEN
      events.ended(this.#end)
    })
  }

  /** Notes a sign of life of the other end, such as a step of the handshake. */
  heard(): void {
    this.#hasReceived = true
    this.#stepSeconds = 0
  }

  /** Ends the handshake timeout and starts the pings. */
  opened(): void {
    this.#cancelTimer()
    this.#pingLater()
  }

  /** Bytes that were sent but are still in the memory of this process. */
  get waitingBytes(): number {
    return this.#socket.bufferedAmount
  }

  send(text: string): void {
    if (!this.#end) this.#socket.send(text)
  }

  /**
   * Closes the channel with a reason and a text. If the channel is already closing, it is cut off
   * immediately.
   */
  refuse(reason: PeerRefusal, text: string = reason): void {
    if (this.#end) {
      this.cutOff()
      return
    }
    this.#end = { kind: 'refused', reason, byOther: false }
    this.#socket.close(closeCode(reason), text)
    this.#awaitClose()
  }

  /** Closes the channel after the pending messages, at the latest after a second. */
  close(): void {
    if (this.#end) return
    this.#end = BROKEN
    this.#socket.close(GOING_AWAY)
    this.#awaitClose()
  }

  /** Closes the channel immediately. */
  cutOff(): void {
    this.#end ??= BROKEN
    this.#socket.terminate()
  }

  #awaitStep(): void {
    this.#cancelTimer = this.#clock.after(SECOND_MS, () => {
      this.#stepSeconds += 1
      if (this.#stepSeconds < HANDSHAKE_STEP_SECONDS) this.#awaitStep()
      else if (this.#socket.readyState === WebSocket.CONNECTING) this.cutOff()
      else this.refuse('silent')
    })
  }

  #awaitClose(): void {
    this.#cancelTimer()
    this.#cancelTimer = this.#clock.after(CLOSE_WITHIN_MS, () => {
      this.cutOff()
    })
  }

  #pingLater(): void {
    this.#cancelTimer = this.#clock.after(PING_EVERY_MS, () => {
      this.#silentIntervals = this.#hasReceived ? 0 : this.#silentIntervals + 1
      this.#hasReceived = false
      if (this.#silentIntervals === SILENT_INTERVALS_MAX) {
        this.cutOff()
        return
      }
      this.#socket.ping()
      this.#pingLater()
    })
  }
}

/**
 * Translates a WebSocket error. Invalid data and a failed TLS handshake count as refusals, and
 * everything else as a broken connection.
 */
function endOf(error: NodeJS.ErrnoException): ChannelEnd {
  const failure = tlsFailureOf(error)
  if (failure)
    return { kind: 'refused', reason: REFUSAL_BY_TLS[failure], byOther: false, isInTls: true }
  const { code = '' } = error
  if (TOO_BIG.has(code)) return { kind: 'refused', reason: 'too_big', byOther: false }
  if (code.startsWith('WS_ERR_')) return { kind: 'refused', reason: 'garbage', byOther: false }
  return BROKEN
}

const TOO_BIG: ReadonlySet<string> = new Set([
  'WS_ERR_UNSUPPORTED_MESSAGE_LENGTH',
  'WS_ERR_UNSUPPORTED_DATA_PAYLOAD_LENGTH',
  'WS_ERR_TOO_MANY_BUFFERED_PARTS',
])
