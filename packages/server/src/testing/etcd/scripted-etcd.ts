/**
 * A fake member of etcd whose errors a test decides: a gRPC server on loopback with its content in
 * memory. It simulates the errors of different releases, roles and learners.
 *
 * @module
 */

import {
  Server,
  ServerCredentials,
  type Metadata,
  type sendUnaryData,
  type ServerDuplexStream,
  type ServerUnaryCall,
  type ServiceDefinition,
  type UntypedHandleCall,
} from '@grpc/grpc-js'
import type {
  LeaseTtl,
  RangeRequest,
  TxnRequest,
  WatchRequest,
} from '../../engines/etcd/client/messages.ts'
import { definition } from '../../engines/etcd/client/methods.ts'
import { isIn, numberOf, ScriptedContent } from './scripted-content.ts'

const SERVICES = ['KV', 'Watch', 'Lease', 'Cluster', 'Maintenance', 'Auth'] as const

export interface ScriptedCall {
  /** For example `Range`. */
  readonly method: string
  /** Absent if the call had no token. */
  readonly token: string | undefined
}

/** The error that etcd returns instead of executing the call. */
export interface ScriptedRefusal {
  readonly code: number
  readonly details: string
}

type Stream<Request> = ServerDuplexStream<Request, object>

export class ScriptedEtcd implements AsyncDisposable {
  /** Called before each call, and for each message of a stream. */
  script: (call: ScriptedCall) => ScriptedRefusal | undefined = () => undefined
  /** The answer to `Status`. */
  status: Readonly<Record<string, unknown>> = { version: '3.6.17', leader: 1, dbSize: 4_096 }
  /** Makes watches deliver changes from before the requested revision, too. */
  repeatsEvents = false
  /** The answer to `LeaseTimeToLive`, in seconds. */
  timeToLive: (ID: string) => { TTL: number; grantedTTL: number } = () => ({
    TTL: 60,
    grantedTTL: 60,
  })
  /** The ids in all `LeaseRevoke` calls. */
  readonly revoked: string[] = []
  readonly content: ScriptedContent
  readonly #server = new Server()
  #port = 0

  private constructor(content: ScriptedContent) {
    this.content = content
    const unary: Readonly<Record<string, (request: never) => object>> = {
      Range: (request: RangeRequest) => content.range(request),
      Txn: (request: TxnRequest) => content.txn(request),
      LeaseGrant: ({ ID, TTL }: LeaseTtl) => ({ ID, TTL }),
      LeaseRevoke: ({ ID }: LeaseTtl) => {
        this.revoked.push(ID)
        return { header: content.header }
      },
      LeaseTimeToLive: ({ ID }: LeaseTtl) => ({
        header: content.header,
        ID,
        ...this.timeToLive(ID),
      }),
      MemberList: () => ({ members: [{ ID: 1, name: 'm0' }] }),
      Status: () => this.status,
      Authenticate: () => ({ token: 'a.token' }),
    }
    for (const name of SERVICES) {
      const service = definition[`etcdserverpb.${name}`] as ServiceDefinition
      const handlers = Object.keys(service).map((method): [string, UntypedHandleCall] => {
        const answer = unary[method]
        return [method, answer ? this.#unary(method, answer) : this.#stream(method)]
      })
      this.#server.addService(service, Object.fromEntries(handlers))
    }
  }

  /** Members with the same content form a cluster. */
  static async start(content = new ScriptedContent()): Promise<ScriptedEtcd> {
    const etcd = new ScriptedEtcd(content)
    const credentials = ServerCredentials.createInsecure()
    etcd.#port = await new Promise<number>((resolve, reject) => {
      etcd.#server.bindAsync('127.0.0.1:0', credentials, (error, port) => {
        if (error) reject(error)
        else resolve(port)
      })
    })
    return etcd
  }

  get url(): string {
    return `http://127.0.0.1:${this.#port}`
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.#server.forceShutdown()
    return Promise.resolve()
  }

  #refusalOf(method: string, metadata: Metadata): ScriptedRefusal | undefined {
    return this.script({ method, token: metadata.get('token')[0]?.toString() })
  }

  #unary(method: string, answer: (request: never) => object) {
    return (call: ServerUnaryCall<unknown, object>, reply: sendUnaryData<object>) => {
      const refusal = this.#refusalOf(method, call.metadata)
      if (refusal) reply(refusal)
      else reply(null, answer(call.request as never))
    }
  }

  #stream(method: string) {
    return (stream: Stream<WatchRequest & LeaseTtl>) => {
      stream.on('data', (request: WatchRequest & LeaseTtl) => {
        const refusal = this.#refusalOf(method, stream.metadata)
        if (refusal) stream.emit('error', refusal)
        else if (method === 'Watch') this.#watch(stream, request)
        else stream.write({ header: this.content.header, ID: request.ID, TTL: 60 })
      })
      stream.on('end', () => {
        stream.end()
      })
    }
  }

  #watch(stream: Stream<WatchRequest & LeaseTtl>, { create_request: asked }: WatchRequest): void {
    const { content } = this
    const from = this.repeatsEvents ? 0 : numberOf(asked.start_revision)
    let sent = 0
    const send = () => {
      const events = content.events
        .slice(sent)
        .filter(({ kv }) => Number(kv.mod_revision) >= from && isIn(asked, kv.key))
      sent = content.events.length
      if (events.length > 0) stream.write({ header: content.header, events })
    }
    stream.write({ header: content.header, created: true })
    send()
    stream.on('cancelled', content.onChange(send))
  }
}
