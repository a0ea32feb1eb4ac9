/**
 * Clients of Nacos on gRPC, each with its own connection, whose health they check as the client for Java
 * does.
 *
 * @module
 */

import { invariant, systemClock } from '@rollcall/runtime'
import { HEALTH_EVERY_MS, NacosConnection } from './nacos-connection.ts'

/** More at once would overflow the server's queue of new connections. */
const OPENERS = 64
const HEALTH_TURNS = 50

export interface Pushed {
  readonly client: number
  readonly atMs: number
  readonly message: Buffer
}

export class NacosClients implements Disposable {
  readonly #connections: NacosConnection[] = []
  readonly #failed: Promise<never>
  #fail: (error: unknown) => void = () => {}
  readonly #closing = new AbortController()
  /** The lists that the server has pushed. */
  pushed: Pushed[] = []

  constructor() {
    this.#failed = new Promise((_resolve, reject) => (this.#fail = reject))
    this.#failed.catch(() => {})
  }

  /** Each client makes the call `first` when it is connected. */
  async open(port: number, count: number, first?: Buffer): Promise<void> {
    void this.#checkHealth()
    const opener = async (): Promise<void> => {
      while (this.#connections.length < count) {
        const connection = new NacosConnection({ port, onFailure: this.#fail })
        const client = this.#connections.push(connection) - 1
        await connection.setUp('naming', (message) => {
          this.pushed.push({ client, atMs: systemClock.monotonicMs(), message })
        })
        if (first) await connection.call(first)
      }
    }
    await this.unlessFailed(Promise.all(Array.from({ length: OPENERS }, opener)))
  }

  /** Resolves only with an answer that reports success. Any other fails all clients. */
  call(client: number, message: Buffer): Promise<Buffer> {
    const connection = this.#connections[client]
    invariant(connection !== undefined, 'There is no such client.')
    return connection.call(message)
  }

  /** Rejects as soon as a connection or a call has failed. */
  unlessFailed<T>(work: Promise<T>): Promise<T> {
    return Promise.race([this.#failed, work])
  }

  [Symbol.dispose](): void {
    this.#closing.abort()
    for (const connection of this.#connections) connection.close()
  }

  async #checkHealth(): Promise<void> {
    const { signal } = this.#closing
    for (let turn = 0; await systemClock.sleep(HEALTH_EVERY_MS / HEALTH_TURNS, signal); turn += 1) {
      const due = this.#connections.filter((_, client) => (client + turn) % HEALTH_TURNS === 0)
      for (const connection of due) void connection.check()
    }
  }
}
