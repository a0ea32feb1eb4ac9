/**
 * Sends renewals to etcd on a pool of streams, and repeats those that fail, on another member if
 * possible.
 *
 * A few streams are not enough. The gRPC client writes at most two messages to a stream in one turn
 * of the event loop, and a follower forwards the renewals of a stream to its leader one by one.
 *
 * @module
 */

import { pause } from '@rollcall/runtime'
import fastq from 'fastq'
import { shuttingDown, unavailable } from '../../../catalog/engine/refusals.ts'
import { EtcdFailure } from '../client/etcd-failure.ts'
import { METHODS } from '../client/methods.ts'
import type { EtcdParts } from '../local-state.ts'
import { KeepAliveStream, type KeepAliveAnswer } from './keep-alive-stream.ts'

/** A proxy before etcd may allow only 100 streams on a connection, and other calls need some too. */
const STREAMS_MAX = 64
const RETRY_AFTER_MS = 200
/** Includes the time in the queue. */
const GIVE_UP_AFTER_MS = 5_000

export type RenewalPoolOptions = Pick<EtcdParts, 'client' | 'clock'>

interface Renewal {
  readonly id: string
  readonly giveUpMs: number
}

export class RenewalPool {
  readonly #options: RenewalPoolOptions
  readonly #queue = fastq.promise((renewal: Renewal) => this.#send(renewal), STREAMS_MAX)
  readonly #idle: KeepAliveStream[] = []
  readonly #busy = new Set<KeepAliveStream>()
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
    for (const stream of [...this.#idle, ...this.#busy]) stream.close()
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
    const { client, clock } = this.#options
    const stream =
      this.#takeIdle() ?? new KeepAliveStream(await client.stream(METHODS.keepAlive), clock)
    this.#busy.add(stream)
    try {
      return await stream.renew(id)
    } finally {
      this.#busy.delete(stream)
      if (this.#isClosed) stream.close()
      else this.#idle.push(stream)
    }
  }

  /** Returns an open stream to the current member, and discards the other streams that it meets. */
  #takeIdle(): KeepAliveStream | undefined {
    for (let stream = this.#idle.pop(); stream; stream = this.#idle.pop()) {
      if (stream.isOpen && stream.url === this.#options.client.url) return stream
      stream.close()
    }
    return undefined
  }

  /** Throws if a retry cannot help. */
  #prepareRetry(failure: EtcdFailure, url: string): void {
    const { client, clock } = this.#options
    if (this.#isClosed) throw shuttingDown()
    if (failure.kind === 'token_refused') client.forgetToken()
    else if (failure.isPassing) client.leave(url)
    else throw failure.refusal()
    // The idle streams have the same token and the same connection.
    for (const stream of this.#idle.splice(0)) stream.close()
    this.#retry ??= pause(clock, RETRY_AFTER_MS).finally(() => {
      this.#retry = undefined
    })
  }
}
