/**
 * Three nodes that run the members of their catalog, compared with an etcd of three members without
 * nodes. Both run at the same time, and only one of them has load.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import { freePort } from '@rollcall/runtime/testing'
import { fillCatalog } from '../catalog/our-catalog.ts'
import { FILLING, gettingLua, KEYS, puttingLua, VALUE_BYTES } from '../catalog/workload.ts'
import { CONNECTIONS } from '../suite/measures.ts'
import { rangeCall } from '../suite/peer-calls.ts'
import type { Bench, Row, Scenario } from '../suite/scenario.ts'
import { SHAPES } from '../tools/h2load.ts'
import { Leftovers } from '../tools/leftovers.ts'
import { startOurNode, type OurNode } from '../tools/our-node.ts'
import { COMMAND } from '../../../scripts/programs/paths.ts'
import { loadLeader, loadNodes, writeByNode } from './loads.ts'
import { CORES, startMembers } from './pair.ts'
import { medianRound } from './rounds.ts'

const WRITERS = [64, 512]

export const ownMembers: Scenario = {
  name: 'own-members',
  about: `puts and linearizable gets of ${VALUE_BYTES} bytes at three nodes with members of their own`,
  run: measure,
}

async function measure(bench: Bench): Promise<Row[]> {
  await using started = new Leftovers()
  const members = started.use(await startMembers(bench))
  const nodes = await startThree(started)
  const pids = nodes.flatMap(({ pid }) => [pid, ...childrenOf(pid)])
  // Two nodes have load.
  const ours = { nodes: nodes.slice(0, 2), pids }
  await fillCatalog(nodes[0], { ...FILLING, count: KEYS })
  const range = rangeCall(VALUE_BYTES)
  await range.prepare?.({ url: members.leader })

  const reading = {
    connections: CONNECTIONS,
    script: gettingLua(KEYS, '?consistency=linearizable'),
  }
  const rows = [
    await medianRound(bench, {
      measure: `linearizable get of ${VALUE_BYTES} bytes, ${CONNECTIONS} readers, against h2load`,
      ours: () => loadNodes(bench, ours, reading),
      theirs: () => loadLeader(bench, members, { call: range, shapes: SHAPES }),
    }),
  ]
  const script = puttingLua(KEYS, VALUE_BYTES)
  for (const writers of WRITERS) {
    const row = await medianRound(bench, {
      measure: `durable put of ${VALUE_BYTES} bytes, ${writers} writers, against a client on Node`,
      ours: () => loadNodes(bench, ours, { connections: writers, script }),
      theirs: async () => ({
        ...(await writeByNode(bench, members, writers)),
        how: '@grpc/grpc-js to the leader',
      }),
    })
    rows.push(row)
  }
  return rows
}

/** Starts the nodes one after the other, since etcd adds one member at a time. */
export async function startThree(
  started: Leftovers,
  command: string = COMMAND,
): Promise<[OurNode, OurNode, OurNode]> {
  const start = async (id: string, join: readonly string[]): Promise<OurNode> => {
    const args = ['--raft', `127.0.0.1:${await freePort()}`, ...join]
    return started.use(await startOurNode({ core: CORES, id, args, command }))
  }
  const first = await start('a', [])
  const join = ['--join', new URL(first.url).host]
  return [first, await start('b', join), await start('c', join)]
}

/** The ids of the processes that a process has started, such as its etcd. */
export function childrenOf(pid: number): number[] {
  const text = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8')
  return text.split(' ').filter(Boolean).map(Number)
}
