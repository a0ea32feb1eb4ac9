/**
 * The main thread's end of the transport: runs its thread, and passes each report to the socket or
 * channel that it concerns.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import { deferred, messageOf, type ClockAndLog } from '@rollcall/runtime'
import type { CatchUp } from '../../../../http/order/catch-up.ts'
import { CLOSED, type OpenChannel, type Peer } from '../channel.ts'
import { Batches } from './batches.ts'
import { Copies } from './copies.ts'
import { Pace } from './pace.ts'
import type { ChannelReport, Command, Report, TransportSettings } from './protocol.ts'
import { RemoteChannel, type RemoteChannelOptions } from './remote-channel.ts'
import { RemoteSocket } from './remote-socket.ts'
import type { StartThread, TransportThread } from './start-thread.ts'

export interface RemoteTransportOptions extends ClockAndLog {
  readonly startThread: StartThread
  readonly catchUp: Pick<CatchUp, 'isUnderWay'>
  /** Decides whether a new socket is served. If not, it must destroy the socket. */
  readonly admit: (socket: RemoteSocket) => boolean
  /** Takes an admitted socket that is ready for calls. It must open the channel at once. */
  readonly serve: (socket: RemoteSocket, peer: Peer, openChannel: OpenChannel) => void
  readonly onBacklogChange: () => void
}

export class RemoteTransport {
  readonly pace: Pace
  readonly #options: RemoteTransportOptions
  readonly #commands = new Batches<Command>((items, moved) => this.#thread?.post(items, moved))
  readonly #ofChannels: RemoteChannelOptions
  readonly #sockets = new Map<number, RemoteSocket>()
  readonly #channels = new Map<number, RemoteChannel>()
  readonly #listening = deferred<number | Error>()
  /** Resolves when the thread has exited: with an error, unless `stop` has ended it. */
  readonly #exit = deferred<RegistryError | undefined>()
  #thread: TransportThread | undefined
  #backlogBytes = 0
  #hasStopped = false

  constructor(options: RemoteTransportOptions) {
    const commands = this.#commands
    const pace = new Pace(options.clock, () => commands.add({ kind: 'endRound' }))
    const copies = new Copies(commands, pace)
    this.pace = pace
    this.#options = options
    this.#ofChannels = { commands, copies, pace, onClose: (id) => this.#channels.delete(id) }
  }

  /** The bytes of the requests, answers and pushes that the thread holds. */
  get bufferBytes(): number {
    return this.#backlogBytes + this.#ofChannels.copies.bytes
  }

  /** Starts the thread, and returns its port. Rejects with the error of `listen`, or of the thread. */
  async listen(settings: TransportSettings): Promise<number> {
    try {
      this.#thread = this.#options.startThread(settings, {
        handle: (reports) => {
          for (const report of reports) this.#handle(report)
        },
        exited: (cause) => this.#exited(cause),
      })
    } catch (error) {
      throw threadFailure(error)
    }
    const port = await this.#listening.promise
    if (typeof port !== 'number') throw port
    return port
  }

  /** Resolves after `stop`. Rejects with `unavailable` if the thread fails. */
  async untilEnded(): Promise<void> {
    const failure = await this.#exit.promise
    if (failure) throw failure
  }

  send(command: Command): void {
    this.#commands.add(command)
  }

  /** Closes the port and all sockets, and ends the thread. */
  async stop(): Promise<void> {
    if (!this.#thread) return
    this.send({ kind: 'stop' })
    await this.#exit.promise
  }

  #handle(report: Report): void {
    switch (report.kind) {
      case 'call':
      case 'message':
      case 'released':
      case 'end':
        return this.#passToChannel(report)
      case 'roundDone':
        return this.pace.roundDone()
      case 'accepted':
        return this.#accept(report.id, report.address)
      case 'opened':
        return this.#open(report.id, report.peer)
      case 'closed':
        return this.#closed(report.id)
      case 'backlog':
        this.#backlogBytes = report.bytes
        return this.#options.onBacklogChange()
      case 'log':
        return this.#options.log[report.level](report.fields, report.message)
      case 'listening':
        return this.#listening.resolve(report.port)
      case 'cannotListen':
        return this.#listening.resolve(
          Object.assign(new Error(report.message), { code: report.code }),
        )
      case 'stopped':
        this.#hasStopped = true
        return void this.#thread?.terminate()
    }
  }

  #passToChannel(report: ChannelReport): void {
    const channel = this.#channels.get(report.id)
    if (channel) channel.handle(report)
    else if (report.kind === 'call') this.send({ kind: 'fail', call: report.call, status: CLOSED })
  }

  #accept(id: number, address: string | undefined): void {
    const { admit, catchUp } = this.#options
    const socket = new RemoteSocket(id, address, this.#commands)
    this.#sockets.set(id, socket)
    if (admit(socket)) this.send({ kind: 'admit', id, wasPaused: catchUp.isUnderWay })
  }

  #open(id: number, peer: Peer): void {
    const socket = this.#sockets.get(id)
    if (!socket) return this.send({ kind: 'close', id })
    this.#options.serve(socket, peer, (receiver) => {
      const channel = new RemoteChannel(id, receiver, this.#ofChannels)
      this.#channels.set(id, channel)
      return channel
    })
  }

  #closed(id: number): void {
    this.#sockets.get(id)?.emit('close')
    this.#sockets.delete(id)
  }

  /** The clients of a failed thread are not at fault, so their instances stay. */
  #exited(cause: unknown): void {
    this.#thread = undefined
    for (const [id, channel] of this.#channels)
      channel.handle({ kind: 'end', id, how: 'cutOff', reason: undefined })
    for (const id of this.#sockets.keys()) this.#closed(id)
    if (this.#hasStopped) return this.#exit.resolve(undefined)
    this.#options.log.error({ err: cause }, 'the thread of the Nacos gRPC port has failed')
    const failure = threadFailure(cause)
    this.#listening.resolve(failure)
    this.#exit.resolve(failure)
  }
}

function threadFailure(cause: unknown): RegistryError {
  const message = `The thread of the Nacos gRPC port has failed (${messageOf(cause)}); check the limits of the process for memory and threads, and start the node again.`
  return new RegistryError('unavailable', message, { cause })
}
