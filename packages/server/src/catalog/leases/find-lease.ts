/**
 * Finds the leases that are visible to a caller.
 *
 * @module
 */

import type { CatalogCore } from '../catalog-core.ts'
import { leaseNotFound } from '../engine/lease-terms.ts'
import { QUEUE_PREFIXES, userKey } from '../key-schema.ts'
import type { LeaseKind, LeaseMeta } from './lease-meta.ts'

/**
 * Something that is attached to a native lease and ends with it. `internal` is a node's own
 * candidacy.
 */
export interface LeaseAttachment {
  readonly kind: 'key' | 'lock' | 'election' | 'group' | 'internal'
  readonly name: string
}

export interface LeaseFacts {
  readonly name: string
  readonly kind: LeaseKind
  readonly owner: string | undefined
  readonly holdings: () => Iterable<LeaseAttachment>
}

export type LeaseFilter = (lease: LeaseFacts) => boolean

export interface AmongLeases {
  /**
   * The leases that the caller may see. All other leases are treated as if they had expired.
   * Default: all leases.
   */
  readonly among?: LeaseFilter | undefined
}

const QUEUE_KINDS = ['lock', 'election'] as const

export function isAmong(core: CatalogCore, meta: LeaseMeta, { among }: AmongLeases): boolean {
  if (!among) return true
  const { id, name, kind } = meta
  const owner = core.tables.owners.get(id)
  return among({ name, kind, owner, holdings: () => holdingsOf(core, id) })
}

/** Returns a lease of the view. */
export function knownLease(core: CatalogCore, id: number, how: AmongLeases): LeaseMeta | undefined {
  const meta = core.tables.leases.get(id)
  return meta && isAmong(core, meta, how) ? meta : undefined
}

/** Finds a lease that another node may just have granted. Waits until the view is current. */
export async function leaseFromElsewhere(
  core: CatalogCore,
  id: number,
  how: AmongLeases,
): Promise<LeaseMeta> {
  await core.readable({ consistency: 'linearizable' })
  const meta = knownLease(core, id, how)
  if (!meta) throw leaseNotFound(id)
  return meta
}

/**
 * Lists everything that is attached to a lease, including its places in queues where it is still
 * waiting.
 */
export function* holdingsOf({ tables }: CatalogCore, id: number): Iterable<LeaseAttachment> {
  for (const stored of tables.kv.ofLease(id)) yield { kind: 'key', name: userKey(stored) }
  for (const { group } of tables.groups.under(id)) yield { kind: 'group', name: group }
  for (const name of tables.elections.under(id)) {
    const kind = QUEUE_KINDS.find((one) => name.startsWith(QUEUE_PREFIXES[one]))
    yield kind
      ? { kind, name: name.slice(QUEUE_PREFIXES[kind].length) }
      : { kind: 'internal', name }
  }
}
