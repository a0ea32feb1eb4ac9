/**
 * Moves a catalog into the etcd of a new cluster. The catalog comes from a node that ran alone, or
 * from a member that has lost the other members.
 *
 * The move is a single restore, so the new catalog has either all the content or none. The new
 * catalog is in its first generation before the move, and in a later generation afterwards. The
 * generation therefore shows whether the move is complete, and an interrupted move starts again.
 *
 * @module
 */

import type { Surroundings } from '@rollcall/runtime'
import { firstRevision } from '../../../catalog/engine/first-revision.ts'
import type { Engine, Restorable, Snapshot } from '../../../catalog/engine.ts'
import { asRefusal } from '../client/etcd-failure.ts'
import { METHODS } from '../client/methods.ts'
import { openEtcdEngine } from '../engine.ts'
import { Keyspace } from '../keyspace.ts'
import { AnyMember } from './any-member.ts'

const FIRST_GENERATION = 1

export type MovableCatalog = Pick<Engine, 'snapshot'> & AsyncDisposable

export interface MoveCatalogOptions extends Surroundings {
  /** The private endpoint of a new member. See `Prepare`. */
  readonly url: string
  /** The prefix of the catalog in etcd. */
  readonly prefix: string
  readonly node: string
  /** Opens the old catalog, which remains unchanged. Only called if there is something to move. */
  readonly openOld: () => Promise<MovableCatalog>
  /** Selects the content that stays valid when all keys get new revisions. */
  readonly select: (snapshot: Snapshot) => Restorable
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

export interface RecoverCatalogOptions extends Omit<MoveCatalogOptions, 'openOld'> {
  /** Epoch milliseconds. Of two recoveries of one cluster, the later one is valid. */
  readonly recoveredAtMs: number
}

/**
 * Prepares the content of a member that continues without the others. Can be repeated after an
 * interruption. Rejects with a `RegistryError`.
 */
export async function recoverCatalog(options: RecoverCatalogOptions): Promise<void> {
  const { url, select, clock, log } = options
  await using engine = await openEtcdEngine({ ...options, access: { endpoints: [url] } })
  await takeOver(options)
  await using snapshot = await engine.snapshot()
  const above = Math.max(snapshot.revision, firstRevision(clock.wallMs()))
  const source = { ...select(snapshot), revision: above }
  const { revision } = await engine.restore(source, new AbortController().signal)
  log.warn({ keptRevision: snapshot.revision, revision }, 'recovered the catalog from this node')
}

/** Removes what the lost nodes left behind, and records the recovery. */
async function takeOver({
  url,
  prefix,
  recoveredAtMs,
  clock,
}: RecoverCatalogOptions): Promise<void> {
  const keyspace = new Keyspace(prefix)
  using member = new AnyMember([url], clock)
  try {
    // etcd removes the other voters itself, but keeps a learner that is in its last snapshot.
    for (const { ID, isLearner } of (await member.ask(METHODS.memberList, {})).members) {
      if (isLearner) await member.ask(METHODS.memberRemove, { ID })
    }
    const success = [
      { request_delete_range: { key: keyspace.restore } },
      { request_put: { key: keyspace.recovered, value: Buffer.from(String(recoveredAtMs)) } },
    ]
    await member.ask(METHODS.txn, { compare: [], success })
  } catch (error) {
    throw asRefusal(error)
  }
}
