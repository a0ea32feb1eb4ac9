/**
 * The soak of the instance plane: one node with a small heap and the default limits gets all kinds of
 * requests for a given time. It must refuse none of the valid ones, and must not leak.
 *
 * @module
 */

import { setMaxListeners } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { seededRandom, systemClock } from '@rollcall/runtime'
import { ROOT } from '@rollcall/runtime/testing'
import { Renewals } from '../../../bench/src/drivers/instances/renewing.ts'
import { CACHE } from '../../../scripts/programs/paths.ts'
import { startOurNode, type OurNode } from '../../../bench/src/tools/our-node.ts'
import { chartOf, type Panel } from './chart.ts'
import type { Options } from './options.ts'
import { pass } from './passing.ts'
import { Pool, STEADY_TTL_MS } from './pool.ts'
import { read } from './readers.ts'
import { csvOf, sampleAlong, takeSample, WINDOW_S, type Sample } from './sampling.ts'
import { Tally } from './tally.ts'
import { minimaOf } from './trend.ts'
import { judge } from './verdict.ts'
import { wait } from './waiters.ts'
import { warmUp } from './warm-up.ts'
import { write, type Churn } from './writers.ts'

const MIB = 2 ** 20
const CORE = 0
/** The memory limit of a node in the smallest container that the manual allows, which has 512 MiB. */
const HEAP_MIB = 256
const SEED = 1
const BATCH = 500
/** The minimum length of a run that can show leaks. */
const KEPT_FROM_MINUTES = 30
const RELEASED_WITHIN_MS = 60_000
/** Connections that read metrics, which open and close. */
const FDS_NOISE = 5
/** The log lines about the requests that the soak sends wrongly on purpose. */
const INVALID_REQUEST = /"code":"invalid_(?:argument|json)"/

/** Runs the soak, and returns whether it passed. */
export async function soakInstances(
  { minutes, instances }: Options,
  note: (line: string) => void,
): Promise<boolean> {
  await using node = await startOurNode({ core: CORE, heapMiB: HEAP_MIB })
  const before = await takeSample(node, 0)
  const random = seededRandom(SEED)
  const pool = new Pool(instances, random)
  const churn: Churn = { url: node.url, pool, random, tally: new Tally() }
  const stopping = new AbortController()
  setMaxListeners(0, stopping.signal)
  const { workload } = pool
  const renewing = { url: node.url, workload, batch: BATCH, everyMs: STEADY_TTL_MS / 3 }
  const renewals = new Renewals(renewing)
  const renewed = renewals.run(stopping.signal)
  note(`warming up: ${instances} instances, and as many tombstones as the node keeps`)
  await warmUp(node, pool, () => {
    renewals.cover(pool.steady)
  })
  note(`running for ${minutes} minutes`)
  renewals.report()
  const churned = Promise.all([
    write(churn, stopping.signal),
    pass(churn, stopping.signal),
    read(churn, stopping.signal),
    wait(churn, stopping.signal),
  ])
  const samples: Sample[] = []
  const sampled = sampleAlong(node, stopping.signal, (sample) => {
    samples.push(sample)
    if (samples.length % 12 === 0) note(sampleText(sample))
  })
  const cancelEnd = systemClock.after(minutes * 60_000, () => {
    stopping.abort()
  })
  // The first failure ends the run, and is the one that is reported.
  await Promise.all([renewed, churned, sampled])
  cancelEnd()
  const { refused } = renewals.report()
  await noteMemory(node, note)
  const files = writeFiles(samples, { minutes, instances, isKept: minutes >= KEPT_FROM_MINUTES })
  const isReleased = await releases(node, before.openFds, note)
  return conclude({ samples, churn, refused, files, isReleased, output: node.child.output, note })
}

async function noteMemory(node: OurNode, note: (line: string) => void): Promise<void> {
  for (const [series, bytes] of await node.samples()) {
    if (/^rollcall_memory_\w+_bytes/.test(series))
      note(`${series}: ${(bytes / MIB).toFixed(1)} MiB`)
  }
}

