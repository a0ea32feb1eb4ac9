/**
 * Sends renewals to etcd on a pool of streams, and repeats those that fail, on another member if
 * possible.
 *
 * A few streams are not enough. The gRPC client writes at most two messages to a stream in one turn
 * of the event loop, and a follower forwards the renewals of a stream to its leader one by one.
 *
 * Behind `etcd grpc-proxy`, a stream is closed as soon as its renewals are answered. While any stream
 * that has named a lease is open, the proxy renews that lease on its own schedule, and delays all
 * answers until then.
 *
 * @module
 */

import { pause } from '@rollcall/runtime'
import fastq from 'fastq'
import { shuttingDown, unavailable } from '../../../catalog/engine/refusals.ts'
import { EtcdFailure } from '../client/etcd-failure.ts'
import {
  KeepAliveStream,
  type KeepAliveAnswer,
  type KeepAliveOptions,
} from './keep-alive-stream.ts'

/** A proxy before etcd may allow only 100 streams on a connection, and other calls need some too. */
const STREAMS_MAX = 64
/** A node that is far from etcd needs many renewals in flight. */
const IN_FLIGHT_MAX = 2_048
/** Renewals on one stream to `etcd grpc-proxy`, which answers them together twice a second. */
const SINGLE_USE_LOAD = 16
const RETRY_AFTER_MS = 200
/** Includes the time in the queue. */
const GIVE_UP_AFTER_MS = 5_000

export interface RenewalPoolOptions extends KeepAliveOptions {
  readonly isGrpcProxy: () => boolean
}

interface Renewal {
  readonly id: string
  readonly giveUpMs: number
}

export class RenewalPool {
  readonly #options: RenewalPoolOptions
  readonly #queue = fastq.promise((renewal: Renewal) => this.#send(renewal), IN_FLIGHT_MAX)
  readonly #shared = new Set<KeepAliveStream>()
  readonly #singleUse = new Set<KeepAliveStream>()
  /** The newest single-use stream, until its first answer. */
  #filling: KeepAliveStream | undefined
  /** After a failure, all renewals wait together, so that they try the same member next. */
  #retry: Promise<void> | undefined
  #isClosed = false

  constructor(options: RenewalPoolOptions) {
    this.#options = options
  }

  /** Renews a lease by its id in etcd. Rejects with a `RegistryError`. */
  renew(id: string): Promise<KeepAliveAnswer> {
    return this.#queue.push({ id, giveUpMs: this.#options.clock.monotonicMs() + GIVE_UP_AFTER_MS })
  }

  close(): void {
    this.#isClosed = true
    for (const stream of [...this.#shared, ...this.#singleUse]) stream.close()
  }

  async #send({ id, giveUpMs }: Renewal): Promise<KeepAliveAnswer> {
    const { client, clock } = this.#options
    for (;;) {
      if (this.#isClosed) throw shuttingDown()
      if (clock.monotonicMs() >= giveUpMs)
        throw unavailable('etcd does not answer renewals; try again now.', 'no_answer')
      if (this.#retry) await this.#retry
      const { url } = client
      try {
        return await this.#sendOnce(id)
      } catch (error) {
        if (!(error instanceof EtcdFailure)) throw error
        this.#prepareRetry(error, url)
      }
    }
  }

  async #sendOnce(id: string): Promise<KeepAliveAnswer> {
    if (!this.#options.isGrpcProxy()) return await this.#leastLoaded().renew(id)
    this.#closeIdle()
    if (this.#filling?.isOpen !== true || this.#filling.load >= SINGLE_USE_LOAD) {
      this.#filling = KeepAliveStream.open(this.#options)
      this.#singleUse.add(this.#filling)
    }
    const stream = this.#filling
    try {
      return await stream.renew(id)
    } finally {
      if (this.#filling === stream) this.#filling = undefined
      if (stream.load === 0) this.#discard(stream)
    }
  }

  /** Returns an open stream to the current member, and discards the unusable streams that it meets. */
  #leastLoaded(): KeepAliveStream {
    const { url } = this.#options.client
    let least: KeepAliveStream | undefined
    let usable = 0
    for (const stream of this.#shared) {
      if (stream.isOpen && stream.url === url) {
        if (stream.load === 0) return stream
        if (!least || stream.load < least.load) least = stream
        usable += 1
      } else if (stream.load === 0) this.#discard(stream)
    }
    if (least && usable >= STREAMS_MAX) return least
    const stream = KeepAliveStream.open(this.#options)
    this.#shared.add(stream)
    return stream
  }

  #closeIdle(): void {
    for (const stream of this.#shared) if (stream.load === 0) this.#discard(stream)
  }

  #discard(stream: KeepAliveStream): void {
    this.#shared.delete(stream)
    this.#singleUse.delete(stream)
    stream.close()
  }

  /** Throws if a retry cannot help. */
  #prepareRetry(failure: EtcdFailure, url: string): void {
    const { client, clock } = this.#options
    if (this.#isClosed) throw shuttingDown()
    if (failure.kind === 'token_refused') client.forgetToken()
    else if (failure.isPassing) client.leave(url)
    else throw failure.refusal()
    // The idle streams have the same token and the same connection.
    this.#closeIdle()
    this.#retry ??= pause(clock, RETRY_AFTER_MS).finally(() => {
      this.#retry = undefined
    })
  }
}
