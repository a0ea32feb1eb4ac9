/**
 * Replaces a member over a raft link on which the copy of the database takes more than a minute.
 *
 * @module
 */

import { until } from '@rollcall/runtime/testing'
import { CatalogClient } from '../../support/catalog-client.ts'
import type { MemberNodes } from './member-nodes.ts'
import type { Begin } from './site.ts'

/** With a smaller database, the link would be too slow for the writes of the traffic. */
const DATABASE_BYTES = 60_000_000
const VALUE_BYTES = 400_000
/** Longer than a node waits for a member that receives nothing. */
const COPY_TAKES_S = 80
const JOINS_WITHIN_MS = 3 * COPY_TAKES_S * 1_000

/** Returns the fault. `wipe` kills a node and deletes its data. */
export function replaceOverSlowLink(nodes: MemberNodes, wipe: Begin): Begin {
  return async ([at = 0]) => {
    const databaseBytes = await growDatabase(nodes, at)
    await wipe([at])
    await nodes.throttle(at, databaseBytes / COPY_TAKES_S)
    return async () => {
      await nodes.node(at).start()
      await untilRunning(nodes, at)
      await nodes.throttle(at, Number.POSITIVE_INFINITY)
      await nodes.untilComplete()
    }
  }
}

/** Overwrites one key, whose earlier values stay in the database. Returns the database's size. */
async function growDatabase(nodes: MemberNodes, at: number): Promise<number> {
  await using client = new CatalogClient(`http://${nodes.node(at).http}`)
  const grow = async (): Promise<number | undefined> => {
    const { dbBytes = 0 } = (await nodes.catalogAt(at)) ?? {}
    if (dbBytes >= DATABASE_BYTES) return dbBytes
    await client.put('ballast', Buffer.alloc(VALUE_BYTES))
    return undefined
  }
  return await until('the database is large', grow, { everyMs: 1 })
}

async function untilRunning(nodes: MemberNodes, at: number): Promise<void> {
  const isRunning = async (): Promise<true> => {
    const { state, reason } = (await nodes.catalogAt(at))?.member ?? {}
    if (state === 'running') return true
    throw new Error(reason ?? 'The node gives no reason.')
  }
  await until('the member has caught up', isRunning, { withinMs: JOINS_WITHIN_MS })
}
