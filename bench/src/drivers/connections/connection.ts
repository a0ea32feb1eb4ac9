/**
 * One keep-alive connection to a node, with one request at a time.
 *
 * @module
 */

import { connect, type Socket } from 'node:net'
import { ConnectionLost } from './connection-lost.ts'
import { EventReader } from './event-reader.ts'
import { ResponseReader, type HttpAnswer } from './response-reader.ts'

interface Pending {
  readonly resolve: (answer: HttpAnswer) => void
  readonly reject: (error: Error) => void
}

/** A request in the format of HTTP/1.1. */
export interface HttpRequest {
  readonly method: string
  readonly path: string
  /** Complete lines, including their line breaks. */
  readonly headers?: string
  readonly body?: string | undefined
}

export class Connection {
  readonly #url: URL
  readonly #from: { readonly localAddress?: string }
  #socket: Socket | undefined
  #pending: Pending | undefined
  #events: EventReader | undefined

  /** Connects to a node with the first request, and reconnects if the node has closed the connection. */
  constructor(url: string, localAddress?: string) {
    this.#from = localAddress === undefined ? {} : { localAddress }
    this.#url = new URL(url)
  }

  /** Sends a request with an optional JSON body. The body of the answer is valid until the next request. */
  request(method: string, path: string, json?: string): Promise<HttpAnswer> {
    const headers = json === undefined ? '' : 'Content-Type: application/json\r\n'
    return this.send({ method, path, headers, body: json })
  }

  /** Sends any request. The body of the answer is valid until the next request. */
  send({ method, path, headers = '', body = '' }: HttpRequest): Promise<HttpAnswer> {
    const length = Buffer.byteLength(body)
    const head = `${method} ${path} HTTP/1.1\r\nHost: ${this.#url.host}\r\n${headers}Content-Length: ${length}\r\n\r\n`
    return this.write(head + body)
  }

  /** Sends the text of a request as it is. */
  write(text: string): Promise<HttpAnswer> {
    this.#socket ??= this.#connect()
    const socket = this.#socket
    return new Promise((resolve, reject) => {
      this.#pending = { resolve, reject }
      socket.write(text)
    })
  }

  /** Sends the last request of the connection, whose answer is a stream of events. Rejects when that ends. */
  async follow(text: string, onEvent: (event: string) => void): Promise<void> {
    this.#events = new EventReader(onEvent)
    await this.write(text)
  }

  close(): void {
    this.#socket?.destroy()
  }

  #connect(): Socket {
    const { hostname, port } = this.#url
    const socket = connect({ host: hostname, port: Number(port), noDelay: true, ...this.#from })
    const reader = new ResponseReader((answer) => {
      const pending = this.#pending
      this.#pending = undefined
      // Eureka ends a connection after 100 requests.
      if (answer.head.includes('Connection: close')) this.#socket = undefined
      pending?.resolve(answer)
    })
    socket.on('data', (chunk) => {
      try {
        if (this.#events) this.#events.feed(chunk)
        else reader.feed(chunk)
      } catch (error) {
        socket.destroy(error as Error)
      }
    })
    // The node closes idle connections; that is an error only during a request.
    const fail = (error: Error) => {
      if (this.#socket !== socket) return
      this.#socket = undefined
      this.#pending?.reject(error)
      this.#pending = undefined
    }
    socket.on('error', fail)
    socket.on('end', () => {
      fail(new ConnectionLost('The node closed the connection.'))
    })
    socket.on('close', () => {
      fail(new ConnectionLost('The connection was lost.'))
    })
    return socket
  }
}

/** Sends a request, and throws unless the answer has a success status. */
export async function mustSucceed(
  connection: Connection,
  ...request: readonly [method: string, path: string, json?: string]
): Promise<HttpAnswer> {
  const answer = await connection.request(...request)
  if (answer.status < 300) return answer
  const [method, path] = request
  throw new Error(`${method} ${path} was answered with ${answer.status}: ${String(answer.body)}`)
}
