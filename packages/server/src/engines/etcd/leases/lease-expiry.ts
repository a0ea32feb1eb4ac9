/**
 * Ends the leases whose ttl has passed. etcd cannot be trusted with that: a leader that wakes from a
 * pause revokes the leases that its successor has renewed.
 *
 * @module
 */

import { RegistryError, unlessCode } from '@rollcall/protocol/errors'
import { repeating, together, untilAborted, type Actor } from '@rollcall/runtime'
import type { Committer } from '../commits/committer.ts'
import { etcdLease } from '../keyspace.ts'
import type { EtcdParts } from '../local-state.ts'
import { endLease, readLeaseTime } from './lease-calls.ts'
import { dueLeases } from './due-leases.ts'
import { ExpiryGrace } from './expiry-grace.ts'
import { ExpiryRole, type ExpiryRoleOptions } from './expiry-role.ts'
import { expiryStep } from './expiry-rules.ts'
import { LeaseReader } from './lease-reader.ts'
import { putLeaseRecord } from './lease-record.ts'
import type { LeaseSchedule, ScheduledLease } from './lease-schedule.ts'

const CLAIM_EVERY_MS = 500
const CHECK_EVERY_MS = 400
const CHECKS_AT_ONCE = 200
/** From `live` to `expiring`, to `expired`, and the revocation. */
const STEPS = 3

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

  constructor(options: LeaseExpiryOptions) {
    this.#options = options
    this.#role = new ExpiryRole({ ...options, lease: options.local.keyspace.expiryLease })
    this.#grace = new ExpiryGrace(options.clock.monotonicMs())
    this.#reader = new LeaseReader(options)
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, schedule } = this.#options
    const claims = repeating(clock, CLAIM_EVERY_MS, () => unlessCode('any', () => this.#claim()))
    const checks = repeating(clock, CHECK_EVERY_MS, async (stop) => {
      try {
        await this.#checkDue(stop)
      } catch (error) {
        if (!(error instanceof RegistryError)) throw error
        // The leases are still due, and another node may be able to end them.
        await this.#role.resign()
      }
    })
    // A stop does not wait for calls to an unreachable etcd. They fail when the engine closes.
    await Promise.race([together(schedule, claims, checks).run(signal), untilAborted(signal)])
    await this.#role.resign()
  }

  async #claim(): Promise<void> {
    const { clock, schedule } = this.#options
    if (this.#grace.isSilent(clock.monotonicMs())) this.#role.forget()
    if (schedule.leases.size === 0) await this.#role.resign()
    else this.#grace.noteTerm(await this.#role.claim(), clock.monotonicMs())
    this.#grace.noteContact(clock.monotonicMs())
  }

  /** Checks the leases that are due. During a backlog, it keeps looking for more urgent ones. */
  async #checkDue(signal: AbortSignal): Promise<void> {
    const { clock, schedule } = this.#options
    let due: ScheduledLease[] = []
    let listedAtMs = -Infinity
    do {
      if (!this.#role.isMine) return
      if (clock.monotonicMs() >= listedAtMs + CHECK_EVERY_MS) {
        listedAtMs = clock.monotonicMs()
        due = dueLeases(schedule.leases.values(), this.#grace, listedAtMs)
      }
      await Promise.all(due.splice(0, CHECKS_AT_ONCE).map((lease) => this.#check(lease)))
    } while (due.length > 0 && !signal.aborted)
  }

  /** Expires a lease, or schedules its next check. Any node can continue an interrupted expiry. */
  async #check(lease: ScheduledLease): Promise<void> {
    const { client, committer, clock } = this.#options
    const { place, id, ttlMs } = lease
    const ID = etcdLease(place.generation.number, id)
    for (let steps = 0; steps < STEPS; steps += 1) {
      const record = await this.#reader.read(place.keyspace.lease(place.generation.number, id))
      const time = record && (await readLeaseTime(client, ID))
      if (!time) return
      const nowMs = clock.monotonicMs()
      // While a leader takes over, it reports an endless time.
      const leftMs = time.expirer === 'etcd' ? Infinity : Math.min(time.remainingMs, ttlMs)
      lease.checkAtMs = nowMs + leftMs
      this.#grace.noteTerm(Number(record.term), nowMs)
      const step = expiryStep(record, time)
      if (step === 'wait' || this.#grace.protects(ttlMs, nowMs)) return
      if (step === 'revoke') return await endLease(client, ID)
      const request = putLeaseRecord(place, id, { ...record, phase: step })
      const written = await unlessCode('engine_full', () => committer.own(request))
      // A full etcd stores no phase, but gives nobody a lock either. An expiry frees space.
      if (!written) return await endLease(client, ID)
    }
  }
}
