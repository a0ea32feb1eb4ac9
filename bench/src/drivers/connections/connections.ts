/**
 * A pool of connections to one node.
 *
 * @module
 */

import { Connection, mustSucceed, type HttpRequest } from './connection.ts'
import type { HttpAnswer } from './response-reader.ts'

export class Connections {
  readonly #url: string
  readonly #free: Connection[] = []

  /** Connects on demand. The connections stay open until the process ends. */
  constructor(url: string) {
    this.#url = url
  }

  /** Sends a request, and throws unless the answer has a success status. Read the body at once. */
  async request(
    ...request: readonly [method: string, path: string, json?: string]
  ): Promise<HttpAnswer> {
    return this.#lend((connection) => mustSucceed(connection, ...request))
  }

  /** Sends a request and returns the answer with any status. Read the body at once. */
  async ask(method: string, path: string): Promise<HttpAnswer> {
    return this.#lend((connection) => connection.request(method, path))
  }

  /** The same for any request. */
  async send(request: HttpRequest): Promise<HttpAnswer> {
    return this.#lend((connection) => connection.send(request))
  }

  async #lend(use: (connection: Connection) => Promise<HttpAnswer>): Promise<HttpAnswer> {
    const connection = this.#free.pop() ?? new Connection(this.#url)
    const answer = await use(connection)
    this.#free.push(connection)
    return answer
  }
}
