/**
 * A cluster-wide lock for restores and cleanups. It is a leased key, so it expires after its holder
 * crashes. If the same node restarts, the lock is freed immediately.
 *
 * @module
 */

import { unlessCode } from '@rollcall/protocol/errors'
import { invariant, pause, tryJson, type Random } from '@rollcall/runtime'
import { drawLeaseId } from '../../catalog/engine/lease-terms.ts'
import { restoring } from '../../catalog/engine/refusals.ts'
import { EtcdFailure } from './client/etcd-failure.ts'
import { RESULT, TARGET, type CompareRequest } from './client/messages.ts'
import { endLease } from './leases/lease-calls.ts'
import { METHODS } from './client/methods.ts'
import { isAbsent } from './commits/compare-request.ts'
import type { LocalStateOptions } from './local-state.ts'

const TTL_S = 30
const RENEW_EVERY_MS = 5_000
const ANSWERED_WITHIN_MS = 1_000
const LOOK_EVERY_MS = 200
/** How long a restore waits for a cleanup: longer than removing the largest catalog takes. */
const SWEEP_WITHIN_MS = 60_000

type LockPurpose = 'restore' | 'sweep'

/** The value of the key. It is unique for each acquisition. */
interface Owner {
  readonly purpose: LockPurpose
  readonly node: string
  readonly incarnation: string
  readonly lease: number
}

export interface RestoreLockOptions extends Omit<LocalStateOptions, 'log' | 'startRevision'> {
  readonly random: Random
}

export class RestoreLock implements AsyncDisposable {
  /** A compare that succeeds only while this holder has the lock. */
  readonly isMine: CompareRequest
  readonly #options: RestoreLockOptions
  readonly #lease: number
  readonly #released = new AbortController()
  readonly #renewing: Promise<void>

  private constructor(options: RestoreLockOptions, held: { lease: number; owner: Buffer }) {
    this.#options = options
    this.#lease = held.lease
    const key = options.keyspace.restore
    this.isMine = { key, result: RESULT.equal, target: TARGET.value, value: held.owner }
    this.#renewing = this.#renew()
  }

  /** Rejects with `unavailable` if the lock is taken. A restore waits for a running cleanup. */
  static async take(options: RestoreLockOptions, purpose: LockPurpose): Promise<RestoreLock> {
    const { client, node, incarnation, clock } = options
    const giveUpMs = clock.monotonicMs() + SWEEP_WITHIN_MS
    for (;;) {
      const taken = await RestoreLock.#try(options, purpose)
      if (taken instanceof RestoreLock) return taken
      if (clock.monotonicMs() > giveUpMs) throw restoring()
      if (taken.node === node && taken.incarnation !== incarnation) {
        // An earlier process of this node held the lock, and no longer runs.
        await endLease(client, taken.lease)
        continue
      }
      if (purpose !== 'restore' || taken.purpose !== 'sweep') throw restoring()
      await pause(clock, LOOK_EVERY_MS)
    }
  }

  /** Returns the owner if the lock is taken. */
  static async #try(
    options: RestoreLockOptions,
    purpose: LockPurpose,
  ): Promise<RestoreLock | Owner> {
    const { client, keyspace, node, incarnation, random } = options
    const lease = drawLeaseId(random)
    // The id is random, so an existing lease comes from an attempt whose answer was lost.
    await unlessCode('already_exists', () => client.read(METHODS.grant, { ID: lease, TTL: TTL_S }))
    const key = keyspace.restore
    const own: Owner = { purpose, node, incarnation, lease }
    const owner = Buffer.from(JSON.stringify(own))
    const { succeeded, responses } = await client.read(METHODS.txn, {
      compare: [isAbsent(key)],
      success: [{ request_put: { key, value: owner, lease } }],
      failure: [{ request_range: { key } }],
    })
    // An earlier attempt, whose answer was lost, may have taken it.
    const held = responses[0]?.response_range?.kvs[0]?.value
    if (succeeded || held?.equals(owner) === true) return new RestoreLock(options, { lease, owner })
    await endLease(client, lease)
    invariant(held !== undefined, 'a lock that is not free has an owner')
    const other = tryJson(held.toString()) as Owner | undefined
    if (other === undefined) throw restoring()
    return other
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#released.abort()
    await this.#renewing
    await endLease(this.#options.client, this.#lease).catch(() => {})
  }

  async #renew(): Promise<void> {
    const { clock } = this.#options
    while (await clock.sleep(RENEW_EVERY_MS, this.#released.signal)) await this.#renewOnce()
  }

  /** If renewals fail for too long, the lock expires, and all later writes of its holder fail. */
  async #renewOnce(): Promise<void> {
    const { client, clock } = this.#options
    try {
      const { stream } = await client.stream(METHODS.keepAlive)
      stream.on('error', () => {})
      stream.write({ ID: this.#lease })
      stream.resume()
      await clock.sleep(ANSWERED_WITHIN_MS, this.#released.signal)
      stream.cancel()
    } catch (error) {
      if (!(error instanceof EtcdFailure)) throw error
    }
  }
}
