/**
 * A connection of Nacos' client for Java on gRPC, with its stream, on which it acknowledges pushes.
 *
 * @module
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { GrpcConnection } from '../drivers/connections/grpc-connection.ts'
import { encode, grpcFrame } from '../tools/grpc-frame.ts'
import { GRPC_HEADERS, SET_UP } from './nacos-requests.ts'

export const HEALTH_EVERY_MS = 5_000

const CALL = '/Request/request'
const STREAM = '/BiRequestStream/requestBiStream'
/** The client waits this long after its set-up, if the server confirms none. */
const SET_UP_MS = 100
const APP = encode({ 1: 'app', 2: 'unknown' })
const SUCCESS = Buffer.from('"resultCode":200')
const SERVER_CHECK = payload('ServerCheckRequest', { module: 'internal' })
const HEALTH_CHECK = payload('HealthCheckRequest', { module: 'internal' })

/** Returns a message with its frame. */
export function payload(type: string, body: object): Buffer {
  const json = JSON.stringify({ headers: {}, ...body })
  return grpcFrame({ 2: encode({ 3: type, 7: APP, 8: '127.0.0.1' }), 3: encode({ 2: json }) })
}

export interface NacosConnectionOptions {
  readonly port: number
  readonly localAddress?: string
  readonly onCall?: () => void
  readonly onFailure: (error: Error) => void
}

export class NacosConnection {
  readonly #options: NacosConnectionOptions
  readonly #connection: GrpcConnection
  #isSetUp = false

  constructor(options: NacosConnectionOptions) {
    this.#options = options
    this.#connection = new GrpcConnection(options, GRPC_HEADERS, options.onFailure)
  }

  /** `onList` gets each list that the server pushes. */
  async setUp(module: 'naming' | 'config', onList: (message: Buffer) => void): Promise<void> {
    await this.check()
    const send = this.#connection.stream(STREAM, (message) => {
      const text = message.toString('latin1')
      const [kind] = /NotifySubscriber|ClientDetection/.exec(text) ?? []
      if (kind === undefined) return
      if (kind === 'NotifySubscriber') onList(message)
      const requestId = /"requestId":"([^"]*)"/.exec(text)?.[1]
      send(payload(`${kind}Response`, { resultCode: 200, errorCode: 0, requestId, success: true }))
    })
    send(payload('ConnectionSetupRequest', { ...SET_UP, labels: { ...SET_UP.labels, module } }))
    await sleep(SET_UP_MS)
    this.#isSetUp = true
  }

  /** Checks the health of the connection, or of the server if the connection is new. */
  async check(): Promise<void> {
    await this.call(this.#isSetUp ? HEALTH_CHECK : SERVER_CHECK)
  }

  /** Resolves only with an answer that reports success. Any other is a failure of the connection. */
  call(message: Buffer): Promise<Buffer> {
    const { onCall, onFailure } = this.#options
    onCall?.()
    return new Promise((resolve) => {
      this.#connection.call(CALL, message, (answer) => {
        if (answer.includes(SUCCESS)) resolve(answer)
        else onFailure(new Error(`A call has failed: ${String(answer)}`))
      })
    })
  }

  close(): void {
    this.#connection.close()
  }
}
