/**
 * The common form of a lease and a session.
 *
 * @module
 */

import type { CatalogCore } from '../catalog-core.ts'
import { compareKeys } from '../engine/key-order.ts'
import { QUEUE_PREFIXES } from '../key-schema.ts'
import { holdingsOf, type AmongLeases, type LeaseAttachment } from '../leases/find-lease.ts'
import type { LeaseMeta } from '../leases/lease-meta.ts'
import { HOLDINGS_LISTED } from '../limits.ts'
import type { Session } from '../sessions/session-table.ts'

type Held = LeaseAttachment & { readonly kind: Exclude<LeaseAttachment['kind'], 'internal'> }

/** What a caller may see. Default: everything. */
export interface HolderView extends AmongLeases {
  readonly mayRead?: ((held: Held) => boolean) | undefined
}

/** Holders are sorted by these fields, in this order. */
export interface HolderPlace {
  readonly name: string
  readonly kind: 'lease' | 'session'
  readonly id: string
}

export interface Holder extends HolderPlace {
  readonly protocol: string
  readonly owner?: string
  readonly node?: string
  readonly ttlMs?: number
  /** What happens to the holder's keys when the holder ends. */
  readonly atEnd: Session['atEnd']
  /** What the holder holds, up to `HOLDINGS_LISTED` items. */
  readonly holds: Held[]
  readonly holdsMore: boolean
}

export function leaseHolder(core: CatalogCore, meta: LeaseMeta, view: HolderView): Holder {
  const { id, name, kind: protocol, ttlMs } = meta
  const owner = core.tables.owners.get(id)
  return {
    kind: 'lease',
    id: String(id),
    name,
    protocol,
    ...(owner !== undefined && { owner }),
    ttlMs,
    atEnd: 'delete',
    ...firstOf(heldByLease(core, id), view),
  }
}

export function sessionHolder(core: CatalogCore, session: Session, view: HolderView): Holder {
  const { id, name, owner, node, statedTtlMs: ttlMs, atEnd } = session
  return {
    kind: 'session',
    id,
    name,
    protocol: core.options.sessionProtocol ?? '',
    ...(owner !== undefined && { owner }),
    node,
    ...(ttlMs !== undefined && { ttlMs }),
    atEnd,
    ...firstOf(heldBySession(core, id), view),
  }
}

function* heldByLease(core: CatalogCore, lease: number): Iterable<Held> {
  for (const { kind, name } of holdingsOf(core, lease)) {
    if (kind === 'internal') continue
    const queue = kind === 'lock' || kind === 'election' ? QUEUE_PREFIXES[kind] + name : undefined
    const isWaiting = queue !== undefined && core.tables.elections.queue(queue)[0]?.lease !== lease
    if (!isWaiting) yield { kind, name }
  }
}

function* heldBySession({ tables }: CatalogCore, id: string): Iterable<Held> {
  for (const name of tables.marks.heldBy(id)) yield { kind: 'key', name }
}

function firstOf(
  all: Iterable<Held>,
  { mayRead }: HolderView,
): Pick<Holder, 'holds' | 'holdsMore'> {
  const found: Held[] = []
  for (const held of all) {
    if (mayRead?.(held) !== false && found.push(held) > HOLDINGS_LISTED) break
  }
  found.sort((left, right) => compareKeys(left.name, right.name))
  return { holds: found.slice(0, HOLDINGS_LISTED), holdsMore: found.length > HOLDINGS_LISTED }
}
