/**
 * Keeps a lease alive and detects its loss without help from the registry.
 *
 * The holder of a lease must stop before the registry grants the same thing to another client, even
 * if it is cut off from the registry. So the keeper measures the ttl on the local clock, from when
 * it *sent* the last confirmed renewal. The registry processed the renewal later, so its ttl ends
 * later. A margin at the end of the ttl covers clocks of different speed and the time needed to
 * stop.
 *
 * @module
 */

import { hasCode, isRegistryError, RegistryError } from '@rollcall/protocol'
import {
  Backoff,
  LinkedSignal,
  messageOf,
  silentLog,
  systemClock,
  systemRandom,
  withoutRepeats,
  type Actor,
  type Clock,
  type Logger,
  type Random,
} from '@rollcall/runtime'
import type { CommonClient } from '../common-client.ts'
import { PREPARATORY } from '../http/calls.ts'
import { only, warnAboutUnknown, type KnownOf } from '../options/unknown-options.ts'

const KNOWN: KnownOf<LeaseKeeperOptions> = only(
  'client',
  'lease',
  'sentAtMs',
  'atEnd',
  'clock',
  'random',
  'log',
  'onLost',
)

/** The margin at the end of the ttl. */
const MARGIN_RATIO = 0.15
const MARGIN_MIN_MS = 1_000

/** Renewals are up to a fifth early, at random, to spread the load of many holders. */
const RENEW_JITTER = 0.2
const RETRY_FIRST_MS = 100
const RETRY_MAX_MS = 1_000
const REVOKE_MAX_MS = 3_000

const UNCONFIRMED = 'no renewal was confirmed in time'

export interface LeaseKeeperOptions {
  readonly client: Pick<CommonClient, 'leases'>
  /** The lease as granted. */
  readonly lease: { readonly id: number; readonly ttlMs: number }
  /**
   * When the grant or the last renewal was sent, in monotonic time of `clock`. If absent, the lease
   * is unusable until the first renewal is confirmed.
   */
  readonly sentAtMs?: number
  /** Whether to revoke the lease when `run` is stopped, default `revoke`. */
  readonly atEnd?: 'revoke' | 'leave'
  readonly clock?: Clock
  readonly random?: Random
  readonly log?: Logger
  /** Called once when the lease is lost, like the abort event of `lost`. */
  readonly onLost?: (error: RegistryError) => void
}

/** Renews one lease while `run` is active. The lease is unusable after `run` returns. */
export class LeaseKeeper implements Actor {
  readonly #options: LeaseKeeperOptions
  readonly #clock: Clock
  readonly #random: Random
  readonly #log: Logger
  readonly #lost = new AbortController()
  readonly #backoff: Backoff
  #ttlMs: number
  /** When the last confirmed renewal was sent. */
  #sentAtMs: number | undefined
  /** The time at which the lease counts as lost, unless a renewal is confirmed first. */
  #lostAtMs = Infinity
  #disarm = () => {}

  constructor(options: LeaseKeeperOptions) {
    const { clock = systemClock, random = systemRandom, log = silentLog } = options
    warnAboutUnknown(options, { call: 'LeaseKeeper', known: KNOWN, log: options.log })
    this.#options = options
    this.#clock = clock
    this.#random = random
    this.#log = withoutRepeats(log, clock)
    this.#ttlMs = options.lease.ttlMs
    this.#backoff = new Backoff({ firstMs: RETRY_FIRST_MS, maxMs: RETRY_MAX_MS, random })
    this.#sentAtMs = options.sentAtMs
  }

  /** Grants a lease and returns its keeper. Throws like `leases.grant`. */
  static async grant(
    request: { readonly ttlMs: number; readonly name?: string },
    options: Omit<LeaseKeeperOptions, 'lease' | 'sentAtMs'> & {
      /** Aborts the grant. */
      readonly signal?: AbortSignal | undefined
    },
  ): Promise<LeaseKeeper> {
    const { signal, ...rest } = options
    const sentAtMs = (options.clock ?? systemClock).monotonicMs()
    const write = { ...(signal && { signal }), [PREPARATORY]: true }
    const lease = await options.client.leases.grant(request, write)
    return new LeaseKeeper({ ...rest, lease, sentAtMs })
  }

  get id(): number {
    return this.#options.lease.id
  }

  /** The granted ttl. */
  get ttlMs(): number {
    return this.#ttlMs
  }

