/**
 * A stream of renewals to one member of etcd. Reusing a stream costs much less than a new call.
 *
 * @module
 */

import type { ClientDuplexStream, ServiceError } from '@grpc/grpc-js'
import { EtcdFailure, failureOf } from '../client/etcd-failure.ts'
import type { LeaseId, LeaseRenewed } from '../client/messages.ts'
import { METHODS } from '../client/methods.ts'
import type { EtcdParts } from '../local-state.ts'

/** A member whose leader hangs would stay silent until long after the leases have expired. */
const ANSWER_WITHIN_MS = 1_000

type Stream = ClientDuplexStream<LeaseId, LeaseRenewed>

export type KeepAliveOptions = Pick<EtcdParts, 'client' | 'clock'>

/** The answer of one member, which may not know the current leader. */
export interface KeepAliveAnswer {
  /** The ttl in seconds, counted from the request. Not positive if the lease has expired. */
  readonly seconds: number
  /** The term of the leader that the member knew. */
  readonly term: string
}

interface PendingRenewal {
  readonly ID: string
  readonly resolve: (answer: KeepAliveAnswer) => void
  readonly reject: (error: unknown) => void
}

export class KeepAliveStream {
  /** The URL of the member. */
  readonly url: string
  readonly #clock: KeepAliveOptions['clock']
  /** In the order of the requests. */
  readonly #pending: PendingRenewal[] = []
  /** Undefined while the client authenticates. */
  #stream: Stream | undefined
  #cancelTimeout: (() => void) | undefined
  #isOpen = true

  private constructor({ client, clock }: KeepAliveOptions) {
    this.url = client.url
    this.#clock = clock
  }

  /** Returns a stream to the current member, which accepts renewals at once. */
  static open(options: KeepAliveOptions): KeepAliveStream {
    const opened = new KeepAliveStream(options)
    options.client.stream(METHODS.keepAlive).then(
      ({ stream }) => opened.#attach(stream),
      (error: unknown) => opened.#fail(error),
    )
    return opened
  }

  get isOpen(): boolean {
    return this.#isOpen
  }

  /** The number of renewals without an answer. */
  get load(): number {
    return this.#pending.length
  }

  /**
   * Rejects with an `EtcdFailure`. The stream is then closed, since a late answer would be taken
   * for that of the next renewal.
   */
  renew(ID: string): Promise<KeepAliveAnswer> {
    return new Promise((resolve, reject) => {
      this.#pending.push({ ID, resolve, reject })
      if (!this.#stream) return
      if (this.load === 1) this.#restartTimeout()
      this.#stream.write({ ID })
    })
  }

  close(): void {
    this.#fail(new EtcdFailure('no_answer', 'the stream is closed'))
  }

  #attach(stream: Stream): void {
    this.#stream = stream
    stream.on('data', (answer: LeaseRenewed) => this.#settle(answer))
    stream.on('error', (error) => this.#fail(failureOf(error as ServiceError)))
    if (!this.#isOpen) stream.cancel()
    for (const { ID } of this.#pending) stream.write({ ID })
    this.#restartTimeout()
  }

  /** etcd answers in the order of the requests, but its proxy does so only for each lease. */
  #settle({ ID, TTL, header }: LeaseRenewed): void {
    const at = this.#pending.findIndex((renewal) => renewal.ID === ID)
    if (at < 0) return
    const [renewal] = this.#pending.splice(at, 1)
    renewal?.resolve({ seconds: Number(TTL), term: header?.raft_term ?? '' })
    this.#restartTimeout()
  }

  #restartTimeout(): void {
    this.#cancelTimeout?.()
    if (this.load === 0) return
    this.#cancelTimeout = this.#clock.after(ANSWER_WITHIN_MS, () => {
      this.#fail(new EtcdFailure('no_answer', 'a renewal has timed out'))
    })
  }

  #fail(error: unknown): void {
    this.#isOpen = false
    this.#cancelTimeout?.()
    for (const { reject } of this.#pending.splice(0)) reject(error)
    this.#stream?.cancel()
  }
}
