/**
 * Delivers the messages of a channel, with a limited number of bytes in each turn of the event
 * loop.
 *
 * Without a limit, a busy peer would delay all requests. With only one message in each turn,
 * acknowledgements and heartbeats would queue up on a busy node, until the node considers its peer
 * lost.
 *
 * @module
 */

import { setImmediate } from 'node:timers'

/**
 * The bytes to deliver in one turn. A full batch is larger, so a turn delivers at most one full
 * batch.
 */
const TURN_BYTES = 65_536
/** Every message counts as at least this size, since even a short message costs some time. */
const MESSAGE_MIN_BYTES = 1_024

/** The socket, which is not read while messages wait. */
interface Source {
  pause(): void
  resume(): void
}

export class PacedMessages {
  readonly #source: Source
  readonly #receive: (text: string) => void
  readonly #waiting: Buffer[] = []
  #turnBytes = 0

  constructor(source: Source, receive: (text: string) => void) {
    this.#source = source
    this.#receive = receive
  }

  add(message: Buffer): void {
    if (this.#turnBytes < TURN_BYTES && this.#waiting.length === 0) this.#pass(message)
    else if (this.#waiting.push(message) === 1) this.#source.pause()
  }

  /** Passes on all waiting messages. Call it before the end of the channel is reported. */
  flush(): void {
    for (const message of this.#waiting.splice(0)) this.#receive(message.toString())
  }

  #pass(message: Buffer): void {
    if (this.#turnBytes === 0) setImmediate(() => this.#nextTurn())
    this.#turnBytes += Math.max(message.length, MESSAGE_MIN_BYTES)
    this.#receive(message.toString())
  }

  #nextTurn(): void {
    this.#turnBytes = 0
    if (this.#waiting.length === 0) return
    while (this.#turnBytes < TURN_BYTES) {
      const message = this.#waiting.shift()
      if (!message) break
      this.#pass(message)
    }
    if (this.#waiting.length === 0) this.#source.resume()
  }
}
