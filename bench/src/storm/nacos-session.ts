/**
 * One of the two connections of a Nacos application. Like the client for Java, it replaces a lost
 * connection, and then repeats the calls whose effect ends with a connection.
 *
 * @module
 */

import { isConnectionLost } from '../drivers/connections/connection-lost.ts'
import { NacosConnection } from '../peers/nacos-connection.ts'
import type { Target } from './application.ts'
import { retried } from './retried.ts'

export interface NacosSessionOptions {
  readonly target: Target
  readonly address: string
  readonly module: 'naming' | 'config'
  /** Gets each list that the server pushes. */
  readonly onList: (message: Buffer) => void
  readonly onSetUp: () => void
}

/** Its calls reject if the connection is lost. Any other failure ends the process. */
export class NacosSession {
  readonly #options: NacosSessionOptions
  readonly #lasting = new Set<Buffer>()
  /** Rejects the calls that are under way. */
  readonly #rejects = new Set<(error: Error) => void>()
  #connection: NacosConnection | undefined
  #ready: Promise<void> | undefined
  #isRestoring = false

  constructor(options: NacosSessionOptions) {
    this.#options = options
  }

  check(): Promise<void> {
    return this.#unlessLost(this.#connect().check())
  }

  async call(message: Buffer): Promise<Buffer> {
    await this.#setUp()
    return await this.#unlessLost(this.#connect().call(message))
  }

  /** Makes a call now, and again on each later connection. */
  async keep(message: Buffer): Promise<Buffer> {
    const answer = await this.call(message)
    this.#lasting.add(message)
    return answer
  }

  close(): void {
    this.#connection?.close()
  }

  #setUp(): Promise<void> {
    const { module, onList, onSetUp } = this.#options
    const prepare = async (connection: NacosConnection): Promise<void> => {
      await connection.setUp(module, onList)
      onSetUp()
      for (const message of this.#lasting) await connection.call(message)
    }
    return (this.#ready ??= this.#unlessLost(prepare(this.#connect())))
  }

  #connect(): NacosConnection {
    const { target, address } = this.#options
    return (this.#connection ??= new NacosConnection({
      port: target.grpcPort,
      localAddress: address,
      onCall: () => (target.requests += 1),
      onFailure: (error) => this.#lose(error),
    }))
  }

  #unlessLost<Result>(work: Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.#rejects.add(reject)
      void work.then(resolve, reject).then(() => this.#rejects.delete(reject))
    })
  }

  #lose(error: Error): void {
    if (!isConnectionLost(error)) throw error
    this.close()
    this.#connection = undefined
    this.#ready = undefined
    // If no call fails, the stream counts as the failed request.
    if (this.#rejects.size === 0) this.#options.target.failed += 1
    for (const reject of this.#rejects) reject(error)
    this.#rejects.clear()
    if (this.#lasting.size > 0 && !this.#isRestoring) void this.#restore()
  }

  async #restore(): Promise<void> {
    this.#isRestoring = true
    await retried(this.#options.target, () => this.#setUp())
    this.#isRestoring = false
  }
}
