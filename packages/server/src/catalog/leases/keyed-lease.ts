/**
 * How a raftd lease is stored. The lease's record and each key inside the lease have separate
 * engine leases. Each key therefore expires on its own, and the record expires shortly after the
 * last key. Readers treat the lease as expired once it has no keys left.
 *
 * @module
 */

import { unlessBug } from '@rollcall/protocol/errors'
import type { CatalogCore } from '../catalog-core.ts'
import { leaseNotFound } from '../engine/lease-terms.ts'
import { leaseMetaKey, leasePrefix } from '../key-schema.ts'
import { compareKeys } from '../engine/key-order.ts'
import { KEYED_GRACE_MS, type LeaseMeta } from './lease-meta.ts'

/** A key inside a raftd lease. */
export interface KeyedLeaseEntry {
  readonly key: string
  readonly value: Uint8Array
}

export interface KeyedLeaseState {
  readonly remainingMs: number
  readonly keys: readonly (KeyedLeaseEntry & { readonly remainingMs: number })[]
}

/**
 * Renews leases of either kind with all their keys, and returns the ids of the renewed engine
 * leases. Another node may have added a key to a raftd lease, so the view catches up during the
 * renewal, and the keys that appear are renewed too.
 */
export async function renewWithKeys(
  core: CatalogCore,
  metas: readonly LeaseMeta[],
): Promise<ReadonlySet<number>> {
  const { leases } = core.options.engine
  const keyed = metas.filter(({ kind }) => kind === 'raftd')
  const [answers] = await Promise.all([
    leases.keepAlive(metas.flatMap((meta) => engineLeasesOf(core, meta))),
    keyed.length > 0 ? core.readable({ consistency: 'linearizable' }) : undefined,
  ])
  const renewed = new Set<number>()
  for (const lease of answers) if (lease) renewed.add(lease.id)
  const missed = keyed
    .flatMap((meta) => engineLeasesOf(core, meta))
    .filter((id) => !renewed.has(id))
  if (missed.length > 0) await leases.keepAlive(missed)
  return renewed
}

/** Returns the ids of the engine leases behind a lease. */
function engineLeasesOf({ tables }: CatalogCore, { id, kind }: LeaseMeta): number[] {
  if (kind === 'native') return [id]
  return [id, ...Array.from(tables.leases.inner(id).values(), ({ lease }) => lease)]
}

/** Returns the remaining time of a raftd lease and of its keys, sorted by key. */
export async function keyedLeaseState(
  core: CatalogCore,
  { id }: LeaseMeta,
): Promise<KeyedLeaseState> {
  const { leases } = core.options.engine
  const inner = Array.from(core.tables.leases.inner(id))
  const [own, ...states] = await Promise.all(
    [id, ...inner.map(([, { lease }]) => lease)].map((lease) => leases.timeToLive(lease)),
  )
  const keys = inner.flatMap(([key, { value }], at) => {
    const state = states[at]
    return state ? [{ key, value, remainingMs: state.remainingMs }] : []
  })
  // A lease that had keys expires with its last key, though the view may still show it briefly.
  if (!own || (inner.length > 0 && keys.length === 0)) throw leaseNotFound(id)
  const unusedMs = Math.max(0, own.remainingMs - KEYED_GRACE_MS)
  const remainingMs = keys.length === 0 ? unusedMs : Math.max(...keys.map((one) => one.remainingMs))
  return { remainingMs, keys: keys.sort((left, right) => compareKeys(left.key, right.key)) }
}

/**
 * Ends a raftd lease and deletes its keys in one revision. Its engine leases are revoked
 * afterwards, or expire.
 */
export async function endKeyedLease(core: CatalogCore, id: number): Promise<{ revision: number }> {
  const inner = Array.from(core.tables.leases.inner(id).values(), ({ lease }) => lease)
  const { revision, succeeded } = await core.commit({
    compares: [{ kind: 'exists', key: leaseMetaKey(id), exists: true }],
    then: [{ kind: 'delete_prefix', prefix: leasePrefix(id) }],
  })
  if (!succeeded) throw leaseNotFound(id)
  await revokeUnused(core, [id, ...inner])
  return { revision }
}

/** Revokes engine leases that no longer have keys. If that fails, they expire by themselves. */
export async function revokeUnused(core: CatalogCore, leases: readonly number[]): Promise<void> {
  const { engine } = core.options
  await Promise.all(leases.map((lease) => engine.leases.revoke(lease).catch(unlessBug)))
}
