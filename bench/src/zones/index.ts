/**
 * What it costs to link zones, as their number grows. The first two zones have two nodes, the others
 * one. The delay is compared with that between two members of etcd.
 *
 * @module
 */

import { systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import type { Across } from '../drivers/replication/across.ts'
import { pathOf } from '../instances/workload.ts'
import { startEtcdCluster } from '../tools/etcd.ts'
import { driveArrivals, type DrivenArrivals } from '../suite/driven-arrivals.ts'
import { beside, milliseconds, type Bench, type Row, type Scenario } from '../suite/scenario.ts'
import { Leftovers } from '../tools/leftovers.ts'
import { startOurNode, type OurNode } from '../tools/our-node.ts'

const WORKLOAD = { prefix: 'bench', services: 100, ttlMs: 3_600_000 }
const PER_SECOND = 100
const COUNT_FOR_MS = 5_000

export const zoneScenarios: readonly Scenario[] = [
  {
    name: 'zones',
    about: `${PER_SECOND} registrations a second in one zone, watched in another`,
    async run(bench) {
      const etcd = await measureEtcd(bench)
      const rows: Row[] = []
      for (const zones of bench.quick ? [2] : [2, 5, 10])
        rows.push(...(await measure(bench, zones, etcd)))
      return rows
    },
  },
]

async function measure(bench: Bench, zones: number, etcd: DrivenArrivals): Promise<Row[]> {
  await using started = new Leftovers()
  const nodes = await startZones(zones, started)
  const [, writer, , watcher] = nodes as [OurNode, OurNode, OurNode, OurNode]
  const pids = nodes.map(({ pid }) => pid)
  const busy = await crossing(nodes, () =>
    drive(bench, { server: 'ours', writeUrl: writer.url, watchUrl: watcher.url }, pids),
  )
  const idle = await crossing(nodes, () =>
    systemClock.sleep(COUNT_FOR_MS, new AbortController().signal),
  )
  const renewing = await crossing(nodes, () => renew(writer))
  const changes = await watcher.sample('rollcall_zone_instances{zone="z0"}')
  const details = { changes, heartbeats: renewing.result, cpuOfAllNodes: busy.result.cpu.process }
  const row = (what: string, value: number, unit: string): Row => ({
    measure: `${zones} zones: ${what}`,
    ours: { value, unit },
    details,
  })
  return [
    ...(['p50Ms', 'p99Ms'] as const).map((key) => ({
      measure: `${zones} zones: register in one zone, event in another: ${key.slice(0, 3)}`,
      ...beside(milliseconds(busy.result.report[key]), 'etcd', etcd.report[key]),
      details,
    })),
    ...(['messages', 'bytes'] as const).flatMap((unit) => [
      row(`${unit} between zones at rest`, idle[unit] / idle.seconds, '/s'),
      row(`${unit} between zones during heartbeats`, renewing[unit] / renewing.seconds, '/s'),
      row(
        `further ${unit} for each change`,
        (busy[unit] - (idle[unit] * busy.seconds) / idle.seconds) / changes,
        '',
      ),
    ]),
  ]
}

async function startZones(zones: number, started: Leftovers): Promise<OurNode[]> {
  const nodes: OurNode[] = []
  for (let zone = 0; zone < zones; zone += 1) {
    for (const id of zone < 2 ? ['a', 'b'] : ['a']) {
      const peers =
        nodes.length > 0 ? ['--peers', nodes.map(({ url }) => new URL(url).host).join()] : []
      nodes.push(
        started.use(
          await startOurNode({ core: 'any', id, args: ['--zone', `z${zone}`, ...peers] }),
        ),
      )
    }
  }
  const last = `rollcall_zone_reachable{zone="z${zones - 1}"}`
  await until('the zones are linked', async () => (await nodes[1]?.sample(last)) || undefined)
  return nodes
}

/** Counts what all nodes send to other zones during some work. */
async function crossing<Result>(
  nodes: readonly OurNode[],
  work: () => Promise<Result>,
): Promise<{ result: Result; messages: number; bytes: number; seconds: number }> {
  const sum = async (series: string): Promise<number> =>
    (await Promise.all(nodes.map((node) => node.sample(series)))).reduce(
      (left, right) => left + right,
    )
  const read = (): Promise<[number, number]> =>
    Promise.all([sum('rollcall_zone_messages_sent_total'), sum('rollcall_zone_sent_bytes_total')])
  const [before, sinceMs] = [await read(), systemClock.monotonicMs()]
  const result = await work()
  const after = await read()
  return {
    result,
    messages: after[0] - before[0],
    bytes: after[1] - before[1],
    seconds: (systemClock.monotonicMs() - sinceMs) / 1_000,
  }
}

/** Sends heartbeats one after the other, and returns their number. */
async function renew({ url }: OurNode): Promise<number> {
  const untilMs = systemClock.monotonicMs() + COUNT_FOR_MS
  let count = 0
  for (; systemClock.monotonicMs() < untilMs; count += 1) {
    const { status } = await fetch(`${url}${pathOf(WORKLOAD, count % PER_SECOND)}/heartbeat`, {
      method: 'POST',
    })
    if (status !== 204) throw new Error(`A heartbeat was answered with ${status}.`)
  }
  return count
}

async function measureEtcd(bench: Bench): Promise<DrivenArrivals> {
  await using etcd = await startEtcdCluster(bench.tools, 'any')
  const [writeUrl, watchUrl] = etcd.urls
  return await drive(bench, { server: 'etcd', writeUrl, watchUrl }, etcd.pids)
}

function drive(
  { quick }: Bench,
  ends: Pick<Across, 'server' | 'writeUrl' | 'watchUrl'>,
  pids: readonly number[],
): Promise<DrivenArrivals> {
  const input: Across = {
    ...ends,
    seconds: quick ? 3 : 15,
    warmUpSeconds: 5,
    workload: WORKLOAD,
    perSecond: PER_SECOND,
  }
  return driveArrivals({ name: 'replication/across', core: 'any', input }, pids)
}
