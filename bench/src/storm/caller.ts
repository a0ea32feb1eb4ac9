/**
 * A connection of an application over HTTP, which sends requests as they were captured and counts them.
 *
 * @module
 */

import { filled, templateOf, type Request } from '../clients/requests.ts'
import { Connection } from '../drivers/connections/connection.ts'
import { textOf, type HttpAnswer } from '../drivers/connections/response-reader.ts'
import type { Target } from './application.ts'

/** An answer without success. */
export class Refusal extends Error {
  readonly status: number

  constructor(request: Request, answer: HttpAnswer) {
    super(`${request.path} was answered with ${answer.status}: ${textOf(answer)}`)
    this.status = answer.status
  }
}

export class Caller {
  readonly #target: Pick<Target, 'requests'>
  readonly #connection: Connection

  /** Connects from `address` with the first request. */
  constructor(target: Pick<Target, 'url' | 'requests'>, address: string) {
    this.#target = target
    this.#connection = new Connection(target.url, address)
  }

  /** Sends a request for number `n`. Rejects with a `Refusal` unless the status is a success. */
  async ask(request: Request, n: number): Promise<HttpAnswer> {
    this.#target.requests += 1
    const answer = await this.#connection.write(filled(templateOf(request), n))
    if (answer.status >= 300) throw new Refusal(request, answer)
    return answer
  }

  /** Sends a request whose answer is a stream of events. Rejects when that ends. */
  async follow(request: Request, n: number, onEvent: (event: string) => void): Promise<void> {
    this.#target.requests += 1
    await this.#connection.follow(filled(templateOf(request), n), onEvent)
  }

  close(): void {
    this.#connection.close()
  }
}
