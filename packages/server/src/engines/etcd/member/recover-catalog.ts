/**
 * Prepares the content of a member that continues without the others.
 *
 * The member may lack the last writes, and etcd would use their revisions again. So its content is
 * restored onto itself, with revisions above all that the old cluster can have reached. For other
 * nodes and for clients, a recovery is then the same as the restore of a backup.
 *
 * @module
 */

import { firstRevision } from '../../../catalog/engine/first-revision.ts'
import { openEtcdEngine } from '../engine.ts'
import { asRefusal } from '../client/etcd-failure.ts'
import { Keyspace } from '../keyspace.ts'
import { METHODS } from '../client/methods.ts'
import { AnyMember } from './any-member.ts'
import type { MoveCatalogOptions } from './move-catalog.ts'

export interface RecoverCatalogOptions extends Omit<MoveCatalogOptions, 'openOld'> {
  /** Epoch milliseconds. Of two recoveries of one cluster, the later one is valid. */
  readonly recoveredAtMs: number
}

/** Can be repeated after an interruption. Rejects with a `RegistryError`. */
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

/** Removes what the lost nodes have left, and records the recovery. */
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
