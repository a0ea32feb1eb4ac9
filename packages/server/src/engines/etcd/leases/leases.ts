/**
 * Implements the engine's leases with etcd leases. Each lease has a record that is attached to it.
 * Compares can check the record, and snapshots read the granted ttl from it.
 *
 * @module
 */

import { hasCode, unlessCode } from '@rollcall/protocol/errors'
import { pause } from '@rollcall/runtime'
import {
  checkLeaseId,
  drawLeaseId,
  grantedTtlMs,
  leaseExists,
  leaseNotFound,
} from '../../../catalog/engine/lease-terms.ts'
import type { Lease, Leases, LeaseState } from '../../../catalog/engine.ts'
import { unavailable } from '../../../catalog/engine/refusals.ts'
import type { Committer } from '../commits/committer.ts'
import { EtcdFailure, outcomeUnknown } from '../client/etcd-failure.ts'
import { toLogical, type ContentLocation } from '../generation.ts'
import type { EtcdParts } from '../local-state.ts'
import type { KeepAliveAnswer } from './keep-alive-stream.ts'
import { etcdLease } from '../keyspace.ts'
import { LeaseReader } from './lease-reader.ts'
import type { LeaseKeyLimit } from './lease-key-limit.ts'
import { METHODS } from '../client/methods.ts'
import { endLease, readLeaseTime } from './lease-calls.ts'
import { renewalStep, type RecordReading } from './expiry-rules.ts'
import { etcdSecondsOf, ttlMsOf, type Expirer } from './lease-margin.ts'
import { putLeaseRecord } from './lease-record.ts'
import type { LeaseSchedule } from './lease-schedule.ts'
import { RenewalPool, type RenewalPoolOptions } from './renewal-pool.ts'

const TRIES = 3
const RETRY_AFTER_MS = 100

export interface EtcdLeasesOptions extends EtcdParts, RenewalPoolOptions {
  readonly committer: Committer
  readonly keyLimit: LeaseKeyLimit
  readonly schedule: LeaseSchedule
  /** Returns who must end a lease that is granted now. */
  readonly expirer: () => Promise<Expirer>
  /** Throws `unavailable` while etcd is known to be unreachable. */
  readonly checkReached: () => void
}

export class EtcdLeases implements Leases {
  readonly #options: EtcdLeasesOptions
  readonly #pool: RenewalPool
  readonly #reader: LeaseReader

  constructor(options: EtcdLeasesOptions) {
    this.#options = options
    this.#reader = new LeaseReader(options)
    this.#pool = new RenewalPool(options)
  }

  async grant({ ttlMs, id }: { readonly ttlMs: number; readonly id?: number }): Promise<Lease> {
    const { random, expirer } = this.#options
    const grantedMs = grantedTtlMs(ttlMs)
    if (id !== undefined) checkLeaseId(id)
    this.#options.checkReached()
    const seconds = etcdSecondsOf(grantedMs, await expirer())
    const place = await this.#place()
    for (;;) {
      const wanted = id ?? drawLeaseId(random)
      const lease = await this.#grant(place, wanted, seconds)
      if (lease) return lease
      if (id !== undefined) throw leaseExists(id)
    }
  }

