/**
 * A stream of lease renewals. etcd responds in order, and a member whose leader hangs stays silent
 * until long after the leases have expired. So a stream that is silent for a second is closed, and
 * its pending renewals are resent on a new stream, to another member if possible.
 *
 * @module
 */

import type { ClientDuplexStream } from '@grpc/grpc-js'
import { appendTo } from '@rollcall/runtime'
import { shuttingDown, unavailable } from '../../../catalog/engine/refusals.ts'
import { EtcdFailure, failureOf } from '../client/etcd-failure.ts'
import type { LeaseId, LeaseRenewed } from '../client/messages.ts'
import { METHODS } from '../client/methods.ts'
import type { EtcdParts } from '../local-state.ts'

const SILENT_FOR_MS = 1_000
const LOOK_EVERY_MS = 200
/** Timeout of a renewal. */
const GIVE_UP_AFTER_MS = 5_000

type Stream = ClientDuplexStream<LeaseId, LeaseRenewed>

/** The answer of one member, which may not know the current leader. */
export interface KeepAliveAnswer {
  /** The ttl in seconds, counted from the request. 0 if the lease has expired. */
  readonly seconds: number
  /** The term of the leader that the member knew. */
  readonly term: string
}

interface Renewal {
  readonly id: string
  readonly giveUpMs: number
  readonly resolve: (renewed: KeepAliveAnswer) => void
  readonly reject: (error: unknown) => void
}

export class KeepAliveStream {
  readonly #options: EtcdParts
  /** By lease, in the order of the requests. */
  readonly #pending = new Map<string, Renewal[]>()
  #open: { readonly stream: Stream; readonly url: string } | undefined
  #isOpening = false
  #onRenewedMs = 0
  #stopLooking: (() => void) | undefined
  #isClosed = false

  constructor(options: EtcdParts) {
    this.#options = options
  }

  /** Rejects with `unavailable`. */
  renew(id: string): Promise<KeepAliveAnswer> {
    if (this.#isClosed) return Promise.reject(shuttingDown())
    const nowMs = this.#options.clock.monotonicMs()
    if (this.#pending.size === 0) this.#onRenewedMs = nowMs
    return new Promise((resolve, reject) => {
      const renewal = { id, giveUpMs: nowMs + GIVE_UP_AFTER_MS, resolve, reject }
      appendTo(this.#pending, id, renewal)
      if (this.#open) this.#open.stream.write({ ID: id })
      else this.#reopen()
      this.#look()
    })
  }

  close(): void {
    this.#isClosed = true
    this.#stopLooking?.()
    this.#drop()
    this.#rejectAll(shuttingDown())
  }

  #reopen(): void {
    if (this.#isOpening || this.#isClosed) return
    this.#isOpening = true
    this.#begin()
      .catch((error: unknown) => {
        if (!(error instanceof EtcdFailure)) throw error
        // After a transient failure, the next periodic check tries again.
        if (!error.isPassing) this.#rejectAll(error.refusal())
      })
      .finally(() => {
        this.#isOpening = false
      })
  }

  async #begin(): Promise<void> {
    const { client, clock } = this.#options
    const open = await client.stream(METHODS.keepAlive)
    const { stream, url } = open
    if (this.#isClosed) {
      stream.cancel()
      return
    }
    this.#open = open
    this.#onRenewedMs = clock.monotonicMs()
    stream.on('data', (answer: LeaseRenewed) => {
      if (this.#open === open) this.#onRenewed(answer)
    })
    stream.on('error', (error) => {
      if (this.#open !== open) return
      const failure = failureOf(error as Parameters<typeof failureOf>[0])
      this.#open = undefined
      if (failure.kind === 'token_refused') client.forgetToken()
      else if (failure.isPassing) client.leave(url)
      else this.#rejectAll(failure.refusal())
    })
    for (const waiting of this.#pending.values()) {
      for (const { id } of waiting) stream.write({ ID: id })
    }
  }

  #onRenewed({ ID, TTL, header }: LeaseRenewed): void {
    this.#onRenewedMs = this.#options.clock.monotonicMs()
    const waiting = this.#pending.get(ID)
    waiting?.shift()?.resolve({ seconds: Math.max(0, Number(TTL)), term: header?.raft_term ?? '' })
    if (waiting?.length === 0) this.#pending.delete(ID)
  }

  /** Checks for time-outs periodically while renewals are pending. */
  #look(): void {
    this.#stopLooking ??= this.#options.clock.after(LOOK_EVERY_MS, () => {
      this.#stopLooking = undefined
      this.#giveUpLate()
      if (this.#pending.size === 0 || this.#isClosed) return
      this.#changeWhenSilent()
      this.#look()
    })
  }

  #changeWhenSilent(): void {
    const { client, clock } = this.#options
    const isSilent = clock.monotonicMs() - this.#onRenewedMs >= SILENT_FOR_MS
    if (this.#open && !isSilent) return
    if (this.#open) client.leave(this.#open.url)
    this.#drop()
    this.#reopen()
  }

  #giveUpLate(): void {
    const nowMs = this.#options.clock.monotonicMs()
    let isLate = false
    for (const [id, waiting] of this.#pending) {
      const late = waiting.filter(({ giveUpMs }) => giveUpMs <= nowMs)
      if (late.length === 0) continue
      isLate = true
      const rest = waiting.filter(({ giveUpMs }) => giveUpMs > nowMs)
      if (rest.length > 0) this.#pending.set(id, rest)
      else this.#pending.delete(id)
      for (const { reject } of late) {
        reject(unavailable('etcd does not answer renewals; try again now.', 'no_answer'))
      }
    }
    // Responses carry no request id, so a late response would be matched to the lease's next
    // renewal.
    if (isLate) this.#drop()
  }

  #drop(): void {
    this.#open?.stream.cancel()
    this.#open = undefined
  }

  #rejectAll(error: unknown): void {
    const waiting = [...this.#pending.values()].flat()
    this.#pending.clear()
    for (const { reject } of waiting) reject(error)
  }
}
