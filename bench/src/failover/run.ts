/**
 * Three nodes with their own members serve many clients, and the node that leads the catalog is killed.
 * The benchmark and a test run this with different sizes.
 *
 * @module
 */

import { API_BASE, type Cluster } from '@rollcall/protocol'
import { invariant, LinkedSignal, systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { SERVICES } from '../clients/requests.ts'
import { startThree } from '../cluster/own-members.ts'
import { addressOf } from '../storm/protocols.ts'
import { cpuUse, type CpuUse } from '../tools/cpu-time.ts'
import { Leftovers } from '../tools/leftovers.ts'
import type { OurNode } from '../tools/our-node.ts'
import { Client, type Loss, type Timing } from './client.ts'
import { CONSUL, NATIVE } from './dialects.ts'
import { MovingConnections } from './moving-connections.ts'

export interface Failover extends Timing {
  /** A multiple of ten, and at most 10,000. */
  readonly clients: number
  /** The run ends when each client has sent this many heartbeats after the kill. */
  readonly heartbeatsAfter: number
  /** The `rollcall` command; by default that of this checkout. */
  readonly command?: string
}

export interface Outcome {
  readonly losses: readonly Loss[]
  readonly locks: number
  /** The number of clients that were served again after a failure. */
  readonly moved: number
  /** From the kill until the last request or watch that had failed was served. */
  readonly servedAgainAfterMs: number
  readonly heartbeatWaitMaxMs: number
  readonly renewalWaitMaxMs: number
  /** Of this process and of the cores, after the kill. */
  readonly cpu: CpuUse
}

/** So many clients in a row watch one service, which gives it a watcher of each protocol on each node. */
const INSTANCES_EACH = 10
const LOCK_EVERY = 5
const AT_ONCE = 32
const SLACK_MS = 100_000
const STEP_WITHIN_MS = 200_000

export async function runFailover(plan: Failover, note: (line: string) => void): Promise<Outcome> {
  await using started = new Leftovers()
  const nodes = await startThree(started, plan.command)
  await leaderOf(nodes)
  const urls = nodes.map(({ url }) => url)
  const clients = Array.from({ length: plan.clients }, (_, n) => clientOf(n, plan, urls))
  try {
    await forEach(clients, (client) => client.start(plan))
    await forEach(clients, (client) => client.watch())
    note(`${clients.length} clients are running`)
    await untilRenewed(clients, 1, plan)
    const leader = await leaderOf(nodes)
    const [early] = lossesOf(clients)
    if (early) throw new Error(`A client has lost its ${early.of} before the kill. ${early.reason}`)
    note('killing the node that leads')
    const killedAtMs = systemClock.monotonicMs()
    const cpu = cpuUse(process.pid)
    await leader.child.kill9()
    await untilRenewed(clients, plan.heartbeatsAfter, plan)
    const outcome = { ...outcomeOf(clients, killedAtMs), cpu: cpu() }
    await forEach(clients, (client) => client.check())
    return { ...outcome, losses: lossesOf(clients), locks: plan.clients / LOCK_EVERY }
  } finally {
    for (const { connections } of clients) connections[Symbol.dispose]()
  }
}

function clientOf(n: number, { clients }: Failover, urls: readonly string[]): Client {
  const services = clients / INSTANCES_EACH
  const inTurn = [...urls.slice(n % urls.length), ...urls.slice(0, n % urls.length)]
  return new Client(new MovingConnections(inTurn, addressOf(n)), {
    dialect: n % 2 === 0 ? NATIVE : CONSUL,
    instance: Math.floor(n / services) * SERVICES + (n % services),
    hasLock: n % LOCK_EVERY === 0,
    watched: Math.floor(n / INSTANCES_EACH),
    expected: INSTANCES_EACH,
  })
}

/** Waits until all nodes vote, so that two can go on. */
function leaderOf(nodes: readonly OurNode[]): Promise<OurNode> {
  return until('a node leads three voters', async () => {
    for (const node of nodes) {
      const answer = await fetch(`${node.url}${API_BASE}/cluster`)
      const { node: id, catalog } = (await answer.json()) as Cluster
      if (catalog?.leader === id && catalog.voters === nodes.length) return node
    }
    return undefined
  })
}

/** Waits until each client has sent further heartbeats, has renewed its session and watches, or until a loss. */
async function untilRenewed(
  clients: readonly Client[],
  count: number,
  timing: Timing,
): Promise<void> {
  for (const client of clients) client.resetCounts()
  const isServed = ({ heartbeats, renewals, isWatching }: Client): boolean =>
    heartbeats.count >= count && renewals.count > 0 && isWatching
  const withinMs = (count * timing.instanceTtlMs) / timing.renewalsPerTtl + SLACK_MS
  const isOver = (): true | undefined =>
    clients.every(isServed) || lossesOf(clients).length > 0 || undefined
  await until('all clients are served', isOver, { withinMs })
}

function outcomeOf(
  clients: readonly Client[],
  killedAtMs: number,
): Omit<Outcome, 'losses' | 'locks' | 'cpu'> {
  const servedAfterMs = clients
    .map(({ connections }) => connections.servedAgainAtMs - killedAtMs)
    .filter((afterMs) => afterMs > 0)
  invariant(servedAfterMs.length > 0, 'No client has moved to another node.')
  return {
    moved: servedAfterMs.length,
    servedAgainAfterMs: Math.max(...servedAfterMs),
    heartbeatWaitMaxMs: Math.max(...clients.map(({ heartbeats }) => heartbeats.waitMaxMs)),
    renewalWaitMaxMs: Math.max(...clients.map(({ renewals }) => renewals.waitMaxMs)),
  }
}

function lossesOf(clients: readonly Client[]): Loss[] {
  return clients.flatMap(({ losses }) => losses)
}

/** Rejects if a step takes so long that the cluster does not serve its clients. */
async function forEach(
  clients: readonly Client[],
  act: (client: Client) => Promise<void>,
): Promise<void> {
  const queue = clients.values()
  const worker = async (): Promise<void> => {
    for (const client of queue) await act(client)
  }
  using limit = new LinkedSignal()
  limit.limit(systemClock, STEP_WITHIN_MS, new Error('The clients are not served in time.'))
  await limit.race(Promise.all(Array.from({ length: AT_ONCE }, worker)))
}
