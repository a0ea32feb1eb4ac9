/**
 * Registers and renews instances with fixed ids in batches, and cancels them at the end.
 *
 * A single loop sends all requests, renewals first, so that an entry never has two pending
 * requests. `registrar-state.ts` decides what a response means.
 *
 * @module
 */

import type {
  HeartbeatsAnswer,
  Instance,
  RegistrationItem,
  RegistryError,
} from '@rollcall/protocol'
import {
  Backoff,
  Bell,
  LinkedSignal,
  silentLog,
  systemClock,
  systemRandom,
  withoutRepeats,
  type Actor,
  type Clock,
  type Logger,
  type Random,
} from '@rollcall/runtime'
import type { RollcallClient } from '../client.ts'
import { eachOf } from '../http/each-of.ts'
import type { InstanceAt } from '../http/paths.ts'
import { errorOf, mayPass, retryAfterMs, worthAnotherServer } from '../http/problems.ts'
import { adviceIn } from '../http/unanswered.ts'
import {
  CANCELS_AT_ONCE,
  IDLE_MS,
  REGISTERS_AT_ONCE,
  renewalDelayMs,
  RETRY_FIRST_MS,
  RETRY_MAX_MS,
  SHUTDOWN_MAX_MS,
  SINGLY_MS,
} from './pacing.ts'
import {
  bodyOf,
  cancelledByOther,
  factsOf,
  isWorthRetry,
  OF_REGISTRATIONS,
  OF_RENEWALS,
  outcomeOf,
  registerAtAnyRelease,
  renewAllowed,
  requestsOf,
  resultsIn,
  supersededBy,
} from './registrar-calls.ts'
import { checkRegistrarOptions, type RegistrarOptions } from './registrar-options.ts'
import {
  RegistrarState,
  instanceKey,
  type TrackedRegistration,
  type Registration,
  type Renewable,
  type PendingCancel,
} from './registrar-state.ts'
import { SettlementWaiters } from './settling.ts'

/**
 * Keeps any number of registrations alive while `run` is active. Retries without a limit while no
 * server answers. Drops a registration that a server rejects permanently, and calls `onLost`.
 */
export class Registrar implements Actor {
  /** @internal */
  readonly uncancelled = (): readonly PendingCancel[] => this.#state.uncancelled
  readonly #client: RollcallClient
  readonly #clock: Clock
  readonly #random: Random
  readonly #log: Logger
  /** Logs the failures of single requests without repeats, since there may be many. */
  readonly #failureLog: Logger
  readonly #options: RegistrarOptions
  readonly #state: RegistrarState
  readonly #settling = new SettlementWaiters<TrackedRegistration>()
  readonly #bell = new Bell()
  readonly #backoff: Backoff
  #renewAtMs = Infinity
  /** No requests are sent before this time, because no server answered. */
  #pausedUntilMs = 0
  #singlyUntilMs = 0
  /** When all servers became unavailable. */
  #unavailableSinceMs: number | undefined
  #advice: string | undefined
  #hasSuccessor = false

  constructor(options: RegistrarOptions) {
    const { client, clock = systemClock, random = systemRandom, log = silentLog } = options
    checkRegistrarOptions(options)
    this.#client = client
    this.#clock = clock
    this.#random = random
    this.#log = log
    this.#failureLog = withoutRepeats(log, clock)
    this.#options = options
    this.#state = new RegistrarState(options.session ?? clock.wallMs())
    this.#backoff = new Backoff({ firstMs: RETRY_FIRST_MS, maxMs: RETRY_MAX_MS, random })
  }