  /**
   * The lease counts as lost this long before its ttl expires, so that the holder has time to stop.
   */
  get marginMs(): number {
    return Math.max(MARGIN_MIN_MS, this.#ttlMs * MARGIN_RATIO)
  }

  /** Aborts with the reason `lease_lost` as soon as the lease is unusable. */
  get lost(): AbortSignal {
    return this.#lost.signal
  }

  /**
   * Whether the lease protects its holder now. Check it before each action, since timers may be
   * late.
   */
  get isUsable(): boolean {
    const sentAtMs = this.#sentAtMs
    if (sentAtMs === undefined || this.lost.aborted) return false
    return this.#clock.monotonicMs() < sentAtMs + this.#usableMs()
  }

  /**
   * Aborts `lost` immediately if the renewal deadline has passed. Call this before work begins:
   * after the process was suspended, an old response may be handled before the timer fires.
   */
  check(): void {
    if (this.#clock.monotonicMs() >= this.#lostAtMs) this.#lose(UNCONFIRMED)
  }

  /**
   * Renews the lease until `signal` aborts or the lease is lost. After an abort, revokes the lease
   * unless `atEnd` is `leave`; revoking takes up to 3 s. Rejects only on a bug. Call this method
   * only once.
   */
  async run(signal: AbortSignal): Promise<void> {
    const stop = new LinkedSignal(signal, this.lost)
    try {
      this.#arm(this.#sentAtMs ?? this.#clock.monotonicMs())
      await this.#renewing(stop.signal)
    } finally {
      this.#disarm()
      this.#sentAtMs = undefined
      stop.release()
    }
    if (!this.lost.aborted && this.#options.atEnd !== 'leave') await this.#revoke()
  }

  async #renewing(signal: AbortSignal): Promise<void> {
    // A new lease needs no immediate renewal.
    let waitMs = this.#sentAtMs === undefined ? 0 : this.#renewInMs(this.#sentAtMs)
    while (await this.#clock.sleep(waitMs, signal)) {
      const sentAtMs = this.#clock.monotonicMs()
      // After the process was suspended, this timer may fire before the timer of `#arm`.
      if (sentAtMs >= this.#lostAtMs) return this.#lose(UNCONFIRMED)
      try {
        const { ttlMs } = await this.#options.client.leases.keepAlive(this.id, {
          timeoutMs: Math.ceil(this.#usableMs() / 4),
          signal,
        })
        this.#confirm(ttlMs, sentAtMs)
        waitMs = this.#renewInMs(sentAtMs)
      } catch (error) {
        if (signal.aborted) return
        if (!isRegistryError(error)) throw error
        if (error.code === 'lease_not_found') return this.#lose('it has ended', error)
        // Retry even after a permanent failure. This is safe, because the ttl limits the attempts.
        waitMs = this.#backoff.nextMs()
        const { code, message } = error
        this.#log.warn({ code, reason: message }, 'could not renew a lease, retrying')
      }
    }
  }

  #confirm(ttlMs: number, sentAtMs: number): void {
    this.#backoff.reset()
    this.#ttlMs = ttlMs
    this.#sentAtMs = sentAtMs
    this.#arm(sentAtMs)
  }

  /** Schedules the loss of the lease, counted from the last confirmed renewal. */
  #arm(sentAtMs: number): void {
    this.#disarm()
    if (this.lost.aborted) return
    this.#lostAtMs = sentAtMs + this.#usableMs()
    const leftMs = this.#lostAtMs - this.#clock.monotonicMs()
    // The process may have been suspended while the response was pending.
    if (leftMs <= 0) return this.#lose(UNCONFIRMED)
    this.#disarm = this.#clock.after(leftMs, () => {
      this.#lose(UNCONFIRMED)
    })
  }

  #lose(why: string, cause?: RegistryError): void {
    if (this.lost.aborted) return
    const { id } = this
    const message = `Lease ${id} is lost: ${why}. Stop what it protects.`
    const error = new RegistryError('lease_lost', message, {
      details: { id, lease: id },
      ...(cause && { cause }),
    })
    this.#lost.abort(error)
    this.#options.onLost?.(error)
  }

  async #revoke(): Promise<void> {
    using timeout = new LinkedSignal()
    timeout.limit(this.#clock, REVOKE_MAX_MS, new Error('Revoking the lease took too long.'))
    try {
      await this.#options.client.leases.revoke(this.id, { signal: timeout.signal })
    } catch (error) {
      const isExpected = timeout.signal.aborted || isRegistryError(error)
      if (!isExpected) throw error
      // An operator has revoked it already.
      if (hasCode(error, 'lease_not_found')) return
      this.#log.warn({ reason: messageOf(error) }, 'could not revoke a lease, which will expire')
    }
  }

  /** How long the lease is usable after a renewal was sent. */
  #usableMs(): number {
    return this.#ttlMs - this.marginMs
  }

  /** Renews after a third of the ttl, or after half of the usable time if that is shorter. */
  #renewInMs(sentAtMs: number): number {
    const jitter = 1 - RENEW_JITTER * this.#random()
    const everyMs = Math.min(this.#ttlMs / 3, this.#usableMs() / 2) * jitter
    return sentAtMs + everyMs - this.#clock.monotonicMs()
  }
}
