/**
 * Reads of one key at two nodes that share an etcd: from their views, and linearizable.
 *
 * @module
 */

import { fillCatalog, sizeOf } from '../catalog/our-catalog.ts'
import { FILLING, gettingLua, keyOf, KEYS, kvPath, VALUE_BYTES } from '../catalog/workload.ts'
import { CONNECTIONS } from '../suite/measures.ts'
import { linearizable, rangeCall, type PeerCall } from '../suite/peer-calls.ts'
import type { Bench, Row, Scenario } from '../suite/scenario.ts'
import { SHAPES } from '../tools/h2load.ts'
import { loadLeader, loadNodes } from './loads.ts'
import { startPair } from './pair.ts'
import { medianRound } from './rounds.ts'

const LINEARIZABLE = '?consistency=linearizable'

export const reads: Scenario = {
  name: 'reads',
  about: `gets of ${VALUE_BYTES} bytes at two nodes, from the view and linearizable`,
  run: measure,
}

async function measure(bench: Bench): Promise<Row[]> {
  await using pair = await startPair(bench)
  const { nodes, members } = pair
  await fillCatalog(nodes[0], { ...FILLING, count: KEYS })
  for (const node of nodes) {
    const bytes = await sizeOf(node, `${kvPath(keyOf(KEYS - 1))}${LINEARIZABLE}`)
    if (bytes !== VALUE_BYTES) throw new Error(`A value of ${VALUE_BYTES} bytes came as ${bytes}.`)
  }
  const call = rangeCall(VALUE_BYTES, 1)
  await call.prepare?.({ url: members.leader })
  const compare = (what: string, query: string, theirCall: PeerCall): Promise<Row> =>
    medianRound(bench, {
      scenario: 'reads',
      measure: `${what} get of ${VALUE_BYTES} bytes, ${CONNECTIONS} readers`,
      ours: () =>
        loadNodes(bench, pair, { connections: CONNECTIONS, script: gettingLua(KEYS, query) }),
      theirs: () => loadLeader(bench, members, { call: theirCall, shapes: SHAPES }),
    })
  return [
    await compare('view', '', call),
    await compare('linearizable', LINEARIZABLE, linearizable(call)),
  ]
}
