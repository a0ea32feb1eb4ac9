/**
 * Clients of Nacos on gRPC, each with its own connection. They acknowledge pushes, and check the health
 * of their connection as the client for Java does.
 *
 * @module
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { systemClock } from '@rollcall/runtime'
import { GrpcConnection } from '../drivers/grpc-connection.ts'
import { encode, grpcFrame } from '../tools/grpc-frame.ts'
import { GRPC_HEADERS, SET_UP } from './nacos-requests.ts'

const CALL = '/Request/request'
const STREAM = '/BiRequestStream/requestBiStream'
/** More at once would overflow the server's queue of new connections. */
const OPENERS = 64
/** The client waits this long after its set-up, if the server confirms none. */
const SET_UP_MS = 100
const HEALTH_EVERY_MS = 5_000
const HEALTH_TURNS = 50
const APP = encode({ 1: 'app', 2: 'unknown' })
const SUCCESS = Buffer.from('"resultCode":200')
const SERVER_CHECK = payload('ServerCheckRequest', { module: 'internal' })
const HEALTH_CHECK = payload('HealthCheckRequest', { module: 'internal' })

/** Returns a message with its frame. */
export function payload(type: string, body: object): Buffer {
  const json = JSON.stringify({ headers: {}, ...body })
  return grpcFrame({ 2: encode({ 3: type, 7: APP, 8: '127.0.0.1' }), 3: encode({ 2: json }) })
}

export interface Pushed {
  readonly client: number
  readonly atMs: number
  readonly message: Buffer
}

export class NacosClients implements Disposable {
  readonly #connections: GrpcConnection[] = []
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
        const connection = new GrpcConnection(port, GRPC_HEADERS, this.#fail)
        const client = this.#connections.push(connection) - 1
        await this.call(client, SERVER_CHECK)
        this.#openStream(connection, client)
        await sleep(SET_UP_MS)
        if (first) await this.call(client, first)
      }
    }
    await this.unlessFailed(Promise.all(Array.from({ length: OPENERS }, opener)))
  }

  /** Resolves only with an answer that reports success. Any other fails all clients. */
  call(client: number, message: Buffer): Promise<Buffer> {
    return new Promise((resolve) => {
      this.#connections[client]?.call(CALL, message, (answer) => {
        if (answer.includes(SUCCESS)) resolve(answer)
        else this.#fail(new Error(`A call has failed: ${String(answer)}`))
      })
    })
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
      for (const connection of due) connection.call(CALL, HEALTH_CHECK, () => {})
    }
  }

  #openStream(connection: GrpcConnection, client: number): void {
    const send = connection.stream(STREAM, (message) => {
      const atMs = systemClock.monotonicMs()
      const text = message.toString('latin1')
      const [kind] = /NotifySubscriber|ClientDetection/.exec(text) ?? []
      if (kind === undefined) return
      if (kind === 'NotifySubscriber') this.pushed.push({ client, atMs, message })
      const requestId = /"requestId":"([^"]*)"/.exec(text)?.[1]
      send(payload(`${kind}Response`, { resultCode: 200, errorCode: 0, requestId, success: true }))
    })
    send(payload('ConnectionSetupRequest', SET_UP))
  }
}
