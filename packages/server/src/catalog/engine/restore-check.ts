/**
 * Checks the source of a restore before its content becomes valid.
 *
 * @module
 */

import { checkLimit, invalidArgument } from '@rollcall/protocol/errors'
import type { Lease, Restorable } from '../engine.ts'
import { compareKeys } from './key-order.ts'
import { checkStoredKey } from './check-key.ts'
import { checkLeaseId, grantedTtlMs } from './lease-terms.ts'
import { COMMIT_LIMITS } from './limits.ts'

/**
 * How far a restore advances the revision: by more revisions than the source can have written after
 * its snapshot.
 */
const REVISION_LEAP = 1_000_000

export type RestoredEntry = Parameters<RestoreCheck['entry']>[0]

/**
 * Validates the source of a restore. Call `entry` with every entry, in order. Throws
 * `invalid_argument` or `limit_exceeded`.
 */
export class RestoreCheck {
  readonly leases: readonly Lease[]
  readonly #source: Restorable
  readonly #leaseIds: ReadonlySet<number>
  #last: string | undefined

  constructor(source: Restorable) {
    if (!Number.isSafeInteger(source.revision) || source.revision < 0) {
      throw invalidArgument('The revision of the source must be a non-negative integer.')
    }
    for (const { id } of source.leases) checkLeaseId(id)
    this.#source = source
    this.#leaseIds = new Set(source.leases.map(({ id }) => id))
    this.leases = source.leases.map(({ id, ttlMs }) => ({ id, ttlMs: grantedTtlMs(ttlMs) }))
    if (this.#leaseIds.size < source.leases.length) {
      throw invalidArgument('The source lists a lease twice.')
    }
  }

  /**
   * Yields the parts of the source. Read each part completely before taking the next, because the
   * check of key order restarts with each part.
   */
  *parts(): Generator<NonNullable<Restorable['last']>, void, undefined> {
    const source = this.#source
    yield { prefix: '', pages: () => source.pages() }
    this.#last = undefined
    if (source.last) yield source.last
  }

  entry({ key, value, lease }: { key: string; value: Uint8Array; lease: number }): void {
    const bytes = checkStoredKey(key) + value.byteLength
    checkLimit('commit bytes', COMMIT_LIMITS.bytes, bytes)
    if (this.#last !== undefined && compareKeys(this.#last, key) >= 0) {
      throw invalidArgument('The keys of the source are not sorted.', { key })
    }
    this.#last = key
    if (lease !== 0) this.#checkListed(key, lease)
  }

  /**
   * Returns the revision of the restored content: above all earlier ones, here and in the source.
   */
  revisionAfter(current: number): number {
    const revision = Math.max(current, this.#source.revision) + REVISION_LEAP
    if (!Number.isSafeInteger(revision)) {
      throw invalidArgument('The revision of the source is too large.')
    }
    return revision
  }

  #checkListed(key: string, lease: number): void {
    if (!this.#leaseIds.has(lease)) {
      throw invalidArgument('A key of the source is attached to a lease that is not listed.', {
        key,
        lease,
      })
    }
  }
}
