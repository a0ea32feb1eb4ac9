/**
 * How long each large request delays a heartbeat on a full node whose instances keep changing.
 *
 * @module
 */

import { rename, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { API_BASE } from '@rollcall/protocol'
import { until } from '@rollcall/runtime/testing'
import { startNode } from '../clients/node.ts'
import { filled } from '../clients/requests.ts'
import { accessText } from '../clients/secured.ts'
import type { Delays } from '../drivers/probes/heartbeat-probe.ts'
import type { Read } from '../drivers/probes/large-reader.ts'
import { leaveMeasuredCore } from '../suite/measures.ts'
import {
  atMost,
  DRIVER_CORE,
  isSelected,
  type Bench,
  type Row,
  type Scenario,
} from '../suite/scenario.ts'
import { Driver } from '../tools/driver.ts'
import type { OurNode } from '../tools/our-node.ts'
import { peakMiB, residentMiB } from '../tools/resident-memory.ts'
import { numberText } from '../tools/table.ts'
import { temporaryFolder } from '../tools/temporary-folder.ts'
import { fill, workloadOf, type Size } from './fill.ts'
import { largeRequests, withHeader, type LargeRequest } from './large-requests.ts'
import { Probe } from './probe.ts'
import { worstOfRounds } from './rounds.ts'

interface Plan extends Size {
  readonly delayMaxMs: number
  readonly peakMaxMiB?: number
  /** Whether a refusal that names a limit meets the target. */
  readonly mayRefuse: boolean
  /** How often a request is sent with each `Accept-Encoding`. */
  readonly readings: { readonly gzip: number; readonly identity: number }
}

interface Run {
  readonly plan: Plan
  readonly node: OurNode
  readonly probe: Probe
  readonly reader: Driver
}

interface Fault {
  /** The target that it concerns. */
  readonly text: string
  readonly isMet: boolean
  readonly note: string
}

const REFERENCE: Plan = {
  instances: 100_000,
  services: 5_000,
  keys: 50_000,
  delayMaxMs: 50,
  peakMaxMiB: 550,
  mayRefuse: false,
  readings: { gzip: 3, identity: 2 },
}
const MILLION: Plan = {
  instances: 1_000_000,
  services: 50_000,
  keys: 50_000,
  delayMaxMs: 250,
  mayRefuse: true,
  readings: { gzip: 2, identity: 1 },
}
const QUICK = { instances: 5_000, services: 500, keys: 2_000, readings: { gzip: 1, identity: 1 } }
const CHANGES_PER_SECOND = 100
const AT_REST_MS = 3_000
const RELOADS = 2
const DONE_WITHIN_MS = 120_000
const NAMES_A_LIMIT = /limit|at most|more than/i
const SHOWN_PATH_LENGTH = 60

export const stallScenarios: readonly Scenario[] = [scenarioOf(REFERENCE)]
export const millionStallScenarios: readonly Scenario[] = [scenarioOf(MILLION)]

function scenarioOf(plan: Plan): Scenario {
  return {
    name: 'stalls',
    about: `the longest delay of a heartbeat, while ${CHANGES_PER_SECOND} instances change a second`,
    parts: [...largeRequests({ ...plan, ...QUICK }).map(({ name }) => name), 'access'],
    run(bench) {
      const sized = bench.quick ? { ...plan, ...QUICK } : plan
      return bench.baseline === undefined
        ? measure(bench, sized)
        : compare(bench, bench.baseline, sized)
    },
  }
}

/** Each round fills a new node of each command, and sends each request once. */
async function compare(bench: Bench, baseline: string, plan: Plan): Promise<Row[]> {
  const once = { ...plan, readings: { gzip: 1, identity: 0 } }
  const [ours, theirs]: [Row[], Row[]] = [[], []]
  for (let round = 1; round <= bench.rounds; round += 1) {
    bench.note(`round ${round}: Rollcall`)
    ours.push(...(await measure(bench, once)))
    bench.note(`round ${round}: baseline`)
    theirs.push(...(await measure({ ...bench, command: baseline }, once)))
  }
  return worstOfRounds(ours, theirs)
}

async function measure(bench: Bench, plan: Plan): Promise<Row[]> {
  leaveMeasuredCore()
  await using folder = await temporaryFolder()
  const file = join(folder.path, 'access.json')
  await writeFile(file, '{ "principals": {}, "policies": {} }')
  await using node = await startNode(bench.command, ['--access', file, '--audit-log', 'off'])
  const { url } = node
  const { instances, services, keys } = plan
  await using reader = new Driver('probes/large-reader', DRIVER_CORE, { url })
  await fill(node, plan)
  bench.note(`${instances} instances of ${services} services, and ${keys} keys`)
  const workload = workloadOf(plan)
  await using probe = new Probe({ url, workload, instances, changesPerSecond: CHANGES_PER_SECOND })
  const run = { plan, node, probe, reader }
  const rows: Row[] = []
  const add = (row: Row): void => {
    bench.note(`${row.measure}: ${numberText(row.ours.value)}${row.ours.unit}`)
    rows.push(row)
  }
  // The probe compiles its own code first.
  await probe.during(() => sleep(AT_REST_MS / 3))
  add(rowOf(run, 'no request', [await probe.during(() => sleep(AT_REST_MS))]))
  for (const large of largeRequests(plan)) {
    if (isSelected(bench.only, large.name)) add(await readRow(run, large))
  }
  const peak = atMost(peakMiB(node.pid), plan.peakMaxMiB, ' MiB')
  if (isSelected(bench.only, 'access')) add(await reloadRow(run, file))
  return [...rows, { measure: 'peak resident memory after the requests', ...peak, details: {} }]
}

async function readRow(run: Run, large: LargeRequest): Promise<Row> {
  const { plan, probe, reader } = run
  const { name, request, least = 0 } = large
  const all: (Delays & { readonly result: Read })[] = []
  const notes: string[] = []
  for (const [encoding, count] of Object.entries(plan.readings)) {
    if (count === 0) continue
    const reading = { ...large, request: withHeader(request, ['Accept-Encoding', encoding]) }
    for (let n = 0; n < count; n += 1) {
      const read = (): Promise<Read> => {
        reader.send(JSON.stringify(reading))
        return reader.report('read', DONE_WITHIN_MS)
      }
      all.push(await probe.during(read))
    }
    notes.push(
      `${encoding === 'gzip' ? '' : 'without gzip: '}${firstAndRepeated(all.slice(-count))}`,
    )
    // A route that does not compress would send the same again.
    if (!all.some(({ result }) => result.isCompressed)) break
  }
  const reads = all.map(({ result }) => result)
  const path = request.path.slice(0, SHOWN_PATH_LENGTH)
  const row = rowOf(run, `${name}: \`${request.method} ${path}\``, all)
  const fault = faultOf(plan, reads, least)
  return {
    ...row,
    targets: [...(row.targets ?? []), ...(fault ? [fault] : [])],
    notes: [...notes, ...(fault ? [fault.note] : [])],
    details: {
      ...row.details,
      tookMs: reads.map(({ tookMs }) => Math.round(tookMs)).join(' '),
      bytes: Math.max(...reads.map(({ bytes }) => bytes)),
    },
  }
}

/** A refusal or a part of the list is no fast answer. */
function faultOf({ mayRefuse }: Plan, reads: readonly Read[], least: number): Fault | undefined {
  const refusal = reads.findLast(({ status }) => status >= 400)
  if (refusal) {
    const { status, tookMs, start } = refusal
    return {
      text: mayRefuse ? 'names its limit' : 'is answered',
      isMet: mayRefuse && NAMES_A_LIMIT.test(start),
      note: `refused with ${status} in ${numberText(tookMs)} ms: ${start.trim()}`,
    }
  }
  const short = reads.find(({ isCompressed, count }) => !isCompressed && count < least)
  return (
    short && { text: 'is whole', isMet: false, note: `only ${short.count} of ${least} entries` }
  )
}

/** Each version of the file has other tokens, which show when the node has read it. */
async function reloadRow(run: Run, file: string): Promise<Row> {
  const all: Delays[] = []
  for (let version = 0; version < RELOADS; version += 1) {
    const token = `version-${version}-0123456789abcdef0123456789abcdef-{service}`
    await writeFile(`${file}.new`, accessText(token))
    const headers = { authorization: `Bearer ${filled(token, 0)}` }
    const knowsToken = async (): Promise<true | undefined> => {
      const answer = await fetch(`${run.node.url}${API_BASE}/whoami`, { headers })
      return (await answer.text()).includes('"team-0"') || undefined
    }
    const reload = async (): Promise<void> => {
      await rename(`${file}.new`, file)
      await until('the node has read the file', knowsToken, { withinMs: DONE_WITHIN_MS })
    }
    all.push(await run.probe.during(reload))
  }
  const row = rowOf(run, 'access: a reload of 10,000 rules', all)
  return { ...row, notes: [firstAndRepeated(all)] }
}

function rowOf({ plan, node }: Run, what: string, all: readonly Delays[]): Row {
  return {
    measure: what,
    ...atMost(longestMs(all), plan.delayMaxMs, ' ms'),
    details: {
      probeLateMaxMs: Math.max(...all.map(({ probeLateMaxMs }) => probeLateMaxMs)),
      changesSoFar: all.at(-1)?.changes ?? 0,
      residentMiB: residentMiB(node.pid),
    },
  }
}

function firstAndRepeated(all: readonly Delays[]): string {
  const repeated = all.length > 1 ? `, repeated ${numberText(longestMs(all.slice(1)))}` : ''
  return `first ${numberText(longestMs(all.slice(0, 1)))}${repeated}`
}

function longestMs(all: readonly Delays[]): number {
  return Math.max(...all.map(({ delayMaxMs }) => delayMaxMs))
}
