/**
 * What real clients get from one node: the frequent calls, two calls beside etcd, the loss of many
 * instances, and the memory at rest.
 *
 * @module
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import type * as Sdk from '@rollcall/client'
import { API_BASE, LIMITS } from '@rollcall/protocol'
import { invariant, systemClock } from '@rollcall/runtime'
import { keyOf, KEYS, VALUE_BYTES } from '../catalog/workload.ts'
import { Connection, mustSucceed } from '../drivers/connections/connection.ts'
import { etcdPuts } from '../drivers/catalog/etcd-puts.ts'
import { repeated } from '../drivers/repeated.ts'
import { CONNECTIONS, leaveMeasuredCore } from '../suite/measures.ts'
import { bodyOf, keepAliveCall, sawData, sawWrites } from '../suite/peer-calls.ts'
import {
  atMost,
  DRIVER_CORE,
  MEASURED_CORE,
  type Bench,
  type Row,
  type Scenario,
} from '../suite/scenario.ts'
import { startEtcd } from '../tools/etcd.ts'
import { grpcCall } from '../tools/grpc-call.ts'
import { runH2load, SHAPES, type Shape } from '../tools/h2load.ts'
import { residentMiB } from '../tools/resident-memory.ts'
import { callScenarios } from './calls.ts'
import { consumerScenarios } from './consumers.ts'
import { ask, compare, median, underWrk } from './contest.ts'
import { issuerScenarios } from './issuers.ts'
import { limitScenarios } from './limits.ts'
import { INSTANCE, jsonCall, registration, sendEach, startNode, TTL_MS } from './node.ts'
import { securedScenarios } from './secured.ts'
import { filled, requestOf, TOKEN } from './requests.ts'

const LAPSING = 100_000
const LATE_MAX_MS = 50
const LAPSED_WITHIN_MS = 60_000
const PROBE_EVERY_MS = 2
const EMPTY_MAX_MIB = 80
const AT_REST_AFTER_MS = 2_000

export const clientScenarios: readonly Scenario[] = [
  ...callScenarios,
  ...securedScenarios,
  ...issuerScenarios,
  ...consumerScenarios,
  ...limitScenarios,
  { name: 'put', about: 'durable puts through the SDK, and through a client of etcd', run: put },
  { name: 'keep-alive', about: 'one keep-alive of a lease in each request', run: keepAlive },
  { name: 'lapse', about: '100,000 instances lapse at once', run: lapse },
  { name: 'memory', about: 'the resident memory of an empty node', run: memory },
]

async function put(bench: Bench): Promise<Row[]> {
  leaveMeasuredCore()
  await using node = await startNode(bench.command)
  await using etcd = await startEtcd(bench.tools, MEASURED_CORE)
  // The built SDK, as users get it: from source, tsx would slow down each of its closures.
  const built = new URL('../../../dist/index.js', pathToFileURL(bench.command))
  const { RollcallClient } = (await import(built.href)) as typeof Sdk
  await using client = new RollcallClient({ servers: [node.url], token: TOKEN })
  const value = Buffer.alloc(VALUE_BYTES, 'x')
  const writers = (pid: number, write: (key: string, bytes: Buffer) => Promise<unknown>) => {
    const written = { count: 0 }
    const act = async () => {
      await write(keyOf(written.count++ % KEYS), value)
    }
    const run = async (seconds: number) =>
      (await repeated({ clients: CONNECTIONS, seconds }, act)).perSecond
    return { pid, run, written, warmUpSeconds: 4 }
  }
  const ours = writers(node.pid, (key, bytes) => client.kv.put(key, bytes))
  const theirs = writers(etcd.pid, etcdPuts(etcd.url))
  const revision = async () => (await client.kv.put('revision', value)).modRevision
  const before = await revision()
  const measure = `durable put of ${VALUE_BYTES} B, through the SDK`
  const rivals = [{ name: 'etcd', target: 1, side: theirs }]
  const rows = await compare(bench, { measure, ours, rivals })
  invariant((await revision()) - before > ours.written.count, 'Confirmed puts were not written.')
  await sawWrites(etcd, theirs.written.count)
  return rows
}

async function keepAlive(bench: Bench): Promise<Row[]> {
  await using node = await startNode(bench.command)
  await using etcd = await startEtcd(bench.tools, MEASURED_CORE)
  const [granted = ''] = await sendEach(
    node,
    jsonCall('POST', `${API_BASE}/leases`, { ttlMs: TTL_MS }),
    1,
  )
  const { id } = JSON.parse(granted) as { id: number }
  const request = requestOf('SDK', { method: 'POST', path: `${API_BASE}/leases/${id}/keepalive` })
  const answer = await ask(node, request, 0)
  invariant(answer.text.includes(`"ttlMs":${TTL_MS}`), `A wrong answer: ${answer.text}`)
  const ours = {
    ...underWrk(bench, node, { request, answer, ids: () => ({ first: 0, count: 1 }) }),
    warmUpSeconds: 3,
  }

  const call = keepAliveCall(1)
  await call.prepare?.(etcd)
  const { dataBytes } = await grpcCall(etcd.url, call.method, ...call.messages)
  const { h2load: program, env } = bench.tools
  const target = {
    program,
    env,
    core: DRIVER_CORE,
    url: etcd.url + call.method,
    body: bodyOf(call),
  }
  const rateIn = async (shape: Shape, seconds: number) => {
    const result = await runH2load({ ...target, shape, seconds })
    sawData(call.what, dataBytes, result)
    return result.perSecond
  }
  const tried: { shape: Shape; rate: number }[] = []
  for (const shape of SHAPES) tried.push({ shape, rate: await rateIn(shape, 1) })
  const { shape } = tried.reduce((best, one) => (one.rate > best.rate ? one : best))
  const run = (seconds: number) => rateIn(shape, seconds)
  const rivals = [{ name: 'etcd', target: 1, side: { pid: etcd.pid, run, warmUpSeconds: 0 } }]
  return await compare(bench, { measure: 'keep-alive of a lease, SDK', ours, rivals })
}

async function lapse(bench: Bench): Promise<Row[]> {
  leaveMeasuredCore()
  await using node = await startNode(bench.command)
  const { ttlMinMs, heartbeatsMax } = LIMITS
  const batches = Array.from({ length: LAPSING / heartbeatsMax }, (_, batch) => {
    const instances = Array.from({ length: heartbeatsMax }, (_unused, at) => {
      const n = batch * heartbeatsMax + at
      return { service: filled('orders-{service}', n), id: filled('i-{id}', n) }
    })
    return requestOf('SDK', jsonCall('POST', `${API_BASE}/heartbeats`, { instances }))
  })
  const renewAll = () => Promise.all(batches.map((batch) => ask(node, batch, 0)))
  const shown = async () =>
    (await node.sample('rollcall_instances')) - (await node.sample('rollcall_held_instances'))
  const own = await shown()
  const alive = async () => (await shown()) - own
  // Registration may take longer than the ttl.
  const filling = sendEach(node, jsonCall('PUT', INSTANCE, registration(ttlMinMs)), LAPSING)
  while (!(await Promise.race([filling, sleep(ttlMinMs / 3)]))) await renewAll()
  await renewAll()
  const renewedAtMs = systemClock.monotonicMs()
  const count = await alive()
  invariant(count === LAPSING, `Only ${count} instances are alive after their renewal.`)
  await sleep(ttlMinMs - 2_000)
  const probe = new Connection(node.url)
  let lateMs = 0
  do {
    invariant(systemClock.monotonicMs() < renewedAtMs + LAPSED_WITHIN_MS, 'Nothing lapses.')
    for (const untilMs = systemClock.monotonicMs() + 6_000; systemClock.monotonicMs() < untilMs;) {
      const sentAtMs = systemClock.monotonicMs()
      await mustSucceed(probe, 'GET', '/healthz')
      lateMs = Math.max(lateMs, systemClock.monotonicMs() - sentAtMs)
      await sleep(PROBE_EVERY_MS)
    }
  } while ((await alive()) > 0)
  probe.close()
  const details = { held: await node.sample('rollcall_held_instances') }
  const measure = '100,000 instances lapse at once: longest wait for an answer'
  return [{ ...atMost(lateMs, LATE_MAX_MS, ' ms'), measure, details }]
}

async function memory(bench: Bench): Promise<Row[]> {
  const sizes: number[] = []
  while (sizes.length < bench.rounds) {
    await using node = await startNode(bench.command)
    await sleep(AT_REST_AFTER_MS)
    sizes.push(residentMiB(node.pid))
  }
  const details = { least: Math.min(...sizes), most: Math.max(...sizes) }
  const measure = 'resident memory of an empty node'
  return [{ ...atMost(median(sizes), EMPTY_MAX_MIB, ' MiB'), measure, details }]
}
