/**
 * Lets clients take turns at the checks of signatures. So a flood of wrong tokens waits for itself,
 * and leaves the event loop and the thread pool to other requests.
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
  #count = 0

  /** Rejects with `unavailable` if too many tasks wait. */
  async run<T>(client: string, task: () => Promise<T>): Promise<T> {
    const line = this.#waiting.get(client) ?? []
    // A client without a waiting task always gets a place; the limit of connections bounds these.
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
