/**
 * Moves the catalog of a node that ran alone into the etcd of its new cluster.
 *
 * The move is one restore, so the new catalog has either all content or none. It has its first
 * generation until then, and a greater one afterwards. So the generation shows whether the move is
 * complete, and an interrupted move starts again.
 *
 * @module
 */

import type { Clock, Logger, Random } from '@rollcall/runtime'
import { firstRevision } from '../../../catalog/engine/first-revision.ts'
import type { Engine, Restorable, Snapshot } from '../../../catalog/engine.ts'
import { openEtcdEngine } from '../engine.ts'

const FIRST_GENERATION = 1

export type MovableCatalog = Pick<Engine, 'snapshot'> & AsyncDisposable

export interface MoveCatalogOptions {
  /** The private endpoint of a new member. See `Prepare`. */
  readonly url: string
  /** The prefix of the catalog in etcd. */
  readonly prefix: string
  readonly node: string
  /** Opens the old catalog, which remains unchanged. Only called if there is something to move. */
  readonly openOld: () => Promise<MovableCatalog>
  /** Selects the content that stays valid when all keys get new revisions. */
  readonly select: (snapshot: Snapshot) => Restorable
  readonly clock: Clock
  readonly random: Random
  readonly log: Logger
}

/**
 * Returns whether it has moved the catalog. Does nothing if the new catalog is in use, so it can be
 * called at each start. Leases keep their ids and ttls, and revisions continue above the old ones.
 */
export async function moveCatalog(options: MoveCatalogOptions): Promise<boolean> {
  const { url, openOld, select, clock, log } = options
  const startRevision = firstRevision(clock.wallMs())
  await using engine = await openEtcdEngine({
    ...options,
    access: { endpoints: [url] },
    startRevision,
  })
  const { entries } = await engine.range({ prefix: '', limit: 1 })
  if (entries.length > 0 || engine.status().generation > FIRST_GENERATION) return false
  await using old = await openOld()
  await using snapshot = await old.snapshot()
  const { revision } = await engine.restore(select(snapshot), new AbortController().signal)
  log.info({ revision }, 'moved the catalog of this node into its cluster')
  return true
}
