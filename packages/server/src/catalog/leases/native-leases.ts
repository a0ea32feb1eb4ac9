import { checkLimit, hasCode, unlessCode } from '@rollcall/protocol/errors'
import { leaseNotFound } from '../engine/lease-terms.ts'
import { putMeta, summarize, checkTtl, type LeaseSummary, type LeaseMeta } from './lease-meta.ts'
import type { WriteOptions, IdempotentWrites } from '../idempotency/idempotency.ts'
import type { WriteOutcome, CatalogCore } from '../catalog-core.ts'
import { compareKeys } from '../engine/key-order.ts'
import { userKey } from '../key-schema.ts'
import { LEASE_LIMITS } from '../limits.ts'
import { checkText, unavailable } from '../refusals.ts'
import { endKeyedLease, keyedLeaseState, renewWithKeys } from './keyed-lease.ts'
import { isAmong, knownLease, leaseFromElsewhere, type AmongLeases } from './find-lease.ts'
import { putOwner, type OwnerFields } from './lease-owners.ts'

export interface LeaseDetail extends LeaseSummary {
  readonly remainingMs: number
  /** Users' keys (native), or the keys inside the lease (raftd). */
  readonly keys: readonly string[]
}

export interface KeepAliveAnswer {
  /** The renewed leases, each with its granted ttl. */
  readonly renewed: readonly { readonly id: number; readonly ttlMs: number }[]
  readonly missing: readonly number[]
}

/**
 * Native leases, whose keys expire together. Each is a single engine lease to which its record and
 * all its keys are attached, so a keep-alive writes nothing. A lease is in state `CREATE` until a
 * key is attached.
 */
export class NativeLeases {
  readonly #core: CatalogCore
  readonly #idempotent: IdempotentWrites
  readonly #beforeRevoke: (meta: LeaseMeta) => Promise<void>

  constructor(
    core: CatalogCore,
    idempotent: IdempotentWrites,
    beforeRevoke: (meta: LeaseMeta) => Promise<void>,
  ) {
    this.#beforeRevoke = beforeRevoke
    this.#core = core
    this.#idempotent = idempotent
  }

  /**
   * Rejects with `invalid_argument` unless 0 < ttlMs <= 86,400,000. A name has up to 512 bytes and
   * may be empty.
   */
  async grant(
    request: { readonly ttlMs: number; readonly name?: string | undefined } & OwnerFields &
      WriteOptions,
  ): Promise<LeaseSummary & WriteOutcome> {
    const { ttlMs, name = '', idempotency } = request
    checkTtl(ttlMs)
    checkText('lease name', name, LEASE_LIMITS.nameBytes)
    const granting = this.#idempotent.once(idempotency, async (receipt) => {
      const { engine, clock } = this.#core.options
      const granted = await engine.leases.grant({ ttlMs })
      const createdMs = clock.wallMs()
      const meta: LeaseMeta = { ...granted, name, kind: 'native', state: 'CREATE', createdMs }
      const { revision } = await this.#core.commit({
        compares: [],
        then: [putMeta(meta), ...putOwner(this.#core.options, meta.id, request), ...receipt],
      })
      return { ...summarize(meta), revision, isBehind: !(await this.#core.waitForView(revision)) }
    })
    // `once` needs the original error to notice that the lease of its receipts has ended.
    return await granting.catch(endedTooSoon)
  }

  /** Returns leases of both kinds, sorted by name, then id. */
  list(
    query: {
      readonly namePrefix: string
      readonly after?: { readonly name: string; readonly id: number } | undefined
      readonly limit: number
    } & AmongLeases,
  ): { readonly leases: readonly LeaseSummary[]; readonly more: boolean } {
    const leases: LeaseSummary[] = []
    for (const meta of this.#core.tables.leases.named(query.namePrefix, query.after)) {
      if (!isAmong(this.#core, meta, query)) continue
      if (leases.length === query.limit) return { leases, more: true }
      leases.push(summarize(meta))
    }
    return { leases, more: false }
  }

  /** Rejects with `lease_not_found`. */
  async get(id: number, how: AmongLeases = {}): Promise<LeaseDetail> {
    const meta = knownLease(this.#core, id, how)
    if (!meta) throw leaseNotFound(id)
    if (meta.kind === 'raftd') {
      const { remainingMs, keys } = await keyedLeaseState(this.#core, meta)
      return { ...summarize(meta), remainingMs, keys: keys.map(({ key }) => key) }
    }
    const state = await this.#core.options.engine.leases.timeToLive(id)
    if (!state) throw leaseNotFound(id)
    const keys = Array.from(this.#core.tables.kv.ofLease(id), userKey).sort(compareKeys)
    return { ...summarize(meta), remainingMs: state.remainingMs, keys }
  }

  /** Renews up to 10,000 leases of either kind. */
  async keepAlive(ids: readonly number[], how: AmongLeases = {}): Promise<KeepAliveAnswer> {
    checkLimit('leases in one keep-alive', LEASE_LIMITS.idsPerKeepAlive, ids.length)
    let metas = this.#known(ids, how)
    if (metas.length < ids.length) {
      // Another node may have granted them just now.
      await this.#core.readable({ consistency: 'linearizable' })
      metas = this.#known(ids, how)
    }
    const renewed = await renewWithKeys(this.#core, metas)
    return {
      renewed: metas.filter(({ id }) => renewed.has(id)).map(({ id, ttlMs }) => ({ id, ttlMs })),
      missing: ids.filter((id) => !renewed.has(id)),
    }
  }

  /** Ends a lease of either kind. Rejects with `lease_not_found`. */
  async revoke(id: number, how: AmongLeases = {}): Promise<WriteOutcome> {
    // If the lease has no owner, access depends on what it holds, and another node may just have
    // attached something.
    const isSettled = !how.among || this.#core.tables.owners.get(id) !== undefined
    const known = isSettled ? knownLease(this.#core, id, how) : undefined
    const meta = known ?? (await leaseFromElsewhere(this.#core, id, how))
    const { leases } = this.#core.options.engine
    // Continue even if the engine is full, since revoking a lease is one way to free space.
    await unlessCode('engine_full', () => this.#beforeRevoke(meta))
    const { revision } =
      meta.kind === 'raftd' ? await endKeyedLease(this.#core, id) : await leases.revoke(id)
    this.#core.learn(revision)
    return { revision, isBehind: !(await this.#core.waitForView(revision)) }
  }

  /** Leaves out the ids that the view does not know as leases of users. */
  #known(ids: readonly number[], how: AmongLeases): LeaseMeta[] {
    return ids.map((id) => knownLease(this.#core, id, how)).filter((meta) => meta !== undefined)
  }
}

/**
 * Converts `lease_not_found` to `unavailable`: if the engine stalls for a whole ttl, the lease may
 * expire before its record is written.
 */
function endedTooSoon(error: unknown): never {
  if (!hasCode(error, 'lease_not_found')) throw error
  throw unavailable('The lease ended before it was stored; try again.')
}
