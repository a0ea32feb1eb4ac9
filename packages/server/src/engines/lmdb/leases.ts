/**
 * The LMDB engine's leases. Their ids and ttls are in the file, but their deadlines are only in
 * memory, so a renewal writes nothing.
 *
 * @module
 */

import type { Random } from '@rollcall/runtime'
import { hasCode } from '@rollcall/protocol/errors'
import { endOfLease } from '../../catalog/engine/decide.ts'
import type { Due, LeaseBook } from '../../catalog/engine/lease-book.ts'
import {
  checkLeaseId,
  drawLeaseId,
  grantedTtlMs,
  leaseExists,
  leaseNotFound,
} from '../../catalog/engine/lease-terms.ts'
import type { Lease, Leases, LeaseState } from '../../catalog/engine.ts'
import type { Metrics } from '../../telemetry/index.ts'
import type { Committer } from './committer.ts'
import type { WriteGroup } from './group.ts'

/** Size of a job without values. */
const JOB_BYTES = 64
const FREEING = { isFreeing: true }

export interface LmdbLeasesOptions {
  readonly book: LeaseBook
  readonly committer: Committer
  readonly random: Random
  readonly metrics: Metrics | undefined
}

export class LmdbLeases implements Leases {
  readonly #options: LmdbLeasesOptions

  constructor(options: LmdbLeasesOptions) {
    this.#options = options
  }

  /**
   * Grants a lease. This also works on a full disk, because a delete with an idempotency key needs
   * a lease for its record.
   */
  async grant(request: { readonly ttlMs: number; readonly id?: number }): Promise<Lease> {
    const { committer, random } = this.#options
    const ttlMs = grantedTtlMs(request.ttlMs)
    if (request.id !== undefined) checkLeaseId(request.id)
    const decide = (group: WriteGroup) => {
      const lease = { id: request.id ?? drawLeaseId(random, (id) => group.hasLease(id)), ttlMs }
      if (group.hasLease(lease.id)) throw leaseExists(lease.id)
      group.grant(lease)
      return lease
    }
    return await committer.submit(JOB_BYTES, decide, FREEING)
  }

  async keepAlive(ids: readonly number[]): Promise<readonly (Lease | undefined)[]> {
    const { book, committer } = this.#options
    committer.checkOpen()
    await committer.leasesSettled(ids)
    return ids.map((id) => book.renew(id))
  }

  async revoke(id: number): Promise<{ readonly revision: number }> {
    const decide = (group: WriteGroup) => {
      if (!group.hasLease(id)) throw leaseNotFound(id)
      return { revision: end(group, id) }
    }
    return await this.#options.committer.submit(JOB_BYTES, decide, FREEING)
  }

  async timeToLive(id: number): Promise<LeaseState | undefined> {
    const { book, committer } = this.#options
    committer.checkOpen()
    await committer.leasesSettled([id])
    return book.state(id)
  }

  /** Revokes the leases that are still due. Resolves to false if the file is not writable. */
  async endDue(due: readonly Due[]): Promise<boolean> {
    const { book, metrics } = this.#options
    const ends = await Promise.allSettled(due.map((one) => this.#endOne(one)))
    const left = due.filter((_, at) => ends[at]?.status !== 'fulfilled' || !ends[at].value)
    for (const one of left) book.again(one)
    const failures = ends.filter((end) => end.status === 'rejected')
    for (const { reason } of failures) if (!isRefusal(reason)) throw reason
    if (left.length < due.length) metrics?.leasesExpired.inc(due.length - left.length)
    return failures.length === 0
  }

  async #endOne(due: Due): Promise<boolean> {
    const { book, committer } = this.#options
    const decide = (group: WriteGroup) => {
      if (!group.hasLease(due.id) || !book.isStillDue(due)) return false
      end(group, due.id)
      return true
    }
    return await committer.submit(JOB_BYTES, decide, FREEING)
  }
}

function end(group: WriteGroup, id: number): number {
  const revision = group.add(endOfLease(group.keysOf(id)))
  group.endLease(id)
  return revision
}

function isRefusal(error: unknown): boolean {
  return (['unavailable', 'outcome_unknown', 'shutting_down'] as const).some((code) =>
    hasCode(error, code),
  )
}
