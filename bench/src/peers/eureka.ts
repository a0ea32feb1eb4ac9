/**
 * The protocol of Eureka, beside the real server with the same instances on the same core.
 *
 * @module
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { systemClock } from '@rollcall/runtime'
import { ask, type Answer } from '../clients/contest.ts'
import { SERVICES } from '../clients/requests.ts'
import { paced } from '../drivers/paced.ts'
import { latenessDuring } from '../suite/loop-lateness.ts'
import { leaveMeasuredCore, ourNode } from '../suite/measures.ts'
import {
  isSelected,
  MEASURED_CORE,
  milliseconds,
  type Bench,
  type Row,
  type Scenario,
} from '../suite/scenario.ts'
import { EUREKA_VERSION, startEureka } from '../tools/eureka.ts'
import type { OurNode } from '../tools/our-node.ts'
import { readsInDeployment } from './deployment.ts'
import {
  askEach,
  fight,
  instancesIn,
  occurrences,
  READ_TARGET,
  sideOf,
  FIRST_BUILD,
  residentBeside,
  WRITE_TARGET,
  type Duel,
  type Parties,
} from './duel.ts'
import { changeToPolls } from './eureka-polls.ts'
import {
  CANCEL,
  DELTA,
  ONE_APP,
  ONE_INSTANCE,
  registration,
  RENEWAL,
  WHOLE_LIST,
} from './eureka-requests.ts'

const REGISTER_TARGET = 3
const MEMORY_TARGET = 0.5

const IN_DELTA = 100
/** A node keeps a change in its delta for three minutes. */
const DELTA_EMPTY_AFTER_MS = 182_000
/** Eureka is filled later than the node, so it has to forget sooner. No request costs more by this. */
const SHORT_DELTA = {
  'eureka.server.retention-time-in-m-s-in-delta-queue': 40_000,
  'eureka.server.delta-retention-timer-interval-in-ms': 5_000,
}
const STREAM = { seconds: 5, changesPerSecond: 100, listsPerSecond: 10 }
/** The JVM compiles on the measured core. */
const WARM_UP_SECONDS = { register: 40, renew: 25, read: 12, again: 5 }

const REGISTER: Duel = {
  name: 'register',
  measure: 'new registration',
  request: registration(FIRST_BUILD),
  isNew: true,
  target: REGISTER_TARGET,
  isRight: ({ status }) => status === 204,
  hasWorked: async (server, n) => (await ask(server, ONE_INSTANCE, n)).text.includes(FIRST_BUILD),
  warmUpSeconds: WARM_UP_SECONDS.again,
}

const RENEW: Duel = {
  name: 'renew',
  measure: 'renew',
  request: RENEWAL,
  target: WRITE_TARGET,
  isRight: ({ status }) => status === 200,
  async hasWorked(server, n) {
    const { text } = await ask(server, ONE_INSTANCE, n)
    const { instance } = JSON.parse(text) as { instance: { leaseInfo: Record<string, number> } }
    const { lastRenewalTimestamp = 0, registrationTimestamp = 0 } = instance.leaseInfo
    return lastRenewalTimestamp > registrationTimestamp
  },
  warmUpSeconds: WARM_UP_SECONDS.renew,
}

const DEPLOYMENT = {
  read: ONE_APP,
  register: REGISTER.request,
  cancel: CANCEL,
  check: ONE_INSTANCE,
}

export const eurekaScenarios: readonly Scenario[] = [
  {
    name: 'calls',
    about: `the calls of Spring Cloud, beside Eureka of Spring Cloud Netflix ${EUREKA_VERSION}`,
    parts: [
      'renew',
      'read-app',
      'read-all',
      'read-delta',
      'memory',
      'change',
      'deployment',
      'delay',
      'register',
    ],
    run: calls,
  },
]

async function calls(bench: Bench): Promise<Row[]> {
  leaveMeasuredCore()
  const count = instancesIn(bench)
  const filling = registration(FIRST_BUILD)
  await using node = await ourNode(bench, { collects: false })
  const ours = { url: node.url, pid: node.pid, count }
  await askEach(ours, filling)
  const filledAtMs = systemClock.monotonicMs()
  const first = await latenessDuring(node, () => ask(ours, WHOLE_LIST, 0))
  await using eureka = await startEureka(MEASURED_CORE, SHORT_DELTA)
  const theirs = { url: eureka.url, pid: eureka.pid, count }
  await askEach(theirs, filling)
  await ask(theirs, WHOLE_LIST, 0)
  const parties = { ours, theirs, peer: 'Eureka' }
  const atFirst = memory(bench, parties, 'after the registrations and one list')
  if (!bench.quick && isSelected(bench.only, REGISTER.name)) {
    // Now, while the delta of the node is still full.
    const side = await sideOf(bench, theirs, { ...REGISTER, isNew: false })
    await side.run(WARM_UP_SECONDS.register)
  }
  return [
    ...(await fight(bench, parties, RENEW)),
    ...(await lists(bench, parties)),
    ...(await delta(bench, parties, filledAtMs)),
    ...atFirst,
    ...memory(bench, parties, 'after the renewals and reads'),
    ...(await changeToPolls(bench, parties)),
    ...(await deployment(bench, parties)),
    ...(await delays(bench, node, first.lateMaxMs)),
    // Last, since it leaves the servers with different instances.
    ...(await fight(bench, parties, REGISTER)),
  ]
}

