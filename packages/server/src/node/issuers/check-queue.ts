/**
 * Queues the checks of signatures, and serves the addresses of clients in turn. A client that sends
 * many wrong tokens then delays only its own tokens, and cannot fill the event loop or the thread pool.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'

/** Half of the threads of Node.js, which also read and write files. */
const AT_ONCE = 2
const WAITING_OF_CLIENT_MAX = 2_000
const WAITING_MAX = 10_000

export class CheckQueue {
  /** By the address of the client. The first one is next. */
  readonly #waiting = new Map<string, (() => void)[]>()
  /** The tasks that run or wait. */
  #count = 0

  /** Rejects with `unavailable` if too many tasks wait. */
  async run<T>(client: string, task: () => Promise<T>): Promise<T> {
    const line = this.#waiting.get(client) ?? []
    // Even a full queue takes the first task of a client. The limit of connections bounds their number.
    if (line.length >= (this.#count < WAITING_MAX ? WAITING_OF_CLIENT_MAX : 1)) {
      const message = 'Too many new tokens from this address wait for their check; retry.'
      throw new RegistryError('unavailable', message)
    }
    this.#count += 1
    if (this.#count > AT_ONCE) {
      this.#waiting.set(client, line)
      await new Promise<void>((resolve) => {
        line.push(resolve)
      })
    }
    try {
      return await task()
    } finally {
      this.#count -= 1
      this.#startNext()
    }
  }

  #startNext(): void {
    const [next] = this.#waiting
    if (!next) return
    const [client, line] = next
    this.#waiting.delete(client)
    line.shift()?.()
    if (line.length > 0) this.#waiting.set(client, line)
  }
}
