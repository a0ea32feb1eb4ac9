/**
 * The main thread's end of a channel whose socket is in the transport thread.
 *
 * @module
 */

import { CLOSED, GrpcStatus, type GrpcChannel, type Receiver } from '../channel.ts'
import { unpack, type Batches } from './batches.ts'
import type { Copies, Copy } from './copies.ts'
import type { Pace } from './pace.ts'
import type { ChannelReport, Command } from './protocol.ts'

/** What all channels of a port share. */
export interface RemoteChannelOptions {
  readonly commands: Batches<Command>
  readonly copies: Copies
  readonly pace: Pace
  readonly onClose: (id: number) => void
}

/** A channel takes no further pushes while this many bytes wait for its client. */
const CONGESTED_BYTES = 131_072
/** Up to this size, copying an answer for each call is cheaper than tracking a shared copy. */
const UNSHARED_MAX_BYTES = 8_192

export class RemoteChannel implements GrpcChannel {
  readonly #id: number
  readonly #receiver: Receiver
  readonly #options: RemoteChannelOptions
  /** The copies that the transport has not written yet. */
  readonly #pushes: Copy[] = []
  readonly #answers: Copy[] = []
  readonly #drain = (): void => this.#receiver.drained()
  #pushBytes = 0
  #running = 0
  #onIdle: (() => void) | undefined
  #isClosed = false

  constructor(id: number, receiver: Receiver, options: RemoteChannelOptions) {
    this.#id = id
    this.#receiver = receiver
    this.#options = options
  }

  requestRoom(): boolean {
    const { pace } = this.#options
    if (this.#pushBytes >= CONGESTED_BYTES) return false
    const { hasRoom } = pace
    if (hasRoom) pace.count(1)
    else pace.queuePusher(this.#drain)
    return hasRoom
  }

  send(message: Buffer): void {
    if (this.#isClosed) return
    const { commands, copies } = this.#options
    const copy = copies.use(message)
    this.#pushes.push(copy)
    this.#pushBytes += message.length
    commands.add({ kind: 'push', id: this.#id, copy: copy.id })
  }

  whenIdle(listener: () => void): void {
    this.#onIdle = this.#running > 0 ? listener : undefined
    if (this.#running === 0) listener()
  }

  close(): void {
    const { commands, copies, onClose } = this.#options
    this.#isClosed = true
    commands.add({ kind: 'close', id: this.#id })
    for (const copy of [...this.#pushes.splice(0), ...this.#answers.splice(0)]) copies.release(copy)
    onClose(this.#id)
  }

  handle(report: ChannelReport): void {
    switch (report.kind) {
      case 'call':
        return this.#call(report.call, unpack(report.bytes))
      case 'message':
        return this.#receiver.receive(unpack(report.bytes))
      case 'released':
        return this.#release(report.copy)
      case 'end':
        return this.#receiver[report.how](report.reason)
    }
  }

  #call(call: number, message: Buffer): void {
    const answer = this.#receiver.call(message)
    if (answer instanceof Promise) void this.#answerLater(call, answer)
    else this.#answer(call, answer)
  }

  async #answerLater(call: number, later: Promise<Buffer | GrpcStatus>): Promise<void> {
    this.#running += 1
    this.#answer(call, await later)
    this.#running -= 1
    if (this.#onIdle) this.whenIdle(this.#onIdle)
  }

  #answer(call: number, answer: Buffer | GrpcStatus): void {
    const { commands, copies } = this.#options
    if (answer instanceof GrpcStatus) return commands.add({ kind: 'fail', call, status: answer })
    if (this.#isClosed) return commands.add({ kind: 'fail', call, status: CLOSED })
    if (answer.length <= UNSHARED_MAX_BYTES)
      return commands.add({ kind: 'answer', call, bytes: commands.pack(answer) })
    const copy = copies.use(answer)
    this.#answers.push(copy)
    commands.add({ kind: 'answerCopy', call, copy: copy.id })
  }

  #release(id: number): void {
    const push = takeFrom(this.#pushes, id)
    const copy = push ?? takeFrom(this.#answers, id)
    if (copy) this.#options.copies.release(copy)
    if (!push) return
    this.#pushBytes -= push.message.length
    this.#drain()
  }
}

function takeFrom(copies: Copy[], id: number): Copy | undefined {
  const index = copies.findIndex((copy) => copy.id === id)
  return index < 0 ? undefined : copies.splice(index, 1)[0]
}