  async keepAlive(ids: readonly number[]): Promise<readonly (Lease | undefined)[]> {
    const place = await this.#place()
    return await Promise.all(ids.map((id) => this.#renewConfirmed(place, id)))
  }

  async revoke(id: number): Promise<{ readonly revision: number }> {
    const { client, committer, keyLimit, checkReached } = this.#options
    checkReached()
    const { generation } = await this.#place()
    const ID = etcdLease(generation.number, id)
    keyLimit.forget(ID)
    let mayBeDone = false
    for (let tries = 1; ; tries += 1) {
      try {
        const { header } = await client.call(METHODS.revoke, { ID })
        return { revision: toLogical(generation, header?.revision ?? 0) }
      } catch (error) {
        if (!(error instanceof EtcdFailure)) throw error
        if (error.kind === 'lease_missing') {
          if (!mayBeDone) throw leaseNotFound(id)
          // An earlier attempt, whose answer was lost, has revoked it.
          return await committer.commit({ compares: [], then: [] }, 0)
        }
        mayBeDone ||= error.kind === 'no_answer'
        const mayRetry = error.kind === 'no_answer' || error.kind === 'busy'
        if (!mayRetry || tries === TRIES) throw mayBeDone ? outcomeUnknown() : error.refusal()
        await this.#pause()
      }
    }
  }

  async timeToLive(id: number): Promise<LeaseState | undefined> {
    const { generation } = await this.#place()
    const ID = etcdLease(generation.number, id)
    const time = await readLeaseTime(this.#options.client, ID)
    // A lease can be renewed for as long as it exists.
    return time && { id, ttlMs: time.ttlMs, remainingMs: Math.max(1, time.remainingMs) }
  }

  /**
   * Renews a lease by its etcd id. The response comes from a single member and is not confirmed by
   * a majority.
   */
  renew(lease: string): Promise<KeepAliveAnswer> {
    return this.#pool.renew(lease)
  }

  close(): void {
    this.#pool.close()
  }

  /** Returns undefined if the lease has ended. `LeaseReader` explains the additional read. */
  async #renewConfirmed(place: ContentLocation, id: number): Promise<Lease | undefined> {
    const { client, committer, schedule, clock } = this.#options
    const { keyspace, generation } = place
    const lease = etcdLease(generation.number, id)
    const sentMs = clock.monotonicMs()
    for (let tries = 0; tries < TRIES; tries += 1) {
      const renewal = await this.renew(lease)
      const record = await this.#readRecord(keyspace.lease(generation.number, id))
      if (!record) return undefined
      switch (renewalStep(renewal, record)) {
        case 'confirm':
          schedule.noteRenewal(id, sentMs)
          return { id, ttlMs: record.ttlMs }
        case 'revoke':
          await endLease(client, lease)
          return undefined
        case 'live':
          // The next try reads whether the write has taken effect.
          await unlessCode('outcome_unknown', () =>
            committer.own(putLeaseRecord(place, id, { ...record, phase: 'live' })),
          )
          break
        case 'retry':
          await this.#pause()
      }
    }
    throw unavailable('etcd is changing its leader; try again now.', 'no_leader')
  }

  /** Tries twice, since the attempts of one read can all fall into the same election. */
  async #readRecord(key: Buffer): Promise<RecordReading | undefined> {
    try {
      return await this.#reader.read(key)
    } catch (error) {
      if (!hasCode(error, 'unavailable')) throw error
      return await this.#reader.read(key)
    }
  }

  async #place(): Promise<ContentLocation> {
    const { committer, local } = this.#options
    committer.checkOpen()
    if (!local.isOpen) await local.ensure()
    return local.place
  }

  /** Returns undefined if the id is in use. */
  async #grant(place: ContentLocation, id: number, seconds: number): Promise<Lease | undefined> {
    const { keyLimit, committer } = this.#options
    const lease = etcdLease(place.generation.number, id)
    const granted = await this.#grantOnce(place, id, seconds)
    if (granted === undefined) return undefined
    keyLimit.granted(lease)

    const ttlMs = ttlMsOf(granted)
    await committer.own(putLeaseRecord(place, id, { ttlMs, phase: 'live', modRevision: 0 }))
    return { id, ttlMs }
  }

  async #grantOnce(
    place: ContentLocation,
    id: number,
    seconds: number,
  ): Promise<number | undefined> {
    const { client } = this.#options
    const ID = etcdLease(place.generation.number, id)
    for (let tries = 1; ; tries += 1) {
      try {
        return Number((await client.call(METHODS.grant, { ID, TTL: seconds })).TTL)
      } catch (error) {
        if (!(error instanceof EtcdFailure)) throw error
        if (error.kind === 'lease_exists') {
          // An earlier attempt, whose answer was lost, may have granted it. Then it has no record
          // yet.
          const isOurs = tries > 1 && !(await this.#isRecorded(place, id))
          return isOurs ? seconds : undefined
        }
        if (error.kind !== 'no_answer' || tries === TRIES) throw error.refusal()
        await this.#pause()
      }
    }
  }

  async #isRecorded({ keyspace, generation }: ContentLocation, id: number): Promise<boolean> {
    const key = keyspace.lease(generation.number, id)
    const { kvs } = await this.#options.client.read(METHODS.range, { key })
    return kvs.length > 0
  }

  #pause(): Promise<void> {
    return pause(this.#options.clock, RETRY_AFTER_MS)
  }
}
