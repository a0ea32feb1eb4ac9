/**
 * One client of the load. It counts its requests and records unexpected answers.
 *
 * @module
 */

import { Connection } from '../../../bench/src/drivers/connections/connection.ts'
import { headerIn } from '../../../bench/src/drivers/connections/response-reader.ts'
import type { Tally } from './tally.ts'

const SHOWN_MAX_LENGTH = 300

/** A request with its expected statuses. */
export interface CountedRequest {
  /** The name under which it is counted. */
  readonly name: string
  readonly expects: (status: number) => boolean
  readonly request: readonly [method: string, path: string, json?: string]
}

export class LoadClient {
  readonly #url: string
  readonly #tally: Tally
  #connection: Connection

  constructor(url: string, tally: Tally) {
    this.#url = url
    this.#connection = new Connection(url)
    this.#tally = tally
  }

  async ask({ name, expects, request }: CountedRequest): Promise<void> {
    this.#tally.count(name)
    const what = request.join(' ').slice(0, SHOWN_MAX_LENGTH)
    try {
      const { status, head, body } = await this.#connection.request(...request)
      if (!expects(status)) this.#tally.problem(`${what}: ${status} ${String(body)}`)
      if (headerIn(head, 'connection') === 'close') this.#reconnect()
    } catch (error) {
      this.#tally.problem(`${what}: ${String(error)}`)
    }
  }

  /** The node will close this connection, so send the next request over another. */
  #reconnect(): void {
    this.#connection.close()
    this.#connection = new Connection(this.#url)
  }

  close(): void {
    this.#connection.close()
  }
}
