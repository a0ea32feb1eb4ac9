/**
 * The connection to one etcd member.
 *
 * @module
 */

import { existsSync } from 'node:fs'
import {
  Client,
  credentials,
  Metadata,
  type ClientDuplexStream,
  type ServiceError,
} from '@grpc/grpc-js'
import type { Clock } from '@rollcall/runtime'
import { failureOf } from './etcd-failure.ts'
import type { Method } from './methods.ts'
import { tlsCredentials, type EtcdTls } from './tls-credentials.ts'

export type { EtcdTls }

export interface EndpointOptions {
  /** `http://host:port`, `https://host:port` or `unix:/path`. */
  readonly url: string
  readonly tls?: EtcdTls | undefined
  readonly clock: Pick<Clock, 'wallMs' | 'after'>
}

/** Options of one call. */
export interface CallOptions {
  readonly timeoutMs: number
  readonly token?: string | undefined
}

const CHANNEL = {
  // Commits have a size limit, but the events of a large revision do not.
  'grpc.max_receive_message_length': -1,
  'grpc.max_send_message_length': -1,
  // etcd closes a connection if pings arrive more often than every 5 s.
  'grpc.keepalive_time_ms': 6_000,
  'grpc.keepalive_timeout_ms': 2_000,
  'grpc.initial_reconnect_backoff_ms': 100,
  'grpc.max_reconnect_backoff_ms': 1_000,
  // The caller decides what may be sent twice.
  'grpc.enable_retries': 0,
  // Disables per-call statistics, which nothing reads.
  'grpc.enable_channelz': 0,
} as const

export class Endpoint {
  readonly url: string
  readonly #clock: Pick<Clock, 'wallMs'>
  readonly #client: Client

  constructor({ url, tls = {}, clock }: EndpointOptions) {
    this.url = url
    this.#clock = clock
    const access = url.startsWith('https:')
      ? tlsCredentials(tls, clock)
      : credentials.createInsecure()
    this.#client = new Client(targetOf(url), access, CHANNEL)
  }

  /**
   * Whether the endpoint is a Unix socket that does not exist at the moment. Connecting to it is
   * best avoided, because gRPC backs off after a failed connection.
   */
  get isMissing(): boolean {
    return this.url.startsWith('unix:') && !existsSync(this.url.slice('unix:'.length))
  }

  /** Rejects with an `EtcdFailure`. */
  call<Request, Response>(
    { path, serialize, deserialize }: Method<Request, Response>,
    request: Request,
    { timeoutMs, token }: CallOptions,
  ): Promise<Response> {
    const deadline = this.#clock.wallMs() + timeoutMs
    return new Promise((resolve, reject) => {
      const answer = (error: ServiceError | null, response?: Response) => {
        if (error) reject(failureOf(error))
        else resolve(response as Response)
      }
      const metadata = metadataOf(token)
      this.#client.makeUnaryRequest(
        path,
        serialize,
        deserialize,
        request,
        metadata,
        { deadline },
        answer,
      )
    })
  }

  /** Opens a stream, which ends if the member has no leader. Pass its errors to `failureOf`. */
  stream<Request, Response>(
    { path, serialize, deserialize }: Method<Request, Response>,
    token: string | undefined,
  ): ClientDuplexStream<Request, Response> {
    const metadata = metadataOf(token)
    metadata.set('hasleader', 'true')
    return this.#client.makeBidiStreamRequest(path, serialize, deserialize, metadata)
  }

  close(): void {
    this.#client.close()
  }
}

function metadataOf(token: string | undefined): Metadata {
  const metadata = new Metadata()
  if (token !== undefined) metadata.set('token', token)
  return metadata
}

function targetOf(url: string): string {
  return url.startsWith('unix:') ? url : new URL(url).host
}
