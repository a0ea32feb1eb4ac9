/**
 * A new node copies the instances of a single peer.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'
import { invariant } from '@rollcall/runtime'
import { untilIdle } from '../clients/contest.ts'
import { Connection, mustSucceed } from '../drivers/connections/connection.ts'
import { registrationsOf, type Workload } from '../instances/workload.ts'
import { cpuSeconds } from '../tools/cpu-time.ts'
import { startOurNode } from '../tools/our-node.ts'

const BATCH_SIZE = 1_000
const INSTANCES_PER_SERVICE = 10
const TTL_MS = 3_600_000
const QUIET_MS = 300

/** Returns the CPU time of both nodes until the new one is ready, in milliseconds. That includes its start. */
export async function runSync(command: string, instances: number): Promise<number> {
  const options = { core: 'any', command, collects: false } as const
  await using first = await startOurNode({ ...options, id: 'first' })
  const services = instances / INSTANCES_PER_SERVICE
  const workload: Workload = { prefix: 'bench', services, ttlMs: TTL_MS }
  const connection = new Connection(first.url)
  for (let n = 0; n < instances; n += BATCH_SIZE) {
    const body = registrationsOf(workload, n, BATCH_SIZE)
    await mustSucceed(connection, 'PUT', `${API_BASE}/instances`, body)
  }
  connection.close()
  await untilIdle(first.pid, QUIET_MS)
  const beforeSeconds = cpuSeconds(first.pid)
  const args = ['--peers', new URL(first.url).host]
  await using second = await startOurNode({ ...options, id: 'second', args })
  const seconds = cpuSeconds(first.pid) - beforeSeconds + cpuSeconds(second.pid)
  invariant(
    (await second.sample('rollcall_instances')) >= instances,
    'The new node lacks instances.',
  )
  return seconds * 1_000
}