  /** Registers an instance or updates its content, without waiting for the next renewal. */
  put(registration: Registration): void {
    if (this.#state.put(registration)) this.#bell.ring()
  }

  /** Cancels an instance. */
  remove(at: InstanceAt): void {
    if (this.#state.remove(at)) this.#bell.ring()
  }

  /** Stops renewing an instance, without a cancel. */
  forget(at: InstanceAt): void {
    const entry = this.#state.get(at)
    if (!entry) return
    this.#state.drop(entry)
    this.#bell.ring()
  }

  /** Registers an instance again. Calls `onLost` if its session has ended. */
  repeat(at: InstanceAt): void {
    const entry = this.#state.get(at)
    if (!entry) return
    this.#state.missing(entry)
    this.#bell.ring()
  }

  /** Makes `run` finish with a last renewal instead of cancels, so a successor can take over. */
  leaveToSuccessor(): void {
    this.#hasSuccessor = true
  }

  /** Resolves when all changes so far are confirmed or dropped. Rejects if `run` returns first. */
  settled(): Promise<void> {
    return this.#settling.of(this.#state.pending)
  }

  /** Runs until `signal` aborts, then cancels all registrations within 3 s. Call it once. */
  async run(signal: AbortSignal): Promise<void> {
    const shutdown = new LinkedSignal()
    const onAbort = () => {
      shutdown.limit(this.#clock, SHUTDOWN_MAX_MS, new Error('The shutdown took too long.'))
    }
    if (signal.aborted) onAbort()
    else signal.addEventListener('abort', onAbort, { once: true })
    try {
      // Pending requests end first, so that a pending register is cancelled too.
      await shutdown.race(this.#work(signal).then(() => this.#end(shutdown.signal)))
    } catch (error) {
      if (!shutdown.signal.aborted) throw error
    } finally {
      signal.removeEventListener('abort', onAbort)
      shutdown.release()
      this.#reportLeft()
      this.#settling.stop()
    }
  }

  async #work(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      if (this.#clock.monotonicMs() >= this.#pausedUntilMs) await this.#pass(signal)
      this.#settling.check((entry) => this.#state.isPending(entry))
      const idleMs = this.#idleMs()
      if (idleMs > 0) await this.#bell.wait(this.#clock, idleMs, signal)
    }
  }

  async #pass(signal: AbortSignal): Promise<void> {
    const nowMs = this.#clock.monotonicMs()
    if (nowMs >= this.#renewAtMs) await this.#renewAll(signal)
    // Renewals take precedence: when a renewal is due, the remaining entries wait for the next
    // pass.
    const mayContinue = () => {
      const thenMs = this.#clock.monotonicMs()
      return !signal.aborted && thenMs >= this.#pausedUntilMs && thenMs < this.#renewAtMs
    }
    await eachOf(this.#state.due('cancel', nowMs), CANCELS_AT_ONCE, async (entry) => {
      return mayContinue() && (await this.#cancel(entry))
    })
    const due = this.#state.due('register', nowMs)
    for (const batch of requestsOf(due, OF_REGISTRATIONS, ({ registration }) => registration)) {
      if (!mayContinue()) return
      const entries = batch.filter((entry) => this.#isToRegister(entry))
      const mayBatch = entries.length > 1 && this.#clock.monotonicMs() >= this.#singlyUntilMs
      const left = mayBatch ? await this.#registerBatch(entries, mayContinue) : entries
      await eachOf(left, REGISTERS_AT_ONCE, async (entry) => {
        return mayContinue() && (await this.#register(entry))
      })
    }
  }

  #idleMs(): number {
    const nowMs = this.#clock.monotonicMs()
    if (nowMs < this.#pausedUntilMs) return this.#pausedUntilMs - nowMs
    const nextMs = Math.min(this.#renewAtMs, this.#state.nextDueMs() ?? Infinity)
    return Math.min(Math.max(nextMs - nowMs, 0), IDLE_MS)
  }

  async #renewAll(signal: AbortSignal): Promise<void> {
    const startedMs = this.#clock.monotonicMs()
    for (const batch of requestsOf(this.#state.renewable(), OF_RENEWALS, ({ item }) => item)) {
      if (signal.aborted) return
      const outcome = await renewAllowed(this.#client, batch, (entry, error) => {
        this.#lose(entry, error)
      })
      if ('error' in outcome) {
        this.#retry(outcome.error)
        return
      }
      this.#renewed(batch, outcome.value)
    }
    this.#answered()
    this.#renewAtMs = Infinity
    this.#renewWithin(this.#state.smallestTtlMs(), startedMs)
  }

  #renewed(batch: readonly Renewable[], { missing, superseded }: HeartbeatsAnswer): void {
    if (missing.length + superseded.length === 0) return
    const entries = new Map(batch.map(({ entry, item }) => [instanceKey(item), entry]))
    for (const ref of missing) {
      const entry = entries.get(instanceKey(ref))
      if (entry) this.#state.missing(entry)
    }
    for (const ref of superseded) {
      const entry = entries.get(instanceKey(ref))
      if (entry) this.#lose(entry, supersededBy(ref))
    }
  }

  /** Schedules the next renewal after a third of the ttl, unless an earlier one is scheduled. */
  #renewWithin(ttlMs: number | undefined, sinceMs: number): void {
    if (ttlMs === undefined) return
    this.#renewAtMs = Math.min(this.#renewAtMs, sinceMs + renewalDelayMs(ttlMs, this.#random()))
  }

  #isToRegister(entry: TrackedRegistration): boolean {
    return entry.task === 'register' && this.#state.isPending(entry)
  }

  /** Registers entries in one request. Returns those that have to be sent one by one. */
  async #registerBatch(
    entries: readonly TrackedRegistration[],
    mayContinue: () => boolean,
  ): Promise<readonly TrackedRegistration[]> {
    const startedMs = this.#clock.monotonicMs()
    const batch = entries.map((entry) => ({ entry, sent: entry.registration }))
    const items = entries.map((entry): RegistrationItem => {
      this.#state.registering(entry)
      return { ...bodyOf(entry), ...this.#state.at(entry) }
    })
    const outcome = await outcomeOf(this.#client.registerMany(items))
    const results = 'value' in outcome ? resultsIn(outcome.value) : []
    if (results.length !== entries.length) {
      // The cause may be an older node, a proxy with a lower limit, or an invalid item. A proxy may
      // also just drop the connection, so only a single register shows whether a server is up.
      const [first, ...rest] = entries
      if (!first || !mayContinue() || !(await this.#register(first))) return []
      this.#singlyUntilMs = this.#clock.monotonicMs() + SINGLY_MS
      return rest
    }
    this.#answered()
    return batch.flatMap(({ entry, sent }, at) => {
      const { instance, status = 0, problem } = results[at] ?? {}
      if (instance) this.#registered(entry, sent, { instance, startedMs })
      else {
        const error = errorOf({ status, body: problem, server: 'The registry' })
        if (this.#registerFailed(entry, sent, error) === 'again') return [entry]
      }
      return []
    })
  }

  /** Registers one entry. Returns whether to continue with others. */
  async #register(entry: TrackedRegistration): Promise<boolean> {
    if (!this.#isToRegister(entry)) return true
    const sent = entry.registration
    const startedMs = this.#clock.monotonicMs()
    const body = bodyOf(entry)
    this.#state.registering(entry)
    const outcome = await outcomeOf(registerAtAnyRelease(this.#client, this.#state.at(entry), body))
    if ('error' in outcome) {
      const next = this.#registerFailed(entry, sent, outcome.error)
      return next === 'again' ? this.#register(entry) : next
    }
    this.#answered()
    this.#registered(entry, sent, { instance: outcome.value.instance, startedMs })
    return true
  }

  #registered(
    entry: TrackedRegistration,
    sent: Registration,
    { instance, startedMs }: { readonly instance: Instance; readonly startedMs: number },
  ): void {
    this.#state.registered(entry, sent, instance)
    this.#renewWithin(instance.ttlMs, startedMs)
    this.#options.onRegistered?.(sent, instance)
  }

  /** Returns whether to continue with other entries, or `again` to repeat this one at once. */
  #registerFailed(
    entry: TrackedRegistration,
    sent: Registration,
    error: RegistryError,
  ): boolean | 'again' {
    if (isWorthRetry(entry, error)) return this.#retry(error, entry)
    if (error.code === 'superseded') {
      if (this.#state.raiseSession(entry, error, this.#random())) return this.#afterRaise(entry)
      if (entry.confirmed && error.details['session'] === entry.session) {
        this.#lose(entry, cancelledByOther(entry))
        return true
      }
    } else if (entry.registration !== sent) {
      // The rejected content has been replaced meanwhile, and the server may accept the new one.
      return true
    }
    this.#lose(entry, error)
    return true
  }

  /** After a session was raised, renews first: a replaced process must not take another id. */
  #afterRaise(entry: TrackedRegistration): true | 'again' {
    if (entry.confirmed || this.#renewAtMs === Infinity) return 'again'
    this.#renewAtMs = 0
    return true
  }

  /** Cancels one entry. Returns whether to continue with others. */
  async #cancel(entry: TrackedRegistration): Promise<boolean> {
    if (entry.task !== 'cancel') return true
    this.#state.cancelling(entry)
    const { session } = entry
    const outcome = await outcomeOf(this.#client.cancel(this.#state.at(entry), { session }))
    if ('error' in outcome) {
      const { error } = outcome
      if (mayPass(error)) return this.#retry(error, entry)
      const gone = error.code === 'instance_not_found' || error.code === 'superseded'
      if (!gone) this.#failureLog.warn(factsOf(error), 'the registry rejected a cancel')
    }
    this.#answered()
    this.#state.cancelled(entry)
    return true
  }

  #answered(): void {
    this.#backoff.reset()
    if (this.#unavailableSinceMs === undefined) return
    const afterMs = Math.round(this.#clock.monotonicMs() - this.#unavailableSinceMs)
    this.#unavailableSinceMs = undefined
    this.#advice = undefined
    this.#log.info({ afterMs }, 'a registry server is available again')
  }

  /** Schedules a retry: of all requests if no server answered, else only of the failed request. */
  #retry(error: RegistryError, entry?: TrackedRegistration): boolean {
    const nowMs = this.#clock.monotonicMs()
    if (worthAnotherServer(error)) {
      // Concurrent failures count as one.
      if (nowMs < this.#pausedUntilMs) return false
      this.#pausedUntilMs = nowMs + this.#backoff.nextMs()
      // A server may come back with a bad certificate, which waiting will not fix.
      const advice = adviceIn(error) ?? this.#advice
      const isNews = this.#unavailableSinceMs === undefined || advice !== this.#advice
      if (isNews) this.#log.warn(factsOf(error), 'no registry server is available, retrying')
      this.#advice = advice
      this.#unavailableSinceMs ??= nowMs
      return false
    }
    if (entry) this.#state.postpone(entry, nowMs + (retryAfterMs(error) || RETRY_MAX_MS))
    else this.#renewAtMs = nowMs + RETRY_MAX_MS
    this.#failureLog.warn(factsOf(error), 'a request to the registry failed, retrying')
    return true
  }

  #lose(entry: TrackedRegistration, error: RegistryError): void {
    const wanted = entry.task !== 'cancel'
    this.#state.drop(entry)
    if (wanted) this.#options.onLost?.(entry.registration, error)
  }

  async #end(signal: AbortSignal): Promise<void> {
    if (this.#hasSuccessor) return await this.#renewAll(signal)
    await eachOf(this.#state.removeAll(), CANCELS_AT_ONCE, async (entry) => {
      return !signal.aborted && (await this.#cancel(entry))
    })
  }

  #reportLeft(): void {
    const count = this.#state.pending.size
    if (count > 0 && !this.#hasSuccessor)
      this.#log.warn({ count }, 'could not cancel registrations, which will expire')
  }
}
