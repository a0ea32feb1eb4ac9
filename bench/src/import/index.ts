/**
 * `rollcall resource import` as a nightly job, beside plain batches that add the same machines.
 *
 * @module
 */

import { execFile } from 'node:child_process'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { isDeepStrictEqual, promisify } from 'node:util'
import { systemClock } from '@rollcall/runtime'
import { post } from '../resources/our-resources.ts'
import { FILLING, LEAVES, leafName, leafPath, propertiesOf, TOP } from '../resources/workload.ts'
import { ourNode } from '../suite/measures.ts'
import { medianRow } from '../suite/median-row.ts'
import {
  beside,
  DRIVER_CORE,
  milliseconds,
  type Bench,
  type Row,
  type Scenario,
} from '../suite/scenario.ts'
import type { OurNode } from '../tools/our-node.ts'

type Machine = Readonly<Record<string, string>>

interface Night {
  readonly measure: string
  readonly machines: readonly Machine[]
  /** The counts that the command must report; all others must be 0. */
  readonly expected: Readonly<Record<string, number>>
}

const RATIO_MAX = 5
const OPTIONS = ['--update', '--place', '--prune', '--json']
const NOTHING = { added: 0, updated: 0, moved: 0, removed: 0, unchanged: 0 }

export const importScenarios: readonly Scenario[] = [
  { name: 'nightly', about: 'imports of 50,000 machines from CSV, beside plain batches', run },
]

async function run(bench: Bench): Promise<readonly Row[]> {
  const count = bench.quick ? 2_000 : 50_000
  const machines = Array.from({ length: count }, (_, n) => machineOf(n))
  const share = count / 100
  const changed = machines.map((one, n) => (n % 100 === 0 ? { ...one, os: 'alpine' } : one))
  const exchanged = changed.map((one, n) => (n % 100 === 1 ? machineOf(count + n) : one))
  const unchanged = count - share
  const nights: readonly Night[] = [
    { measure: 'first import', machines, expected: { added: count } },
    { measure: 'nothing changed', machines, expected: { unchanged: count } },
    { measure: '1 % changed', machines: changed, expected: { updated: share, unchanged } },
    {
      measure: '1 % new, 1 % removed',
      machines: exchanged,
      expected: { added: share, removed: share, unchanged },
    },
  ]
  const rows: Row[] = []
  for (let round = 0; round < bench.rounds; round += 1) {
    const batchesMs = await timeBatches(bench, machines)
    await using node = await nodeWithRules(bench)
    for (const night of nights) {
      const ms = await timeImport(bench, node, night)
      const target = { text: `at most ${RATIO_MAX} ×`, isMet: ms <= RATIO_MAX * batchesMs }
      const figures = beside(milliseconds(ms), 'plain batches', batchesMs)
      rows.push({ measure: night.measure, ...figures, targets: [target], details: { count } })
    }
  }
  return nights.map(({ measure }) => medianRow(rows.filter((row) => row.measure === measure)))
}

function machineOf(n: number): Machine {
  const { name: _, ...properties } = propertiesOf(n)
  return { hostname: `app${n % LEAVES}-${n}.dc.example.com`, ...properties }
}

async function nodeWithRules(bench: Bench): Promise<OurNode> {
  const node = await ourNode(bench)
  await post(node, '/namespaces', { name: TOP, kind: 'inner' })
  for (let at = 0; at < LEAVES; at += 1) {
    await post(node, `/namespaces/${TOP}`, {
      name: leafName(at),
      kind: 'leaf',
      match: `^app${at}-`,
    })
  }
  return node
}

/** One batch after another. The client knows the leaves, reads no file and checks nothing. */
async function timeBatches(bench: Bench, machines: readonly Machine[]): Promise<number> {
  await using node = await nodeWithRules(bench)
  const ops = machines
    .map((properties, n) => ({ add: { ns: leafPath(n % LEAVES), properties } }))
    .sort((left, right) => left.add.ns.localeCompare(right.add.ns))
  const size = Math.min(FILLING.batch, machines.length / 2)
  const sinceMs = systemClock.monotonicMs()
  for (let at = 0; at < ops.length; at += size) {
    await post(node, '/resources/machine/batch', { ops: ops.slice(at, at + size) })
  }
  return systemClock.monotonicMs() - sinceMs
}

/** The whole process, from its start to its end. */
async function timeImport(
  bench: Bench,
  node: OurNode,
  { machines, expected }: Night,
): Promise<number> {
  const file = join(node.data, 'machines.csv')
  const lines = [Object.keys(machines[0] ?? {}), ...machines.map((one) => Object.values(one))]
  await writeFile(file, lines.map((cells) => `${cells.join()}\n`).join(''))
  const words = ['resource', 'import', 'machine', '--file', file, '--server', node.url, ...OPTIONS]
  const pinned = ['-c', String(DRIVER_CORE), process.execPath, bench.command, ...words]
  const sinceMs = systemClock.monotonicMs()
  const { stdout } = await promisify(execFile)('taskset', pinned, { maxBuffer: 2 ** 26 })
  const ms = systemClock.monotonicMs() - sinceMs
  const { ids: _, revision: __, ...counts } = JSON.parse(stdout) as Record<string, unknown>
  if (isDeepStrictEqual(counts, { ...NOTHING, ...expected })) return ms
  throw new Error(`The import reported ${JSON.stringify(counts)}.`)
}
