/**
 * The start of a node with 100,000 instances on disk.
 *
 * @module
 */

import { stat } from 'node:fs/promises'
import { join } from 'node:path'
import { temporaryFolder } from '../tools/temporary-folder.ts'
import { fillNode } from './fill-node.ts'
import { ourNode } from '../suite/measures.ts'
import { milliseconds, type Bench, type Row, type Scenario } from '../suite/scenario.ts'

const WORKLOAD = { prefix: 'bench', services: 1_000, ttlMs: 3_600_000 }
const INSTANCES = 100_000
const FILE = 'instances.ndjson'

export const start100k: Scenario = {
  name: 'start-100k',
  about: 'start with a warm-start file of 100,000 instances',
  run: measure,
}

async function measure(bench: Bench): Promise<Row[]> {
  await using folder = await temporaryFolder()
  const data = folder.path
  await using first = await ourNode(bench, { data })
  await fillNode(first, WORKLOAD, INSTANCES)
  await first.stop()
  const { size } = await stat(join(data, FILE))
  const times: number[] = []
  for (let start = 0; start < (bench.quick ? 1 : 5); start += 1) {
    await using node = await ourNode(bench, { data })
    const shown = await node.sample('rollcall_instances')
    if (shown < INSTANCES) throw new Error(`Of ${INSTANCES} instances ${shown} came back.`)
    times.push(node.readyAfterMs)
  }
  const worst = Math.max(...times)
  const row: Row = {
    measure: `ready with ${INSTANCES} instances on disk, the slowest of ${times.length}`,
    ours: milliseconds(worst),
    details: { fastestMs: Math.min(...times), fileBytes: size },
  }
  return [row]
}
