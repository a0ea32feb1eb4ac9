/**
 * The transport's end of all channels: turns their events into reports, and applies the commands of
 * the main thread to them.
 *
 * @module
 */

import type { Socket } from 'node:net'
import { setImmediate } from 'node:timers'
import { inSlices, invariant, type Clock } from '@rollcall/runtime'
import { CLOSED, GrpcStatus, type ChannelEnds } from '../channel.ts'
import { unpack, type Batches } from '../thread/batches.ts'
import type { ChannelCommand, Report, TransportSettings } from '../thread/protocol.ts'
import type { Backlog } from './backlog.ts'
import { Http2Channel, type ChannelOptions } from './http2-channel.ts'
import type { Http2Receiver, Respond } from './receiver.ts'

const HOARDING = 'the client is slow to send or read large messages, and others need the memory'

export class Channels {
  readonly #clock: Clock
  readonly #reports: Batches<Report>
  readonly #options: ChannelOptions
  readonly #open = new Map<number, Http2Channel>()
  /** The unanswered calls, including those of closed channels. */
  readonly #calls = new Map<number, Respond>()
  readonly #copies = new Map<number, Buffer>()
  readonly #copyIds = new WeakMap<Buffer, number>()
  #lastCall = 0
  #capacityBytes = 0
  #isBacklogReportDue = false

  constructor(settings: TransportSettings, clock: Clock, reports: Batches<Report>) {
    const backlog: Backlog = {
      maxBytes: settings.backlogMaxBytes,
      memory: { makeRoom: (bytes) => backlog.bytes + bytes <= this.#capacityBytes },
      onChange: () => this.#reportBacklog(),
      bytes: 0,
    }
    this.#clock = clock
    this.#reports = reports
    this.#options = { messageMaxBytes: settings.messageMaxBytes, backlog, clock }
  }

  open(id: number, socket: Socket): void {
    this.#open.set(id, new Http2Channel(socket, this.#receiverOf(id), this.#options))
  }

  handle(command: ChannelCommand): void {
    switch (command.kind) {
      case 'answer':
        return this.#respond(command.call, unpack(command.bytes))
      case 'answerCopy':
        return this.#respond(command.call, this.#copyOf(command.copy))
      case 'fail':
        // The status has lost its class on the way.
        return this.#respond(
          command.call,
          new GrpcStatus(command.status.code, command.status.message),
        )
      case 'push':
        return this.#open.get(command.id)?.send(this.#copyOf(command.copy))
      case 'close':
        return this.#close(command.id)
      case 'keep':
        return this.#keep(command.copy, unpack(command.bytes))
      case 'forget':
        return void this.#copies.delete(command.copy)
      case 'capacity':
        this.#capacityBytes = command.bytes
        return
      case 'tick':
        return void inSlices(this.#clock, this.#open, ([id, channel]) => this.#tick(id, channel))
    }
  }

  #receiverOf(id: number): Http2Receiver {
    const reports = this.#reports
    return {
      call: (message, respond) => {
        const call = (this.#lastCall += 1)
        this.#calls.set(call, respond)
        reports.add({ kind: 'call', id, call, bytes: reports.pack(message) })
      },
      receive: (message) => reports.add({ kind: 'message', id, bytes: reports.pack(message) }),
      released: (message) => {
        const copy = this.#copyIds.get(message)
        if (copy !== undefined) reports.add({ kind: 'released', id, copy })
      },
      ended: (fault) => this.#end(id, 'ended', fault),
      lost: () => this.#end(id, 'lost', undefined),
      cutOff: (reason) => this.#end(id, 'cutOff', reason),
    }
  }

  #respond(call: number, answer: Buffer | GrpcStatus): void {
    this.#calls.get(call)?.(answer)
    this.#calls.delete(call)
  }

  #keep(copy: number, message: Buffer): void {
    this.#copies.set(copy, message)
    this.#copyIds.set(message, copy)
  }

  #copyOf(copy: number): Buffer {
    const message = this.#copies.get(copy)
    invariant(message !== undefined, 'The main thread has used a copy after releasing it.')
    return message
  }

  #tick(id: number, channel: Http2Channel): void {
    channel.tick()
    if (channel.isHoarding) this.#end(id, 'cutOff', HOARDING)
  }

  #end(id: number, how: keyof ChannelEnds, reason: string | undefined): void {
    if (!this.#open.has(id)) return
    this.#reports.add({ kind: 'end', id, how, reason })
    // A client that has only ended its stream still gets the answers that are on their way. The main
    // thread closes its channel after them.
    if (how !== 'ended' || reason !== undefined) this.#close(id)
  }

  #close(id: number): void {
    const channel = this.#open.get(id)
    this.#open.delete(id)
    channel?.close(CLOSED)
  }

  /** Reports the size once in a turn, since it changes with each frame of a large message. */
  #reportBacklog(): void {
    if (this.#isBacklogReportDue) return
    this.#isBacklogReportDue = true
    setImmediate(() => {
      this.#isBacklogReportDue = false
      this.#reports.add({ kind: 'backlog', bytes: this.#options.backlog.bytes })
    })
  }
}
