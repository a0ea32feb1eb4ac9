/**
 * Fills the node's shares of memory for tombstones and changes before the first sample. While these
 * grow, a leak could not be detected. The smaller shares fill within the first half of a run.
 *
 * @module
 */

import { pathOf, registrationOf } from '../../../bench/src/instances/workload.ts'
import { Connection, mustSucceed } from '../../../bench/src/drivers/connections/connection.ts'
import { fill } from '../../../bench/src/drivers/instances/filling.ts'
import type { OurNode } from '../../../bench/src/tools/our-node.ts'
import { passQuickly } from './passing.ts'
import type { Pool } from './pool.ts'

const ROUND = 5_000

/** Registers the steady instances, and ends others until the node has dropped a round of tombstones. */
export async function warmUp(node: OurNode, pool: Pool, onSteady: () => void): Promise<void> {
  const { url } = node
  await fill({ url, workload: pool.workload, count: pool.steady })
  onSteady()
  for (let ended = 0; ended < (await node.sample('rollcall_tombstones')) + ROUND; ended += ROUND) {
    await passQuickly(url, ended, ended + ROUND)
  }
  await bringBack(url, pool)
}

/** Registers as many instances as will be present later, so that their number stays constant. */
async function bringBack(url: string, pool: Pool): Promise<void> {
  const connection = new Connection(url)
  for (let n = pool.comeBack(); n !== undefined; n = pool.comeBack()) {
    const body = registrationOf(pool.churning, n)
    await mustSucceed(connection, 'PUT', pathOf(pool.churning, n), body)
    pool.arrived(n)
  }
  connection.close()
}
