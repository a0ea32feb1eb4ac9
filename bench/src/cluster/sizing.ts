/**
 * The memory and the disk space that each of three nodes needs, as the registry grows.
 *
 * @module
 */

import { execFileSync } from 'node:child_process'
import { API_BASE } from '@rollcall/protocol'
import { until } from '@rollcall/runtime/testing'
import { fillCatalog } from '../catalog/our-catalog.ts'
import { FILLING, VALUE_BYTES } from '../catalog/workload.ts'
import { SERVICES } from '../clients/requests.ts'
import { fillNode } from '../instances/fill-node.ts'
import { agentRegistration, HEALTH } from '../peers/consul-requests.ts'
import { askEach, FIRST_BUILD } from '../peers/duel.ts'
import { WaitingClients } from '../peers/waiting-clients.ts'
import type { Bench, Row, Scenario } from '../suite/scenario.ts'
import { Leftovers } from '../tools/leftovers.ts'
import { startOurNode, type OurNode } from '../tools/our-node.ts'
import { peakMiB, residentMiB } from '../tools/resident-memory.ts'
import { childrenOf, startThree } from './own-members.ts'
import { CORES } from './pair.ts'

/** What a cluster is filled with. */
interface Content {
  readonly what: string
  readonly fill: (node: OurNode, count: number) => Promise<unknown>
  /** The metrics that reach the count. */
  readonly series: readonly string[]
}

const WORKLOAD = { prefix: 'bench', services: SERVICES, ttlMs: 3_600_000 }
const MIB = 1_024 ** 2
const INSTANCES_OF_WAITING = 10_000

const NATIVE: Content = {
  what: `instances and as many keys of ${VALUE_BYTES} bytes`,
  async fill(node, count) {
    await fillNode(node, WORKLOAD, count)
    await fillCatalog(node, { ...FILLING, count })
  },
  series: ['rollcall_instances', 'rollcall_catalog_keys'],
}

const OF_CONSUL: Content = {
  what: 'registrations of Consul',
  fill: ({ url, pid }, count) => askEach({ url, pid, count }, agentRegistration(FIRST_BUILD)),
  series: ['rollcall_instances'],
}

export const sizingScenarios: readonly Scenario[] = [
  growing('sizing-instances', NATIVE),
  growing('sizing-consul', OF_CONSUL),
  { name: 'sizing-waiting', about: 'memory of one node for its waiting clients', run: waiting },
]

function growing(name: string, content: Content): Scenario {
  const run = async ({ quick }: Bench): Promise<Row[]> => {
    const rows: Row[] = []
    for (const count of quick ? [1_000] : [10_000, 100_000]) {
      rows.push(...(await measure(content, count)))
    }
    return rows
  }
  return { name, about: `memory and disk of three nodes with ${content.what}`, run }
}

async function measure({ what, fill, series }: Content, count: number): Promise<Row[]> {
  await using started = new Leftovers()
  const nodes = await startThree(started)
  await fill(nodes[0], count)
  for (const node of nodes) {
    for (const one of series) {
      await until(
        'each node has everything',
        async () => (await node.sample(one)) >= count || undefined,
      )
    }
  }
  const backup = await (await fetch(`${nodes[0].url}${API_BASE}/backup`)).arrayBuffer()
  const sizes = {
    'peak memory of the node': nodes.map(({ pid }) => peakMiB(pid)),
    'peak memory of its etcd': nodes.flatMap(({ pid }) => childrenOf(pid).map(peakMiB)),
    'data folder': nodes.map(dataMiB),
    backup: [backup.byteLength / MIB],
  }
  return Object.entries(sizes).map(([size, values]) => ({
    measure: `${count} ${what}: ${size}`,
    ours: { value: Math.max(...values), unit: ' MiB' },
    details: {},
  }))
}

/** Clients wait on all services in blocking queries, and each gets one change. */
async function waiting({ quick }: Bench): Promise<Row[]> {
  const rows: Row[] = []
  for (const count of quick ? [1_000] : [1_000, 10_000]) {
    await using node = await startOurNode({ core: CORES })
    await OF_CONSUL.fill(node, quick ? SERVICES : INSTANCES_OF_WAITING)
    const beforeMiB = residentMiB(node.pid)
    await using clients = new WaitingClients(node)
    await clients.open(count, HEALTH)
    const idleMiB = residentMiB(node.pid) - beforeMiB
    await askEach({ url: node.url, pid: node.pid, count: SERVICES }, agentRegistration('changed'))
    await clients.allHave('"changed"')
    rows.push({
      measure: `${count} waiting clients: further peak memory of the node`,
      ours: { value: peakMiB(node.pid) - beforeMiB, unit: ' MiB' },
      details: { beforeMiB, idleMiB },
    })
  }
  return rows
}

function dataMiB({ data }: OurNode): number {
  return Number.parseInt(execFileSync('du', ['-sB1', data], { encoding: 'utf8' }), 10) / MIB
}
