/**
 * One client that distinguishes writes with an unknown outcome from writes that certainly failed.
 *
 * @module
 */

import {
  Connection,
  type HttpRequest,
} from '../../../../bench/src/drivers/connections/connection.ts'
import { headerIn } from '../../../../bench/src/drivers/connections/response-reader.ts'

export type Outcome =
  | {
      readonly kind: 'answered'
      readonly status: number
      readonly head: string
      readonly text: string
    }
  /** The request had no effect, and will not have any. */
  | { readonly kind: 'refused' }
  /** The request may have taken effect. `text` is the answer, if there was one. */
  | { readonly kind: 'unknown'; readonly text?: string }

const UNAVAILABLE = 503
const OUTCOME_UNKNOWN = 504

export class Client {
  readonly #url: string
  #connection: Connection

  constructor(url: string) {
    this.#url = url
    this.#connection = new Connection(url)
  }

  /** Sends a request. Never rejects. */
  async ask(request: HttpRequest): Promise<Outcome> {
    try {
      const { status, head, body } = await this.#connection.send(request)
      // The node will close this connection, so send the next request over another.
      if (headerIn(head, 'connection') === 'close') this.#reconnect()
      if (status === UNAVAILABLE) return { kind: 'refused' }
      const text = body.toString()
      if (status === OUTCOME_UNKNOWN) return { kind: 'unknown', text }
      return { kind: 'answered', status, head, text }
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException
      return { kind: code === 'ECONNREFUSED' ? 'refused' : 'unknown' }
    }
  }

  close(): void {
    this.#connection.close()
  }

  #reconnect(): void {
    this.#connection.close()
    this.#connection = new Connection(this.#url)
  }
}