/** Returns whether all connections of clients are closed in the end. */
async function releases(
  node: OurNode,
  fdsBefore: number,
  note: (line: string) => void,
): Promise<boolean> {
  const never = new AbortController().signal
  const deadlineMs = systemClock.monotonicMs() + RELEASED_WITHIN_MS
  let { openFds } = await takeSample(node, 0)
  while (openFds > fdsBefore + FDS_NOISE && systemClock.monotonicMs() < deadlineMs) {
    await systemClock.sleep(1_000, never)
    openFds = (await takeSample(node, 0)).openFds
  }
  note(`open files: ${fdsBefore} before the first client, ${openFds} after the last`)
  return openFds <= fdsBefore + FDS_NOISE
}

interface Conclusion {
  readonly samples: readonly Sample[]
  readonly churn: Churn
  readonly refused: number
  readonly files: string
  readonly isReleased: boolean
  readonly output: string
  readonly note: (line: string) => void
}

function conclude(conclusion: Conclusion): boolean {
  const { samples, churn, refused, files, isReleased, note } = conclusion
  const { passed, lines } = judge(samples)
  for (const [what, count] of Object.entries(churn.tally.counts)) note(`${what}: ${count}`)
  const { count, first } = churn.tally.problems
  for (const problem of first) note(`problem: ${problem}`)
  const complaints = conclusion.output
    .split('\n')
    .filter((line) => line.startsWith('{') && !INVALID_REQUEST.test(line))
  for (const complaint of complaints) note(`the node logged: ${complaint}`)
  note(`problems: ${count}; steady instances that were missing at a renewal: ${refused}`)
  for (const line of lines) note(line)
  note(`figures: ${files}`)
  return passed && isReleased && count === 0 && refused === 0
}

interface FilesOptions {
  readonly minutes: number
  readonly instances: number
  readonly isKept: boolean
}

function writeFiles(samples: readonly Sample[], options: FilesOptions): string {
  const { minutes, instances, isKept } = options
  const folder = isKept ? join(ROOT, 'docs/internals') : join(CACHE, 'soak')
  mkdirSync(folder, { recursive: true })
  const file = join(folder, 'soak-instances')
  writeFileSync(`${file}.csv`, csvOf(samples))
  const title = `Soak of the instance plane: ${instances} instances, ${minutes} minutes of churn`
  writeFileSync(`${file}.svg`, chartOf(title, panelsOf(samples)))
  return `${file}.csv, ${file}.svg`
}

function panelsOf(samples: readonly Sample[]): readonly Panel[] {
  const points = (key: keyof Sample, unit = 1) =>
    samples.map((sample) => ({ x: sample.second, y: sample[key] / unit }))
  const heap = points('heapUsedBytes', MIB)
  const line = (name: string, colour: string, [key, unit]: readonly [keyof Sample, number?]) => ({
    name,
    colour,
    points: points(key, unit),
  })
  return [
    {
      title: 'Memory, MiB',
      lines: [
        line('resident', '#888', ['residentBytes', MIB]),
        { name: 'heap used', colour: '#9ecae1', points: heap },
        { name: 'least heap used', colour: '#08519c', points: minimaOf(heap, WINDOW_S) },
        line('buffers', '#d95f0e', ['externalBytes', MIB]),
      ],
    },
    {
      title: 'Records',
      lines: [
        line('records', '#08519c', ['records']),
        line('instances', '#31a354', ['instances']),
        line('tombstones', '#888', ['tombstones']),
      ],
    },
    {
      title: 'Open files',
      lines: [
        line('open files', '#08519c', ['openFds']),
        line('watchers', '#31a354', ['watchers']),
        line('long polls', '#d95f0e', ['longPolls']),
      ],
    },
    {
      title: 'Event-loop delay, 99th percentile of five seconds, ms',
      lines: [line('delay', '#08519c', ['loopDelayP99S', 0.001])],
    },
  ]
}

function sampleText(sample: Sample): string {
  const { second, heapUsedBytes, residentBytes, openFds, records, tombstones } = sample
  const mib = (bytes: number) => (bytes / MIB).toFixed(1)
  return `${second} s: heap ${mib(heapUsedBytes)} MiB, resident ${mib(residentBytes)} MiB, ${openFds} files, ${records} records, ${tombstones} tombstones`
}
