/**
 * Searches among half a million resources, the memory of the resources and their index, and the start
 * of a node with the resources on disk.
 *
 * @module
 */

import type { SearchReport, Searching } from '../drivers/catalog/searches.ts'
import { API_BASE } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { latenessDuring, latenessMs } from '../suite/loop-lateness.ts'
import { ourNode } from '../suite/measures.ts'
import {
  DRIVER_CORE,
  milliseconds,
  type Bench,
  type Row,
  type Scenario,
} from '../suite/scenario.ts'
import { settledMemory } from '../suite/settled-memory.ts'
import { Driver } from '../tools/driver.ts'
import { samplesAt, type OurNode } from '../tools/our-node.ts'
import { temporaryFolder } from '../tools/temporary-folder.ts'
import { lateRow } from '../suite/late-row.ts'
import { fillResources, makeNamespaces, resourceCount } from './our-resources.ts'
import { searchCases, type SearchCase } from './searches.ts'
import { FILLING, LEAVES, leafPath } from './workload.ts'

const COUNT = { quick: 100_000, full: 500_000 }
const SEARCHED_WITHIN_MS = 600_000
const UNAVAILABLE = 503
const ASK_EVERY_MS = 50
const never = new AbortController().signal

export const search: Scenario = {
  name: 'search',
  about: `searches among ${COUNT.full} resources, and what these take`,
  run: measure,
}

async function measure(bench: Bench): Promise<Row[]> {
  const count = bench.quick ? COUNT.quick : COUNT.full
  await using folder = await temporaryFolder()
  const data = folder.path
  const rows = await fill(bench, data, count)
  rows.push(...(await start(bench, data, count)))
  rows.push(...(await searchThrough(bench, data, count)))
  return rows
}

/** Keeps the data for the next start. */
async function fill(bench: Bench, data: string, count: number): Promise<Row[]> {
  await using node = await ourNode(bench, { data })
  await makeNamespaces(node)
  const before = await settledMemory(node)
  const { result, lateMaxMs } = await latenessDuring(node, () =>
    fillResources(node, { ...FILLING, count }),
  )
  bench.note(`${count} resources in ${Math.round(result.seconds)} s`)
  const after = await settledMemory(node)
  await hasAll(node, count)
  await node.stop()
  const each = (after.heap + after.external - before.heap - before.external) / count
  const perBatch = `${FILLING.batch} to a batch`
  return [
    {
      measure: `memory of each of ${count} resources with 6 properties, indexed`,
      ours: { value: each, unit: ' bytes' },
      details: {
        heapEach: (after.heap - before.heap) / count,
        residentEach: (after.resident - before.resident) / count,
        perSecond: count / result.seconds,
      },
    },
    lateRow(`adding ${count} resources, ${perBatch}`, { lateMaxMs, details: {} }),
  ]
}

async function hasAll(node: OurNode, count: number): Promise<void> {
  let there = 0
  for (let at = 0; at < LEAVES; at += 1) there += await resourceCount(node, leafPath(at))
  if (there !== count) throw new Error(`${count} were added, and ${there} are there.`)
}

async function start(bench: Bench, data: string, count: number): Promise<Row[]> {
  await using node = await ourNode(bench, { data, onListening: samplesAt })
  const lateMaxMs = await latenessMs(node)
  await hasAll(node, count)
  const { readyAfterMs } = node
  await node.stop()
  return [
    {
      measure: `ready with ${count} resources on disk`,
      ours: milliseconds(readyAfterMs),
      details: {},
    },
    lateRow(`a start with ${count} resources, from when it listens`, {
      lateMaxMs,
      details: {},
    }),
  ]
}

async function searchThrough(bench: Bench, data: string, count: number): Promise<Row[]> {
  await using node = await ourNode(bench, { data })
  const searchableAfterMs = node.readyAfterMs + (await untilSearchable(node))
  const input: Searching = { url: node.url, count, size: bench.quick ? 'quick' : 'full' }
  const { result: rows, lateMaxMs } = await latenessDuring(node, async () => {
    await using driver = new Driver('catalog/searches', DRIVER_CORE, input)
    const made: Row[] = []
    for (const [at, one] of searchCases(count).entries()) {
      made.push(rowOf(one, await driver.report(`searched ${at}`, SEARCHED_WITHIN_MS)))
    }
    return made
  })
  const searchable: Row = {
    measure: `searches are answered with ${count} resources on disk`,
    ours: milliseconds(searchableAfterMs),
    details: {},
  }
  return [searchable, ...rows, lateRow('searching', { lateMaxMs, details: {} })]
}

/** A node is ready before its index is complete. Returns how long it rejected searches. */
async function untilSearchable({ url }: OurNode): Promise<number> {
  const sinceMs = systemClock.monotonicMs()
  for (;;) {
    const answer = await fetch(`${url}${API_BASE}/search?q=nothing`)
    await answer.arrayBuffer()
    const tookMs = systemClock.monotonicMs() - sinceMs
    if (answer.ok) return tookMs
    if (answer.status !== UNAVAILABLE || tookMs > SEARCHED_WITHIN_MS) {
      throw new Error(`A search was answered with ${answer.status} after ${tookMs} ms.`)
    }
    await systemClock.sleep(ASK_EVERY_MS, never)
  }
}

function rowOf({ what }: SearchCase, { p99Ms, ...details }: SearchReport): Row {
  return {
    measure: `${what}, at the 99th percentile`,
    ours: milliseconds(p99Ms),
    details: { ...details },
  }
}
