/**
 * Driver: registers instances in bulk at several nodes in turn, and keeps renewing them in bulk. A batch
 * moves to the next node when its node fails. It reports `registered` once, and then answers the commands
 * `renewals` and `change`.
 *
 * @module
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { API_BASE } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { batchOf, registrationsOf, type Workload } from '../../instances/workload.ts'
import { Connection } from '../connections/connection.ts'
import { commands, input, report } from '../conversation.ts'

export interface Fleet {
  readonly urls: readonly string[]
  readonly workload: Workload
  /** A multiple of 1,000. */
  readonly count: number
}

export interface FleetRenewals {
  /** Renewals of instances that a ready node did not know. */
  readonly missing: number
  /** The greatest delay of a batch beyond its interval. */
  readonly lateMaxMs: number
}

interface Batch {
  /** The number of its first instance. */
  readonly first: number
  /** The index of the node that it uses. */
  node: number
}

interface HeartbeatTally {
  readonly missing: readonly unknown[]
}

const BATCH_SIZE = 1_000
const CHANGED_PER_BATCH = 10
const RENEWALS_PER_TTL = 3
const RETRY_AFTER_MS = 100

const { urls, workload, count } = input() as Fleet
const idle = urls.map((): Connection[] => [])
const everyMs = workload.ttlMs / RENEWALS_PER_TTL
const startMs = systemClock.monotonicMs()
let nextFirst = 0
let missing = 0
let lateMaxMs = 0

await Promise.all(urls.map(() => registerBatches()))
report('registered', { seconds: (systemClock.monotonicMs() - startMs) / 1_000 })
for await (const command of commands()) {
  if (command === 'change') await changeSome()
  report(command, { missing, lateMaxMs } satisfies FleetRenewals)
}
process.exit(0)

async function registerBatches(): Promise<void> {
  while (nextFirst < count) {
    const batch = { first: nextFirst, node: (nextFirst / BATCH_SIZE) % urls.length }
    nextFirst += BATCH_SIZE
    const body = registrationsOf(workload, batch.first, BATCH_SIZE)
    const answer = await send(batch, { method: 'PUT', path: '/instances', body })
    if (!answer.startsWith('{"refused":0,')) throw new Error(answer.slice(0, 1_000))
    void keepRenewing(batch)
  }
}

/** Registers the first instances of each batch again, with another content. */
async function changeSome(): Promise<void> {
  const changed = { ...workload, ttlMs: workload.ttlMs + 1_000 }
  for (let first = 0; first < count; first += BATCH_SIZE) {
    const body = registrationsOf(changed, first, CHANGED_PER_BATCH)
    await send({ first, node: 0 }, { method: 'PUT', path: '/instances', body })
  }
}

/** The batches are spread evenly over the interval, however fast they were registered. */
async function keepRenewing(batch: Batch): Promise<void> {
  const body = batchOf(workload, batch.first, BATCH_SIZE)
  let dueMs = startMs + (batch.first / count) * everyMs
  while (dueMs < systemClock.monotonicMs()) dueMs += everyMs
  for (; ; dueMs += everyMs) {
    await sleep(Math.max(0, dueMs - systemClock.monotonicMs()))
    const answer = await send(batch, { method: 'POST', path: '/heartbeats', body })
    lateMaxMs = Math.max(lateMaxMs, systemClock.monotonicMs() - dueMs)
    missing += (JSON.parse(answer) as HeartbeatTally).missing.length
  }
}

/** Returns the body of the first successful answer. */
async function send(
  batch: Batch,
  { method, path, body }: Readonly<Record<'method' | 'path' | 'body', string>>,
): Promise<string> {
  for (;;) {
    const { node } = batch
    const connection = idle[node]?.pop() ?? new Connection(urls[node] ?? '')
    const answer = await connection.request(method, API_BASE + path, body).catch(() => undefined)
    const text = answer?.body.toString() ?? ''
    idle[node]?.push(connection)
    if (answer?.status === 200) return text
    if (answer && answer.status !== 503) throw new Error(`${method} ${path} has failed: ${text}`)
    batch.node = (node + 1) % urls.length
    await sleep(RETRY_AFTER_MS)
  }
}
