/**
 * A large worker group: how fast shards get owners, and what that and waiting members cost the node.
 *
 * @module
 */

import { systemClock } from '@rollcall/runtime'
import { revisionOf } from '../catalog/our-catalog.ts'
import type { Crew, CrewStep, StepReport } from '../drivers/coordination/group-members.ts'
import { lateRow } from '../suite/late-row.ts'
import { latenessDuring } from '../suite/loop-lateness.ts'
import { ourNode } from '../suite/measures.ts'
import {
  cpuDetails,
  DRIVER_CORE,
  milliseconds,
  type Bench,
  type Row,
  type Scenario,
} from '../suite/scenario.ts'
import { cpuUse } from '../tools/cpu-time.ts'
import { Driver } from '../tools/driver.ts'
import type { OurNode } from '../tools/our-node.ts'

const SHARDS = 10_000
const MEMBERS = 200
const FULL = { ttlMs: 15_000, rounds: 3, restMs: 15_000 }
const QUICK = { ttlMs: 5_000, rounds: 1, restMs: 5_000 }
const WITHIN_MS = 60_000
const never = new AbortController().signal

export const shards: Scenario = {
  name: 'shards',
  about: `${SHARDS} shards on ${MEMBERS} members, of which one dies and another joins`,
  run: measure,
}

async function measure(bench: Bench): Promise<Row[]> {
  const { ttlMs, rounds, restMs } = bench.quick ? QUICK : FULL
  await using node = await ourNode(bench)
  const start: CrewStep = { name: 'start', kind: 'start' }
  const later = Array.from({ length: rounds }, (_, round): readonly CrewStep[] => [
    { name: `death ${round}`, kind: 'death' },
    { name: `join ${round}`, kind: 'join' },
  ]).flat()
  const input: Crew = {
    url: node.url,
    shards: SHARDS,
    members: MEMBERS,
    ttlMs,
    steps: [start, ...later],
  }
  await using driver = new Driver('coordination/group-members', DRIVER_CORE, input)

  const first = await take(node, driver, start)
  const cpu = cpuUse(node.pid)
  const before = await revisionOf(node)
  await systemClock.sleep(restMs, never)
  const atRest = cpu()
  const restWrites = (await revisionOf(node)) - before
  const steps: Step[] = []
  for (const step of later) steps.push(await take(node, driver, step))

  const details = { shards: SHARDS, members: MEMBERS, ttlMs }
  return [
    {
      measure: `${SHARDS} shards on ${MEMBERS} members: from the creation until all have owners`,
      ours: milliseconds(first.tookMs),
      details: { ...details, writes: first.writes },
    },
    ...changeRows('death', steps),
    ...changeRows('join', steps),
    lateRow('shards were assigned', {
      lateMaxMs: most([first, ...steps], 'lateMaxMs'),
      details: { lateMaxMs: listOf([first, ...steps], 'lateMaxMs') },
    }),
    {
      measure: `CPU of ${MEMBERS} members that renew their leases and wait`,
      ours: { value: atRest.process * 100, unit: ' %' },
      details: { ...details, ...cpuDetails('our', atRest), writes: restWrites },
    },
  ]
}

const CHANGES = {
  death: {
    event: 'a member dies',
    period: 'from the end of its ttl until others have its shards',
  },
  join: { event: 'a member joins', period: 'until it has its share' },
}

function changeRows(kind: keyof typeof CHANGES, all: readonly Step[]): Row[] {
  const steps = all.filter((step) => step.kind === kind)
  const { event, period } = CHANGES[kind]
  const details = { tookMs: listOf(steps, 'tookMs'), writes: listOf(steps, 'writes') }
  return [
    {
      measure: `${event}: ${period}, the slowest of ${steps.length}`,
      ours: milliseconds(most(steps, 'tookMs')),
      details,
    },
    {
      measure: `${event}: writes to the catalog`,
      ours: { value: most(steps, 'writes'), unit: '' },
      details,
    },
  ]
}

interface Step extends StepReport {
  readonly kind: CrewStep['kind']
  readonly lateMaxMs: number
  /** The revisions of the catalog that the step created. */
  readonly writes: number
}

async function take(node: OurNode, driver: Driver, { name, kind }: CrewStep): Promise<Step> {
  const before = await revisionOf(node)
  const { result, lateMaxMs } = await latenessDuring(node, () => {
    driver.send(name)
    return driver.report<StepReport>(name, WITHIN_MS)
  })
  return { ...result, kind, lateMaxMs, writes: (await revisionOf(node)) - before }
}

type Count = 'tookMs' | 'lateMaxMs' | 'writes'

function most(steps: readonly Step[], count: Count): number {
  return Math.max(...steps.map((step) => step[count]))
}

function listOf(steps: readonly Step[], count: Count): string {
  return steps.map((step) => Math.round(step[count])).join(', ')
}
