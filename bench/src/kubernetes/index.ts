/**
 * `rollcall mirror kubernetes` with its defaults, between a real API server and a node.
 *
 * @module
 */

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { API_BASE, type ChangeEvent, type ServiceList } from '@rollcall/protocol'
import { invariant, systemClock } from '@rollcall/runtime'
import { Child, eventsIn, until, type EventSourceMessage } from '@rollcall/runtime/testing'
import {
  atMost,
  beside,
  milliseconds,
  type Bench,
  type Row,
  type Scenario,
} from '../suite/scenario.ts'
import { cpuUse } from '../tools/cpu-time.ts'
import { startEtcd } from '../tools/etcd.ts'
import { startApiServer, type ApiServer } from '../tools/kube-apiserver.ts'
import { Leftovers } from '../tools/leftovers.ts'
import { startOurNode, type OurNode } from '../tools/our-node.ts'
import { quantile } from '../tools/quantile.ts'
import { peakMiB, residentMiB } from '../tools/resident-memory.ts'
import { numberText } from '../tools/table.ts'
import { temporaryFolder } from '../tools/temporary-folder.ts'
import { addServices, podName, PODS_EACH, serviceName, setTerminating, SLICES } from './workload.ts'

/** The mirror renews each copy after a third of its ttl, which is 5 minutes by default. */
const FULL = { services: 500, renewMs: 100_000, args: [] }
const QUICK = { services: 50, renewMs: 10_000, args: ['--ttl', '30s'] }
const WATCHED_SERVICES = 50
const PAUSE_MS = 200
const LOST_AFTER_MS = 60_000
const TARGET = { delayMs: 1_000, cpuPercent: 2, memoryMiB: 200 }

export const kubernetesScenarios: readonly Scenario[] = [
  { name: 'mirror', about: 'the mirror with 5,000 pods of 500 Services', run: measure },
]

interface Delays {
  readonly ours: number[]
  readonly plain: number[]
}

async function measure({ command, quick, tools, note }: Bench): Promise<Row[]> {
  const { services, renewMs, args } = quick ? QUICK : FULL
  const pods = services * PODS_EACH
  await using started = new Leftovers()
  const folder = started.use(await temporaryFolder()).path
  const etcd = started.use(await startEtcd(tools, 'any'))
  const api = started.use(await startApiServer(folder, etcd.url))
  const node = started.use(await startOurNode({ core: 'any' }))
  await addServices(api, services)
  const token = join(folder, 'token')
  await writeFile(token, api.adminToken)

  const words = ['mirror', 'kubernetes', api.url, '--name', 'bench', '--server', node.url]
  const access = ['--credentials', token, '--other-ca', api.ca]
  const sinceMs = systemClock.monotonicMs()
  const mirror = started.use(new Child({ args: [command, ...words, ...access, ...args] }))
  const isCopied = () => mirror.hasEnded || mirror.stdout.length >= pods || undefined
  await until('the mirror has copied all pods', isCopied, { everyMs: 20 })
  const firstMs = systemClock.monotonicMs() - sinceMs
  invariant(!mirror.hasEnded, `The mirror has ended:\n${mirror.output}`)
  await expectCopies(node, pods)

  // Each phase includes one renewal of every copy, and the margin a round that began late.
  note('a pod terminates or returns five times a second')
  const busy = cpuUse(mirror.pid)
  const delays = await changePods(api, node, 1.05 * renewMs)
  const busyPercent = 100 * busy().process

  note('nothing changes')
  const [lines, ofMirror, ofNode] = [mirror.stdout.length, cpuUse(mirror.pid), cpuUse(node.pid)]
  await sleep(1.05 * renewMs)
  const [percent, nodePercent] = [100 * ofMirror().process, 100 * ofNode().process]
  invariant(mirror.stdout.length === lines, `The idle mirror wrote: ${mirror.stdout.at(-1)}`)
  await expectCopies(node, pods)

  return [
    { measure: `first copy of ${numberText(pods)} pods`, ours: milliseconds(firstMs), details: {} },
    delayRow('a change is in Rollcall, median', delays, 0.5),
    delayRow('a change is in Rollcall, worst', delays, 1),
    {
      measure: 'CPU of the idle mirror',
      ...atMost(percent, TARGET.cpuPercent, ' %'),
      details: { nodePercent, percentWithChanges: busyPercent },
    },
    {
      measure: 'memory of the idle mirror',
      ...atMost(residentMiB(mirror.pid), TARGET.memoryMiB, ' MiB'),
      details: { peakMiB: peakMiB(mirror.pid) },
    },
  ]
}

