import { checkLimit, hasCode } from '@rollcall/protocol/errors'
import type { CatalogCore, WriteOutcome } from '../catalog-core.ts'
import {
  endKeyedLease,
  keyedLeaseState,
  renewWithKeys,
  revokeUnused,
  type KeyedLeaseEntry,
  type KeyedLeaseState,
} from './keyed-lease.ts'
import {
  putMeta,
  putUsed,
  summarize,
  checkTtl,
  KEYED_GRACE_MS,
  type LeaseSummary,
  type LeaseMeta,
} from './lease-meta.ts'
import { grantedTtlMs, leaseNotFound } from '../engine/lease-terms.ts'
import type { KeyValue, Operation } from '../engine.ts'
import { compareKeys } from '../engine/key-order.ts'
import { leaseInnerKey, leaseMetaKey } from '../key-schema.ts'
import { LEASE_LIMITS } from '../limits.ts'
import { checkKey, checkText, checkValue } from '../refusals.ts'
import { isAmong, knownLease, leaseFromElsewhere, type AmongLeases } from './find-lease.ts'
import { putOwner, type OwnerFields } from './lease-owners.ts'

type FoundEntry = KeyedLeaseEntry & { readonly lease: LeaseSummary }

/**
 * raftd leases. Each key inside a lease has its own ttl, and the lease expires with its last key.
 * `keyed-lease.ts` describes how they are stored.
 */
export class KeyedLeases {
  readonly #core: CatalogCore

  constructor(core: CatalogCore) {
    this.#core = core
  }

  async grant(
    request: {
      readonly ttlMs: number
      readonly name: string
    } & OwnerFields,
  ): Promise<LeaseSummary & WriteOutcome> {
    const { ttlMs, name } = request
    checkTtl(ttlMs, LEASE_LIMITS.ttlMs - KEYED_GRACE_MS)
    checkText('lease name', name, LEASE_LIMITS.nameBytes)
    const { engine, clock } = this.#core.options
    // The ttl that the engine will grant to each key.
    const ofKeysMs = grantedTtlMs(ttlMs)
    const { id } = await engine.leases.grant({ ttlMs: ofKeysMs + KEYED_GRACE_MS })
    const meta: LeaseMeta = {
      id,
      ttlMs: ofKeysMs,
      name,
      kind: 'raftd',
      state: 'CREATE',
      createdMs: clock.wallMs(),
    }
    const then = [putMeta(meta), ...putOwner(this.#core.options, id, request)]
    return { ...summarize(meta), ...(await this.#core.write(then)) }
  }

  /**
   * Sets a key in the lease and gives it a full ttl. Returns false, and writes nothing, if the value
   * is unchanged. Rejects with `lease_not_found`.
   */
  async keepAlive(
    id: number,
    { key, value }: KeyedLeaseEntry,
    how: AmongLeases = {},
  ): Promise<boolean> {
    checkKey(key)
    checkValue(value)
    const meta = await this.#meta(id, how)
    const before = this.#core.tables.leases.inner(id).get(key)
    // Renew before the write, so that the key has a full ttl afterwards.
    const [own, ofKey] = await this.#core.options.engine.leases.keepAlive(
      before ? [id, before.lease] : [id],
    )
    if (!own) throw leaseNotFound(id)
    if (!before || !ofKey) await this.#add(meta, { key, value })
    else if (Buffer.compare(before.value, value) !== 0)
      await this.#change(meta, { ...before, value })
    else return false
    return true
  }

  /** Gives every key of the lease a full ttl. Rejects with `lease_not_found`. */
  async refreshAll(id: number, how: AmongLeases = {}): Promise<void> {
    const meta = await this.#meta(id, how)
    const renewed = await renewWithKeys(this.#core, [meta])
    if (!renewed.has(id)) throw leaseNotFound(id)
  }

  /** Rejects with `lease_not_found`. */
  async revoke(id: number, how: AmongLeases = {}): Promise<void> {
    await this.#meta(id, how)
    const { revision } = await endKeyedLease(this.#core, id)
    await this.#core.waitForView(revision)
  }

  /** Rejects with `lease_not_found`. */
  async get(id: number, how: AmongLeases = {}): Promise<LeaseSummary & KeyedLeaseState> {
    const meta = knownLease(this.#core, id, how)
    if (meta?.kind !== 'raftd') throw leaseNotFound(id)
    return { ...summarize(meta), ...(await keyedLeaseState(this.#core, meta)) }
  }

  /**
   * For each lease whose name starts with `namePrefix`, yields its matching keys, sorted. Leases
   * come in name order. Without `key`, every key matches. The catalog may change between two
   * leases.
   */
  *find(
    query: {
      readonly namePrefix: string
      readonly key: string | undefined
      readonly match: 'exact' | 'prefix'
    } & AmongLeases,
  ): Iterable<readonly FoundEntry[]> {
    const { namePrefix, key = '', match } = query
    const isExact = query.key !== undefined && match === 'exact'
    const next = (after?: LeaseMeta): LeaseMeta | void =>
      this.#core.tables.leases.named(namePrefix, after).next().value
    for (let meta = next(); meta; meta = next(meta)) {
      if (!isAmong(this.#core, meta, query)) {
        yield []
        continue
      }
      const inner = this.#core.tables.leases.inner(meta.id)
      const keys = isExact
        ? [key]
        : [...inner.keys()].filter((name) => name.startsWith(key)).sort(compareKeys)
      const lease = summarize(meta)
      yield keys.flatMap((name) => {
        const entry = inner.get(name)
        return entry ? { key: name, value: entry.value, lease } : []
      })
    }
  }

  async #meta(id: number, how: AmongLeases): Promise<LeaseMeta> {
    const meta = knownLease(this.#core, id, how) ?? (await leaseFromElsewhere(this.#core, id, how))
    if (meta.kind !== 'raftd') throw leaseNotFound(id)
    return meta
  }

  async #change(meta: LeaseMeta, { key: stored, value, lease }: KeyValue): Promise<void> {
    try {
      await this.#commit(meta.id, [{ kind: 'put', key: stored, value, lease }])
    } catch (error) {
      if (!hasCode(error, 'lease_not_found') || error.details['lease'] !== lease) throw error
      // The key has expired meanwhile.
      await this.#add(meta, { key: stored.slice(leaseInnerKey(meta.id, '').length), value })
    }
  }

  async #add(meta: LeaseMeta, { key, value }: KeyedLeaseEntry): Promise<void> {
    const { id, ttlMs, state } = meta
    const inner = this.#core.tables.leases.inner(id)
    if (!inner.has(key)) checkLimit('keys in a lease', LEASE_LIMITS.keysPerLease, inner.size + 1)
    const { id: lease } = await this.#core.options.engine.leases.grant({ ttlMs })
    const put: Operation = { kind: 'put', key: leaseInnerKey(id, key), value, lease }
    try {
      await this.#commit(id, state === 'CREATE' ? [put, putUsed(meta)] : [put])
    } catch (error) {
      await revokeUnused(this.#core, [lease])
      throw error
    }
  }

  /** Writes only if the lease still exists. */
  async #commit(id: number, then: readonly Operation[]): Promise<void> {
    const exists = { kind: 'exists', key: leaseMetaKey(id), exists: true } as const
    const { revision, succeeded } = await this.#core.commit({ compares: [exists], then })
    if (!succeeded) throw leaseNotFound(id)
    await this.#core.waitForView(revision)
  }
}
