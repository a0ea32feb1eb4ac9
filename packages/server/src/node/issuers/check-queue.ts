/**
 * Queues signature checks, and serves client addresses round-robin. A client that sends many
 * invalid tokens then delays only its own tokens, and cannot fill the event loop or the thread
 * pool.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'

/** Half of the Node.js thread pool, which also reads and writes files. */
const AT_ONCE = 2
const WAITING_OF_CLIENT_MAX = 2_000
const WAITING_MAX = 10_000

export class CheckQueue {
  /** The waiting tasks by client address. The first address is served next. */
  readonly #waiting = new Map<string, (() => void)[]>()
  /** The number of running and waiting tasks. */
  #count = 0

  /** Rejects with `unavailable` if too many tasks wait. */
  async run<T>(client: string, task: () => Promise<T>): Promise<T> {
    const line = this.#waiting.get(client) ?? []
    // Even a full queue accepts the first task of a client. The connection limit bounds the number
    // of such tasks.
    if (line.length >= (this.#count < WAITING_MAX ? WAITING_OF_CLIENT_MAX : 1)) {
      const message = 'Too many new tokens from this address are waiting for verification; retry.'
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
