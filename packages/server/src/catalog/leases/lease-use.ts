/**
 * Attaches keys to native leases.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol/errors'
import type { CatalogCore } from '../catalog-core.ts'
import type { Operation } from '../engine.ts'
import { HOLDER_CLUSTER_TTL_MS } from '../limits.ts'
import { knownLease, leaseFromElsewhere, type AmongLeases } from './find-lease.ts'
import { putUsed } from './lease-meta.ts'

/**
 * Returns the extra operations that a commit needs in order to attach keys to leases. The
 * operations mark each lease that is used for the first time as `ALIVE`. Rejects with
 * `lease_not_found` for a lease that does not belong to a user, such as the internal leases of
 * raftd keys and idempotent requests.
 */
export async function useLeases(
  core: CatalogCore,
  leases: Iterable<number>,
  how: AmongLeases,
): Promise<readonly Operation[]> {
  const puts: Operation[] = []
  for (const id of new Set(leases)) {
    const meta = knownLease(core, id, how) ?? (await leaseFromElsewhere(core, id, how))
    if (meta.kind === 'raftd') {
      const message = `Lease ${id} was granted through raftd's protocol, and accepts keys only through that protocol.`
      throw invalidArgument(message, { field: 'lease', lease: id })
    }
    if (meta.state === 'CREATE') puts.push(putUsed(meta))
  }
  return puts
}

/**
 * Checks that a lease that protects a lock, a leadership or shards has a long enough ttl. In a
 * cluster, a leader change may delay renewals for several seconds.
 */
export function checkHolderTtl(core: CatalogCore, lease: number): void {
  const ttlMs = core.tables.leases.get(lease)?.ttlMs
  if (ttlMs === undefined || ttlMs >= HOLDER_CLUSTER_TTL_MS) return
  if (!core.options.engine.status().cluster) return
  const message = `Lease ${lease} has a ttl of ${ttlMs} ms; in a cluster, elections, locks and worker groups need at least ${HOLDER_CLUSTER_TTL_MS} ms.`
  throw invalidArgument(message, { field: 'lease', lease, ttlMs })
}
