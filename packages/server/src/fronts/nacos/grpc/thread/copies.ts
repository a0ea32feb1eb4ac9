/**
 * Tracks the messages of which the transport has a copy.
 *
 * Thousands of clients may get the same list of several megabytes. It is copied to the transport
 * once, and stays there until the last of their connections has written it or has closed.
 *
 * @module
 */

import type { Batches } from './batches.ts'
import type { Pace } from './pace.ts'
import type { Command } from './protocol.ts'

export interface Copy {
  readonly id: number
  readonly message: Buffer
  users: number
}

/** This many copied bytes count as much as a call, so that the pace also bounds the bytes in transit. */
const UNIT_BYTES = 65_536

export class Copies {
  readonly #commands: Batches<Command>
  readonly #pace: Pick<Pace, 'count'>
  readonly #byMessage = new Map<Buffer, Copy>()
  #lastId = 0
  #bytes = 0

  constructor(commands: Batches<Command>, pace: Pick<Pace, 'count'>) {
    this.#commands = commands
    this.#pace = pace
  }

  get bytes(): number {
    return this.#bytes
  }

  /** Returns the transport's copy of a message. The caller must `release` it once. */
  use(message: Buffer): Copy {
    const copy = this.#byMessage.get(message) ?? this.#send(message)
    copy.users += 1
    return copy
  }

  release(copy: Copy): void {
    copy.users -= 1
    if (copy.users > 0) return
    this.#byMessage.delete(copy.message)
    this.#bytes -= copy.message.length
    this.#commands.add({ kind: 'forget', copy: copy.id })
  }

  #send(message: Buffer): Copy {
    const copy = { id: (this.#lastId += 1), message, users: 0 }
    this.#byMessage.set(message, copy)
    this.#bytes += message.length
    this.#commands.add({ kind: 'keep', copy: copy.id, bytes: this.#commands.pack(message) })
    this.#pace.count(Math.floor(message.length / UNIT_BYTES))
    return copy
  }
}