async function lists(bench: Bench, parties: Parties): Promise<Row[]> {
  const { count } = parties.ours
  const app = await fight(bench, parties, {
    name: 'read-app',
    measure: 'one application',
    request: ONE_APP,
    target: READ_TARGET,
    isRight: (answer) => instancesOf(answer) === count / SERVICES,
    warmUpSeconds: WARM_UP_SECONDS.read,
  })
  const all = await fight(bench, parties, {
    name: 'read-all',
    measure: 'the whole list',
    request: WHOLE_LIST,
    target: READ_TARGET,
    isRight: (answer) => isList(answer, count, count),
    connections: 8,
    warmUpSeconds: WARM_UP_SECONDS.read,
  })
  return [...app, ...all]
}

async function delta(bench: Bench, parties: Parties, filledAtMs: number): Promise<Row[]> {
  const name = 'read-delta'
  if (!isSelected(bench.only, name)) return []
  const { count } = parties.ours
  const changed = bench.quick ? count : IN_DELTA
  if (!bench.quick) {
    await sleep(Math.max(0, filledAtMs + DELTA_EMPTY_AFTER_MS - systemClock.monotonicMs()))
  }
  for (const party of [parties.ours, parties.theirs]) {
    await askEach({ ...party, count: changed }, registration('second-build'))
  }
  return await fight(bench, parties, {
    name,
    measure: `a delta of ${changed} instances`,
    request: DELTA,
    target: READ_TARGET,
    isRight: (answer) => isList(answer, changed, count),
    warmUpSeconds: WARM_UP_SECONDS.again,
  })
}

function memory(bench: Bench, parties: Parties, when: string): Row[] {
  if (!isSelected(bench.only, 'memory')) return []
  return [{ measure: `resident memory ${when}`, ...residentBeside(parties, MEMORY_TARGET) }]
}

async function deployment(bench: Bench, parties: Parties): Promise<Row[]> {
  const rows = await readsInDeployment(bench, parties, DEPLOYMENT)
  const notes = ['Eureka answers from a cache that is up to 30 s old']
  return rows.map((row) => ({ ...row, notes }))
}

/** A node encodes a list when it is asked for, so each of these lists has new parts. */
async function delays(bench: Bench, node: OurNode, firstMs: number): Promise<Row[]> {
  if (!isSelected(bench.only, 'delay')) return []
  const { seconds, changesPerSecond, listsPerSecond } = STREAM
  const count = instancesIn(bench)
  const change = registration('third-build')
  const repeat = (perSecond: number, act: (n: number) => Promise<unknown>): Promise<void> =>
    paced({ count: seconds * perSecond, perSecond }, async (n) => {
      await act(n)
    })
  await ask(node, WHOLE_LIST, 0)
  const { lateMaxMs } = await latenessDuring(node, () =>
    Promise.all([
      // A prime step spreads the changes over the list.
      repeat(changesPerSecond, (n) => ask(node, change, (n * 7_919) % count)),
      repeat(listsPerSecond, () => ask(node, WHOLE_LIST, 0)),
    ]),
  )
  const stream = `${listsPerSecond} whole lists and ${changesPerSecond} changes a second`
  return Object.entries({ 'the first whole list': firstMs, [stream]: lateMaxMs }).map(
    ([cause, lateMs]) => ({
      measure: `longest delay of the event loop: ${cause}`,
      ours: milliseconds(lateMs),
      details: {},
    }),
  )
}

function instancesOf({ text }: Answer): number {
  return occurrences(text, '"instanceId":"host-')
}

function isList(answer: Answer, listed: number, registered: number): boolean {
  const hasHash = answer.text.includes(`"apps__hashcode":"UP_${registered}_"`)
  return hasHash && answer.headers['content-encoding'] === 'gzip' && instancesOf(answer) === listed
}