/** Returns the times from the request of each change until a watcher of the node, or of Kubernetes, has it. */
async function changePods(api: ApiServer, node: OurNode, forMs: number): Promise<Delays> {
  const query = Array.from({ length: WATCHED_SERVICES }, (_, at) => `service=${serviceName(at)}`)
  const { body } = await fetch(`${node.url}${API_BASE}/watch?${query.join('&')}`)
  invariant(body !== null, 'A watch has a body.')
  const events = eventsIn(body)[Symbol.asyncIterator]()
  const list = await api.call<{ metadata: { resourceVersion: string } }>(`${SLICES}?limit=1`)
  const watch = await api.open(
    'GET',
    `${SLICES}?watch=1&resourceVersion=${list.metadata.resourceVersion}`,
  )
  const lines = createInterface({ input: watch })[Symbol.asyncIterator]()
  const delays: Delays = { ours: [], plain: [] }
  const untilMs = systemClock.monotonicMs() + forMs
  for (let change = 0; systemClock.monotonicMs() < untilMs; change += 1) {
    const service = change % WATCHED_SERVICES
    const isTerminating = Math.floor(change / WATCHED_SERVICES) % 2 === 0
    const sinceMs = systemClock.monotonicMs()
    const timed = async (arrival: Promise<unknown>, into: number[]) => {
      await arrival
      into.push(systemClock.monotonicMs() - sinceMs)
    }
    await Promise.all([
      setTerminating(api, service, isTerminating),
      timed(lines.next(), delays.plain),
      timed(untilShown(events, podName(service, 0), isTerminating), delays.ours),
    ])
    await sleep(Math.max(0, sinceMs + PAUSE_MS - systemClock.monotonicMs()))
  }
  await Promise.all([events.return?.(), lines.return?.()])
  watch.destroy()
  return delays
}

async function untilShown(
  events: AsyncIterator<EventSourceMessage>,
  pod: string,
  isTerminating: boolean,
): Promise<void> {
  const wanted = isTerminating ? 'out_of_service' : 'up'
  const untilMs = systemClock.monotonicMs() + LOST_AFTER_MS
  // The pings of the node end each wait.
  while (systemClock.monotonicMs() < untilMs) {
    const next = await events.next()
    invariant(next.done !== true, 'The watch of the node has ended.')
    if (next.value.event !== 'change') continue
    const { upserted } = JSON.parse(next.value.data) as ChangeEvent
    if (upserted.some(({ id, status }) => id.startsWith(`${pod}-`) && status === wanted)) return
  }
  throw new Error(`${pod} did not become ${wanted} in Rollcall.`)
}

function delayRow(what: string, { ours, plain }: Delays, share: number): Row {
  const of = (times: readonly number[]) => quantile(Float64Array.from(times).sort(), share)
  return {
    measure: what,
    ...atMost(of(ours), TARGET.delayMs, ' ms'),
    ...beside(milliseconds(of(ours)), 'a plain watch of Kubernetes', of(plain)),
    details: { changes: ours.length },
  }
}

async function expectCopies(node: OurNode, pods: number): Promise<void> {
  const answer = await fetch(`${node.url}${API_BASE}/services?prefix=service-&limit=1000`)
  const { services } = (await answer.json()) as ServiceList
  const count = services.reduce((sum, { instanceCount }) => sum + instanceCount, 0)
  invariant(count === pods, `The node has ${count} of ${pods} pods.`)
}
