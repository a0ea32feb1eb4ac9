/**
 * Clients of Consul that wait in blocking queries, each on its own connection, and ask again as soon as
 * they have an answer.
 *
 * @module
 */

import { invariant, systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { untilIdle, type Server } from '../clients/contest.ts'
import { readOf, type Request } from '../clients/requests.ts'
import { Connection, type HttpRequest } from '../drivers/connections/connection.ts'
import { headerIn, textOf, type HttpAnswer } from '../drivers/connections/response-reader.ts'

interface Ended {
  readonly client: number
  readonly atMs: number
  readonly answer: HttpAnswer
}

/** More at once would overflow the server's queue of new connections. */
const OPENERS = 64
const WAIT = 'wait=300000ms'

export class WaitingClients implements AsyncDisposable {
  readonly #server: Server
  readonly #connections: Connection[] = []
  #ended: Ended[] = []
  #failure: unknown

  constructor(server: Server) {
    this.#server = server
  }

  /** Adds a client for each number below `count`, and resolves when the server is idle again. */
  async open(count: number, request: Request): Promise<void> {
    const opener = async (): Promise<void> => {
      while (this.#connections.length < count) {
        const connection = new Connection(this.#server.url)
        const client = this.#connections.push(connection) - 1
        const ask = asking(connection, readOf(request, client))
        this.#keepWaiting(client, ask, await ask()).catch((error: unknown) => {
          this.#failure ??= error
        })
      }
    }
    await Promise.all(Array.from({ length: OPENERS }, opener))
    await untilIdle(this.#server.pid)
  }

  /** The number of waits that have ended since `forget`. */
  get ended(): number {
    if (this.#failure) throw new Error('A waiting client has failed.', { cause: this.#failure })
    return this.#ended.length
  }

  forget(): void {
    this.#ended = []
  }

  /** Returns the time at which the last client got an answer with this text. */
  async allHave(text: string): Promise<number> {
    const count = this.#connections.length
    // Answers are decoded afterwards, so that this does not delay the others.
    await until('all waits have ended', () => this.ended >= count || undefined)
    return await until(`all clients have ${text}`, () => {
      const first = new Map<number, number>()
      for (const { client, atMs, answer } of this.#ended) {
        if (!first.has(client) && textOf(answer).includes(text)) first.set(client, atMs)
      }
      return first.size === count ? Math.max(...first.values()) : undefined
    })
  }

  [Symbol.asyncDispose](): Promise<void> {
    for (const connection of this.#connections) connection.close()
    return Promise.resolve()
  }

  async #keepWaiting(client: number, ask: Ask, first: HttpAnswer): Promise<void> {
    for (let answer = first; ;) {
      answer = await ask(answer)
      this.#ended.push({ client, atMs: systemClock.monotonicMs(), answer })
    }
  }
}

/** Waits for a change of the previous answer, if there is one. */
type Ask = (previous?: HttpAnswer) => Promise<HttpAnswer>

function asking(connection: Connection, plain: HttpRequest): Ask {
  return async (previous) => {
    const index = previous && headerIn(previous.head, 'x-consul-index')
    const path = index === undefined ? plain.path : `${plain.path}&index=${index}&${WAIT}`
    const answer = await connection.send({ ...plain, path })
    invariant(answer.status === 200 || answer.status === 404, `${path} got ${answer.status}.`)
    return answer
  }
}
