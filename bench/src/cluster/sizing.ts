/**
 * The memory and the disk space that each of three nodes needs, as the registry grows.
 *
 * @module
 */

import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { API_BASE } from '@rollcall/protocol'
import { until } from '@rollcall/runtime/testing'
import { fillCatalog } from '../catalog/our-catalog.ts'
import { FILLING, VALUE_BYTES } from '../catalog/workload.ts'
import { fillNode } from '../instances/fill-node.ts'
import type { Bench, Row, Scenario } from '../suite/scenario.ts'
import { Leftovers } from '../tools/leftovers.ts'
import type { OurNode } from '../tools/our-node.ts'
import { childrenOf, startThree } from './own-members.ts'

const WORKLOAD = { prefix: 'bench', services: 1_000, ttlMs: 3_600_000 }
const MIB = 1_024 ** 2

export const sizing: Scenario = {
  name: 'sizing',
  about: `memory and disk of three nodes with as many instances as keys of ${VALUE_BYTES} bytes`,
  async run({ quick }: Bench): Promise<Row[]> {
    const rows: Row[] = []
    for (const count of quick ? [1_000] : [10_000, 100_000]) {
      rows.push(...(await measure(count)))
    }
    return rows
  },
}

async function measure(count: number): Promise<Row[]> {
  await using started = new Leftovers()
  const nodes = await startThree(started)
  await fillNode(nodes[0], WORKLOAD, count)
  await fillCatalog(nodes[0], { ...FILLING, count })
  for (const node of nodes) {
    const has = async (series: string) => (await node.sample(series)) >= count
    const isFull = async () =>
      (await has('rollcall_instances')) && (await has('rollcall_catalog_keys'))
    await until('each node has everything', async () => (await isFull()) || undefined)
  }
  const backup = await (await fetch(`${nodes[0].url}${API_BASE}/backup`)).arrayBuffer()
  const bytes = {
    'peak memory of the node': nodes.map(({ pid }) => peakBytes(pid)),
    'peak memory of its etcd': nodes.flatMap(({ pid }) => childrenOf(pid).map(peakBytes)),
    'data folder': nodes.map(dataBytes),
    backup: [backup.byteLength],
  }
  return Object.entries(bytes).map(([what, values]) => ({
    measure: `${count} instances and keys: ${what}`,
    ours: { value: Math.max(...values) / MIB, unit: ' MiB' },
    details: {},
  }))
}

function peakBytes(pid: number): number {
  return Number(/^VmHWM:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) * 1_024
}

function dataBytes({ data }: OurNode): number {
  return Number.parseInt(execFileSync('du', ['-sB1', data], { encoding: 'utf8' }), 10)
}
