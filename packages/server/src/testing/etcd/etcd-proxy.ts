/**
 * A proxy before a member of etcd. For each call a test decides to forward it, delay it, lose its
 * answer or reject it. Delayed calls can be sent later, like copies that were long in flight.
 *
 * @module
 */

import {
  Client,
  credentials,
  Metadata,
  Server,
  ServerCredentials,
  status as STATUS,
  type handleBidiStreamingCall,
  type handleUnaryCall,
  type ServiceError,
} from '@grpc/grpc-js'
import { METHODS } from '../../engines/etcd/client/methods.ts'

/** What to do with a call. */
export type Passage =
  | 'pass'
  /** Delays the call until `letThrough`. The client gets an error without an answer of etcd. */
  | 'keep'
  /** Forwards the call, but loses the answer. */
  | 'lose'
  /** Rejects the call with this error, without forwarding it. */
  | { readonly code: number; readonly details: string }
  /** Forwards the call, and changes the answer. */
  | { readonly alter: (answer: Buffer) => Buffer }

/** A call as bytes, which contain its keys and values. */
export interface ProxiedCall {
  readonly path: string
  readonly bytes: Buffer
}

type Decide = (call: ProxiedCall) => Passage | Promise<Passage>

const UNLIMITED = {
  'grpc.max_receive_message_length': -1,
  'grpc.max_send_message_length': -1,
} as const
const STREAMS: ReadonlySet<string> = new Set([METHODS.watch.path, METHODS.keepAlive.path])
const asIs = (bytes: Buffer) => bytes

export class EtcdProxy implements AsyncDisposable {
  /** Called for each call, except streams. */
  decide: Decide = () => 'pass'
  readonly #server = new Server(UNLIMITED)
  readonly #etcd: Client
  #kept: ProxiedCall[] = []
  /** Delayed events of watches. Undefined while they are forwarded. */
  #events: (() => void)[] | undefined
  #port = 0

  private constructor(url: string) {
    this.#etcd = new Client(new URL(url).host, credentials.createInsecure(), UNLIMITED)
    for (const { path } of Object.values(METHODS)) this.#serve(path)
  }

  static async before(url: string): Promise<EtcdProxy> {
    const proxy = new EtcdProxy(url)
    proxy.#port = await new Promise<number>((resolve, reject) => {
      proxy.#server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, port) => {
        if (error) reject(error)
        else resolve(port)
      })
    })
    return proxy
  }

  get url(): string {
    return `http://127.0.0.1:${this.#port}`
  }

  /** The number of delayed calls. */
  get kept(): number {
    return this.#kept.length
  }

  /** Delays all events of watches, which stay open. */
  keepEvents(): void {
    this.#events ??= []
  }

  /** Forwards the delayed events, and all later ones. */
  letEventsThrough(): void {
    const events = this.#events ?? []
    this.#events = undefined
    for (const forward of events) forward()
  }

  /** Forwards the delayed calls. Resolves when etcd has answered all of them. */
  async letThrough(): Promise<void> {
    const kept = this.#kept
    this.#kept = []
    await Promise.allSettled(kept.map((call) => this.#ask(call)))
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.#server.forceShutdown()
    this.#etcd.close()
    return Promise.resolve()
  }

  #serve(path: string): void {
    const isStream = STREAMS.has(path)
    const definition = {
      path,
      requestStream: isStream,
      responseStream: isStream,
      requestSerialize: asIs,
      requestDeserialize: asIs,
      responseSerialize: asIs,
      responseDeserialize: asIs,
    }
    this.#server.addService(
      { call: definition },
      { call: isStream ? this.#lead(path) : this.#take(path) },
    )
  }

  #take(path: string): handleUnaryCall<Buffer, Buffer> {
    return ({ request }, answer) => {
      this.#answer({ path, bytes: request }).then(
        (bytes) => {
          answer(null, bytes)
        },
        (error: unknown) => {
          const { code, details } = error as ServiceError
          answer({ code, details })
        },
      )
    }
  }

  async #answer(call: ProxiedCall): Promise<Buffer> {
    const passage = await this.decide(call)
    if (passage === 'pass') return await this.#ask(call)
    if (typeof passage === 'object' && 'alter' in passage) {
      return passage.alter(await this.#ask(call))
    }
    if (passage === 'keep') this.#kept.push(call)
    else if (passage === 'lose') await this.#ask(call)
    const noAnswer = { code: STATUS.UNAVAILABLE, details: 'a test has lost the answer' }
    throw Object.assign(
      new Error('not forwarded'),
      typeof passage === 'string' ? noAnswer : passage,
    )
  }

  #ask({ path, bytes }: ProxiedCall): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      this.#etcd.makeUnaryRequest(path, asIs, asIs, bytes, new Metadata(), (error, response) => {
        if (error) reject(error)
        else resolve(response ?? Buffer.alloc(0))
      })
    })
  }

  #lead(path: string): handleBidiStreamingCall<Buffer, Buffer> {
    return (inward) => {
      const onward = this.#etcd.makeBidiStreamRequest(path, asIs, asIs, inward.metadata)
      inward.on('data', (bytes: Buffer) => onward.write(bytes))
      inward.on('end', () => {
        onward.end()
      })
      inward.on('cancelled', () => {
        onward.cancel()
      })
      onward.on('data', (bytes: Buffer) => {
        const forward = () => inward.write(bytes)
        if (path === METHODS.watch.path && this.#events) this.#events.push(forward)
        else forward()
      })
      onward.on('error', ({ code, details }: ServiceError) => {
        inward.emit('error', { code, details })
      })
      onward.on('end', () => {
        inward.end()
      })
    }
  }
}
