/**
 * The transport: the listening socket, and each connection until it has a channel. It runs in a thread
 * of its own, and serves only the connections that the main thread admits.
 *
 * @module
 */

import { createServer, type AddressInfo, type Server, type Socket } from 'node:net'
import { TLSSocket } from 'node:tls'
import type { Clock, LogFields, Logger } from '@rollcall/runtime'
import { certificateNamesOf } from '../../../../http/connections/client-connections.ts'
import { BACKLOG, type ListenAt } from '../../../../http/connections/listener.ts'
import { addressOf, plainOf } from '../../../../http/connections/plain-socket.ts'
import type { Batches, PostBatch } from '../thread/batches.ts'
import type { Command, Report, TransportSettings } from '../thread/protocol.ts'
import { Channels } from './channels.ts'
import { Handshakes } from './handshakes.ts'
import { ReportSchedule } from './report-schedule.ts'

export class Transport {
  readonly #at: ListenAt
  readonly #server: Server
  readonly #schedule: ReportSchedule
  readonly #reports: Batches<Report>
  readonly #log: Logger
  readonly #channels: Channels
  readonly #handshakes: Handshakes | undefined
  readonly #sockets = new Map<number, Socket>()
  /** The ids of the sockets that have no channel yet. */
  readonly #opening = new Map<Socket, number>()
  #lastId = 0
  #closed: Promise<unknown> | undefined

  constructor(settings: TransportSettings, clock: Clock, post: PostBatch<Report>) {
    const { at, tls } = settings
    this.#at = at
    this.#schedule = new ReportSchedule(post, clock)
    this.#reports = this.#schedule.reports
    this.#log = logTo(this.#reports)
    this.#channels = new Channels(settings, clock, this.#reports)
    this.#handshakes =
      tls && new Handshakes(tls, { clock, log: this.#log }, (socket) => this.#serve(socket))
    this.#server = createServer({ noDelay: true, pauseOnConnect: true }, (socket) =>
      this.#accept(socket),
    )
  }

  /** Reports `listening` or `cannotListen`. */
  listen(): void {
    const server = this.#server
    server.on('error', ({ code, message }: NodeJS.ErrnoException) => {
      if (server.listening) this.#log.warn({ reason: message }, 'refused a connection')
      else this.#reports.add({ kind: 'cannotListen', code, message })
    })
    server.listen({ ...this.#at, backlog: BACKLOG }, () => {
      this.#reports.add({ kind: 'listening', port: (server.address() as AddressInfo).port })
    })
  }

  handle(commands: readonly Command[]): void {
    for (const command of commands) {
      if (command.kind === 'admit') this.#admit(command.id, command.wasPaused)
      else if (command.kind === 'destroy') this.#sockets.get(command.id)?.destroy()
      else if (command.kind === 'certificates') this.#handshakes?.use(command.files)
      else if (command.kind === 'endRound') this.#schedule.roundEnded()
      else if (command.kind === 'unlisten') this.#unlisten()
      else if (command.kind === 'stop') void this.#stop()
      else this.#channels.handle(command)
    }
  }

  logWarning({ name, message }: Error): void {
    this.#log.warn({ reason: `${name}: ${message}` }, 'Node.js reported a warning')
  }

  #accept(socket: Socket): void {
    const id = (this.#lastId += 1)
    this.#schedule.accepted()
    this.#sockets.set(id, socket)
    this.#opening.set(socket, id)
    socket.on('close', () => {
      this.#sockets.delete(id)
      this.#opening.delete(socket)
      this.#reports.add({ kind: 'closed', id })
    })
    this.#reports.add({ kind: 'accepted', id, address: socket.remoteAddress })
  }

  #admit(id: number, wasPaused: boolean): void {
    const socket = this.#sockets.get(id)
    if (!socket || socket.destroyed) return
    socket.resume()
    if (this.#handshakes) this.#handshakes.begin(socket, wasPaused)
    else this.#serve(socket)
  }

  #serve(socket: Socket): void {
    const id = this.#opening.get(plainOf(socket))
    if (id === undefined || this.#closed) return void socket.destroy()
    this.#opening.delete(plainOf(socket))
    const peer = {
      address: addressOf(socket),
      hasTls: socket instanceof TLSSocket,
      certificateNames: certificateNamesOf(socket),
    }
    this.#reports.add({ kind: 'opened', id, peer })
    this.#channels.open(id, socket)
  }

  #unlisten(): void {
    this.#closed ??= new Promise((resolve) => this.#server.close(resolve))
  }

  /** The main thread closes the channels, so that their last answers are written first. */
  async #stop(): Promise<void> {
    this.#unlisten()
    for (const socket of this.#opening.keys()) socket.destroy()
    await this.#closed
    this.#reports.add({ kind: 'stopped' })
  }
}

function logTo(reports: Batches<Report>): Logger {
  const at =
    (level: keyof Logger) =>
    (fields: LogFields, message: string): void =>
      reports.add({ kind: 'log', level, fields, message })
  return { error: at('error'), warn: at('warn'), info: at('info'), debug: at('debug') }
}
