/**
 * Implements the engine's leases with etcd leases. Each lease has a record that is attached to it.
 * Compares can check the record, and snapshots read the granted ttl from it.
 *
 * @module
 */

import { invariant, pause } from '@rollcall/runtime'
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
import { isAbsent } from '../commits/compare-request.ts'
import { toLogical, type ContentLocation } from '../generation.ts'
import type { EtcdParts } from '../local-state.ts'
import { KeepAliveStream, type KeepAliveAnswer } from './keep-alive-stream.ts'
import { etcdLease } from '../keyspace.ts'
import { LeaseReader } from './lease-reader.ts'
import type { LeaseKeyLimit } from './lease-key-limit.ts'
import { METHODS } from '../client/methods.ts'

/** Several streams, because a stuck renewal delays all later ones on its stream. */
const STREAMS = 4
const TRIES = 3
const RETRY_AFTER_MS = 100
const SECOND_MS = 1_000
const RECORD_BYTES = 200

export interface EtcdLeasesOptions extends EtcdParts {
  readonly committer: Committer
  readonly keyLimit: LeaseKeyLimit
  /** Throws `unavailable` while etcd is known to be unreachable. */
  readonly checkReached: () => void
}

export class EtcdLeases implements Leases {
  readonly #options: EtcdLeasesOptions
  readonly #streams: readonly KeepAliveStream[]
  readonly #reader: LeaseReader

  constructor(options: EtcdLeasesOptions) {
    this.#options = options
    this.#reader = new LeaseReader(options)
    this.#streams = Array.from({ length: STREAMS }, () => new KeepAliveStream(options))
  }

  async grant({ ttlMs, id }: { readonly ttlMs: number; readonly id?: number }): Promise<Lease> {
    const { random } = this.#options
    const seconds = grantedTtlMs(ttlMs) / SECOND_MS
    if (id !== undefined) checkLeaseId(id)
    this.#options.checkReached()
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
    const renewals = ids.map(async (id) => {
      const seconds = await this.#renewConfirmed(place, id)
      return seconds === 0 ? undefined : { id, ttlMs: seconds * SECOND_MS }
    })
    return await Promise.all(renewals)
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
    const { TTL, grantedTTL } = await this.#options.client.read(METHODS.timeToLive, {
      ID,
      keys: false,
    })
    if (Number(TTL) < 0) return undefined
    // etcd rounds down to whole seconds, but the lease still exists.
    const remainingMs = Math.max(1, Number(TTL) * SECOND_MS)
    return { id, ttlMs: Number(grantedTTL) * SECOND_MS, remainingMs }
  }

  /**
   * Renews a lease by its etcd id. The response comes from a single member and is not confirmed by
   * a majority.
   */
  renew(lease: string): Promise<KeepAliveAnswer> {
    const stream = this.#streams[Number(BigInt(lease) % BigInt(STREAMS))]
    invariant(stream !== undefined, 'each id has a stream')
    return stream.renew(lease)
  }

  close(): void {
    for (const stream of this.#streams) stream.close()
  }

  /**
   * Renews a lease. Returns the ttl in seconds, or 0 if the lease has expired. `LeaseReader`
   * explains the additional read.
   */
  async #renewConfirmed({ keyspace, generation }: ContentLocation, id: number): Promise<number> {
    for (let tries = 0; tries < TRIES; tries += 1) {
      const { seconds, term } = await this.renew(etcdLease(generation.number, id))
      const seen = await this.#reader.see(keyspace.lease(generation.number, id))
      if (!seen.isThere) return 0
      if (seconds > 0 && term === seen.term) return seconds
      await this.#pause()
    }
    throw unavailable('etcd is changing its leader; try again now.', 'no_leader')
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

    const ttlMs = granted * SECOND_MS
    const key = place.keyspace.lease(place.generation.number, id)
    const record = { request_put: { key, value: Buffer.from(String(ttlMs)), lease } }
    const requests = [{ request_txn: { compare: [isAbsent(key)], success: [record] } }]
    await committer.own({ requests, width: 2, bytes: RECORD_BYTES, serial: `!lease/${id}` })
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
