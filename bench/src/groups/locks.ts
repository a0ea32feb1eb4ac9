/**
 * Locks that clients acquire and release, compared with the locks of etcd. Our node uses the same
 * etcd, and all processes share all cores, as in the cluster suite.
 *
 * @module
 */

import type { RepeatedReport } from '../drivers/repeated.ts'
import type { Locking } from '../drivers/coordination/lockers.ts'
import { CONNECTIONS } from '../suite/measures.ts'
import { medianRow } from '../suite/median-row.ts'
import {
  beside,
  cpuDetails,
  perSecond,
  type Bench,
  type Row,
  type Scenario,
} from '../suite/scenario.ts'
import { cpuUseOfAll, type CpuUse } from '../tools/cpu-time.ts'
import { Driver } from '../tools/driver.ts'
import { startEtcd } from '../tools/etcd.ts'
import { startOurNode } from '../tools/our-node.ts'

const CORES = 'any'
const WITHIN_MS = 120_000

export const locks: Scenario = {
  name: 'locks',
  about: `${CONNECTIONS} clients that acquire and release a lock each, or all the same`,
  run: measure,
}

async function measure(bench: Bench): Promise<Row[]> {
  await using etcd = await startEtcd(bench.tools, CORES)
  await using node = await startOurNode({ core: CORES, args: ['--etcd', etcd.url] })
  await using alone = await startOurNode({ core: CORES })
  const rows: Row[] = []
  for (const count of [CONNECTIONS, 1]) {
    const shared = { server: 'ours', url: node.url, locks: count } as const
    const own = { server: 'ours', url: alone.url, locks: count } as const
    const label = `${CONNECTIONS} clients on ${count === 1 ? 'one lock' : `${count} locks`}`
    const onEtcd: Row[] = []
    const onLmdb: Row[] = []
    while (onEtcd.length < bench.rounds) {
      const theirs = await drive(bench, { server: 'etcd', url: etcd.url, locks: count }, [etcd.pid])
      const ours = await drive(bench, shared, [node.pid, etcd.pid])
      onEtcd.push(rowOf(`${label}, in the same etcd`, ours, theirs))
      onLmdb.push(rowOf(`${label}, on one machine`, await drive(bench, own, [alone.pid]), theirs))
    }
    rows.push(medianRow(onEtcd), medianRow(onLmdb))
  }
  return rows
}

interface Locked extends RepeatedReport {
  readonly cpu: CpuUse
  readonly clientCpu: CpuUse
}

async function drive(
  bench: Bench,
  target: Pick<Locking, 'server' | 'url' | 'locks'>,
  pids: readonly number[],
): Promise<Locked> {
  // V8 compiles for about six seconds, in the node and in the client of etcd.
  const size = bench.quick ? { warmUpSeconds: 1, seconds: 2 } : { warmUpSeconds: 8, seconds: 8 }
  const input: Locking = { ...target, ...size, clients: CONNECTIONS }
  await using driver = new Driver('coordination/lockers', CORES, input)
  await driver.report('warm', WITHIN_MS)
  const [cpu, clientCpu] = [cpuUseOfAll(pids), cpuUseOfAll([driver.child.pid])]
  const report = await driver.report<RepeatedReport>('locked', WITHIN_MS)
  return { ...report, cpu: cpu(), clientCpu: clientCpu() }
}

function rowOf(label: string, ours: Locked, theirs: Locked): Row {
  return {
    measure: `acquire and release, ${label}`,
    ...beside(perSecond(ours.perSecond), 'etcd', theirs.perSecond),
    details: { ...detailsOf('our', ours), ...detailsOf('etcd', theirs) },
  }
}

function detailsOf(server: string, { p50Ms, p99Ms, cpu, clientCpu }: Locked) {
  return {
    [`${server}P50Ms`]: p50Ms,
    [`${server}P99Ms`]: p99Ms,
    ...cpuDetails(server, cpu),
    [`${server}ClientCpu`]: clientCpu.process,
  }
}
