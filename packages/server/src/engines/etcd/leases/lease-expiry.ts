/**
 * Ends the leases whose ttl has passed. etcd cannot be trusted with that: a leader that wakes from a
 * pause revokes the leases that its successor has renewed.
 *
 * @module
 */

import { RegistryError, unlessCode } from '@rollcall/protocol/errors'
import { deferred, repeating, together, untilAborted, type Actor } from '@rollcall/runtime'
import { unavailable } from '../../../catalog/engine/refusals.ts'
import type { Committer } from '../commits/committer.ts'
import { etcdLease } from '../keyspace.ts'
import type { EtcdParts } from '../local-state.ts'
import { endLease, readLeaseTime } from './lease-calls.ts'
import { DueLeases } from './due-leases.ts'
import { ExpiryGrace } from './expiry-grace.ts'
import { ExpiryRole, type ExpiryRoleOptions } from './expiry-role.ts'
import {
  expiryStep,
  type ExpiryStep,
  type RecordReading,
  type TimeReading,
} from './expiry-rules.ts'
import { LeaseReader } from './lease-reader.ts'
import { putLeaseRecord } from './lease-record.ts'
import type { LeaseSchedule, ScheduledLease } from './lease-schedule.ts'

const CLAIM_EVERY_MS = 500
const CHECK_EVERY_MS = 400
const CHECKS_AT_ONCE = 200
/** From `live` to `expiring`, to `expired`, and the revocation. */
const STEPS = 3
/** Behind a load balancer, one of up to nine members then answers twice. */
const TIMES_MAX = 10
/** Behind a load balancer, single checks fail on every node while one member hangs. */
const FAILURES_MAX = 3

export interface LeaseExpiryOptions extends EtcdParts, Pick<ExpiryRoleOptions, 'renew'> {
  readonly committer: Committer
  readonly schedule: LeaseSchedule
}

export class LeaseExpiry implements Actor {
  readonly #options: LeaseExpiryOptions
  readonly #role: ExpiryRole
  readonly #grace: ExpiryGrace
  /** Not that of the renewals, which must not wait for checks. */
  readonly #reader: LeaseReader
  readonly #due = new DueLeases<ScheduledLease>()
  /** Resolves to the error if a worker meets a bug. */
  readonly #bug = deferred<unknown>()
  /** Consecutive failed checks of each lease. */
  readonly #failures = new WeakMap<ScheduledLease, number>()
  #workers = 0

  constructor(options: LeaseExpiryOptions) {
    this.#options = options
    this.#role = new ExpiryRole({ ...options, lease: options.local.keyspace.expiryLease })
    this.#grace = new ExpiryGrace(options.clock.monotonicMs())
    this.#reader = new LeaseReader(options)
  }

  /** The longest time for which a lease has been waiting for its check by this node. */
  get lagMs(): number {
    return this.#due.lagMs
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, schedule } = this.#options
    const claims = repeating(clock, CLAIM_EVERY_MS, () => unlessCode('any', () => this.#claim()))
    const checks = repeating(clock, CHECK_EVERY_MS, (stop) => Promise.resolve(this.#checkDue(stop)))
    const running = together(schedule, claims, checks).run(signal)
    const broken = this.#bug.promise.then((error) => {
      throw error
    })
    // A stop does not wait for calls to an unreachable etcd. They fail when the engine closes.
    await Promise.race([running, broken, untilAborted(signal)])
    await this.#role.resign()
  }

  async #claim(): Promise<void> {
    const { clock, schedule } = this.#options
    if (this.#grace.isSilent(clock.monotonicMs())) this.#role.forget()
    if (schedule.leases.size === 0) await this.#role.resign()
    else this.#grace.noteTerm(await this.#role.claim(), clock.monotonicMs())
    this.#grace.noteContact(clock.monotonicMs())
    if (!this.#role.isMine) this.#due.clear()
  }

  /** Lists the leases that are due. Workers check them, so that a slow check delays no other. */
  #checkDue(signal: AbortSignal): void {
    const { clock, schedule } = this.#options
    if (!this.#role.isMine) return
    const waiting = this.#due.list(schedule.leases.values(), this.#grace, clock.monotonicMs())
    const needed = Math.min(waiting, CHECKS_AT_ONCE - this.#workers)
    for (let started = 0; started < needed; started += 1) {
      this.#work(signal).catch(this.#bug.resolve)
    }
  }

  async #work(signal: AbortSignal): Promise<void> {
    this.#workers += 1
    while (this.#role.isMine && !signal.aborted) {
      const lease = this.#due.take()
      if (!lease) break
      try {
        await this.#check(lease)
        this.#due.finish(lease, 'checked')
        this.#failures.delete(lease)
      } catch (error) {
        if (!(error instanceof RegistryError)) throw error
        this.#due.finish(lease, 'failed')
        const failures = (this.#failures.get(lease) ?? 0) + 1
        this.#failures.set(lease, failures)
        // The lease is still due, and another node may be able to end it.
        if (failures % FAILURES_MAX === 0) await this.#role.resign()
      }
    }
    this.#workers -= 1
  }

  /** Expires a lease, or schedules its next check. Any node can continue an interrupted expiry. */
  async #check(lease: ScheduledLease): Promise<void> {
    const { client, committer, clock } = this.#options
    const { place, id, ttlMs } = lease
    const ID = etcdLease(place.generation.number, id)
    // Most leases were renewed at another node, which one round trip shows.
    const time = await this.#readTime(lease)
    if (!time || time.remainingMs >= 0) return
    for (let steps = 0; steps < STEPS; steps += 1) {
      const record = await this.#reader.read(place.keyspace.lease(place.generation.number, id))
      if (!record) return
      const step = await this.#decide(lease, record)
      const nowMs = clock.monotonicMs()
      this.#grace.noteTerm(Number(record.term), nowMs)
      if (step === 'wait' || this.#grace.protects(ttlMs, nowMs)) return
      if (step === 'revoke') return await endLease(client, ID)
      const request = putLeaseRecord(place, id, { ...record, phase: step })
      const written = await unlessCode('engine_full', () => committer.own(request))
      // A full etcd stores no phase, but gives nobody a lock either. An expiry frees space.
      if (!written) return await endLease(client, ID)
    }
  }

  async #decide(lease: ScheduledLease, record: RecordReading): Promise<Exclude<ExpiryStep, 'ask'>> {
    const times: TimeReading[] = []
    while (times.length <= TIMES_MAX) {
      const step = expiryStep(record, times)
      if (step !== 'ask') return step
      const time = await this.#readTime(lease)
      if (!time) return 'wait'
      times.push(time)
    }
    throw unavailable('Only members of etcd that lag have answered; try again later.', 'no_answer')
  }

  /** Asks for the remaining time, and schedules the next check for its end. */
  async #readTime(lease: ScheduledLease): Promise<TimeReading | undefined> {
    const { client, clock } = this.#options
    const time = await readLeaseTime(client, etcdLease(lease.place.generation.number, lease.id))
    // While a leader takes over, it reports an endless time.
    const leftMs = Math.min(time?.remainingMs ?? 0, lease.ttlMs)
    lease.checkAtMs = time?.expirer === 'etcd' ? Infinity : clock.monotonicMs() + leftMs
    return time
  }
}
