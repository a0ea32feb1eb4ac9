/**
 * A stream to one member of etcd, which carries one renewal at a time. Reusing a stream costs much
 * less than a new call.
 *
 * @module
 */

import type { ClientDuplexStream, ServiceError } from '@grpc/grpc-js'
import { deferred, type Clock } from '@rollcall/runtime'
import { EtcdFailure, failureOf } from '../client/etcd-failure.ts'
import type { LeaseId, LeaseRenewed } from '../client/messages.ts'

/** A member whose leader hangs would stay silent until long after the leases have expired. */
const ANSWER_WITHIN_MS = 1_000

type Stream = ClientDuplexStream<LeaseId, LeaseRenewed>
type Outcome = KeepAliveAnswer | EtcdFailure

/** The answer of one member, which may not know the current leader. */
export interface KeepAliveAnswer {
  /** The ttl in seconds, counted from the request. 0 if the lease has expired. */
  readonly seconds: number
  /** The term of the leader that the member knew. */
  readonly term: string
}

export class KeepAliveStream {
  /** The URL of the member. */
  readonly url: string
  readonly #stream: Stream
  readonly #clock: Pick<Clock, 'after'>
  #settle: ((outcome: Outcome) => void) | undefined
  #isOpen = true

  constructor(
    { stream, url }: { readonly stream: Stream; readonly url: string },
    clock: Pick<Clock, 'after'>,
  ) {
    this.url = url
    this.#stream = stream
    this.#clock = clock
    stream.on('data', ({ TTL, header }: LeaseRenewed) => {
      this.#settle?.({ seconds: Math.max(0, Number(TTL)), term: header?.raft_term ?? '' })
    })
    stream.on('error', (error) => this.#fail(failureOf(error as ServiceError)))
  }

  get isOpen(): boolean {
    return this.#isOpen
  }

  /**
   * Rejects with an `EtcdFailure`. The stream is then closed, since a late answer would be taken
   * for that of the next renewal.
   */
  async renew(ID: string): Promise<KeepAliveAnswer> {
    const { promise, resolve } = deferred<Outcome>()
    this.#settle = resolve
    const cancel = this.#clock.after(ANSWER_WITHIN_MS, () => {
      this.#fail(new EtcdFailure('no_answer', 'a renewal has timed out'))
    })
    this.#stream.write({ ID })
    const outcome = await promise
    cancel()
    if (outcome instanceof EtcdFailure) throw outcome
    return outcome
  }

  close(): void {
    this.#fail(new EtcdFailure('no_answer', 'the stream is closed'))
  }

  #fail(failure: EtcdFailure): void {
    this.#isOpen = false
    this.#settle?.(failure)
    this.#stream.cancel()
  }
}
