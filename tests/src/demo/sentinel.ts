/**
 * An application with two stand-ins of Sentinel's clients, whose invented calls obey its flow rules.
 *
 * @module
 */

import { appendFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { RollcallClient } from '@rollcall/client'
import { systemClock } from '@rollcall/runtime'
import { SentinelStandIn } from '@rollcall/runtime/testing'
import { dayFileName, dayOf, type SumRow } from '../../../packages/sentinel/src/day-files.ts'
import { call } from '../support/http.ts'

const APP = 'checkout'
const SECONDS = 300
const HOUR_MS = 3_600_000
const DAY_MS = 24 * HOUR_MS
const HEARTBEAT_SECONDS = 10
const LIMIT = { resource: 'POST /orders', count: 60 }
const RESOURCES = [
  { resource: LIMIT.resource, calls: 50, responseMs: 42 },
  { resource: 'GET /cart', calls: 30, responseMs: 8 },
  { resource: 'PaymentClient#charge', calls: 8, responseMs: 180 },
]

export interface SentinelSample extends AsyncDisposable {
  readonly machines: readonly SentinelStandIn[]
}

export async function runSentinelSample(
  client: RollcallClient,
  url: string,
): Promise<SentinelSample> {
  const machines = await Promise.all([SentinelStandIn.open(), SentinelStandIn.open()])
  const report = () => Promise.allSettled(machines.map((one) => call(url + one.heartbeat(APP))))
  const secondNow = (): number => Math.floor(systemClock.wallMs() / 1_000)
  let next = secondNow() - SECONDS
  const count = (): void => {
    for (; next < secondNow(); next += 1) for (const one of machines) addSecond(one, next)
  }
  for (const machine of machines) {
    machine.resources = RESOURCES.map(({ resource }) => resource)
    machine.parents.set('PaymentClient#charge', LIMIT.resource)
    machine.rules.set('flow', [LIMIT])
    machine.rules.set('system', [{ highestCpuUsage: 0.9 }])
  }
  count()
  await report()
  await client.sentinel.putRules({ app: APP, kind: 'flow' }, [LIMIT])
  await client.sentinel.putRules({ app: APP, kind: 'degrade' }, [
    { resource: 'PaymentClient#charge', grade: 1, count: 0.5, timeWindow: 10 },
  ])
  const done = new AbortController()
  const running = (async () => {
    for (let turn = 1; await systemClock.sleep(1_000, done.signal); turn += 1) {
      count()
      if (turn % HEARTBEAT_SECONDS === 0) await report()
    }
  })()
  return {
    machines,
    async [Symbol.asyncDispose]() {
      done.abort()
      await running
      for (const machine of machines) await machine[Symbol.asyncDispose]()
    },
  }
}

/** Appends rows to the files of their days, as a fetcher does. */
export async function storeRows(folder: string, rows: readonly SumRow[]): Promise<void> {
  const texts = new Map<string, string>()
  for (const row of rows) {
    const name = dayFileName({ day: dayOf(Date.parse(row.time)), part: 0 })
    texts.set(name, `${texts.get(name) ?? ''}${JSON.stringify(row)}\n`)
  }
  for (const [name, text] of texts) await appendFile(join(folder, name), text)
}

/** Stores a week of invented calls with a daily rhythm, and adds to them until `signal` aborts. */
export async function keepSentinelSample(folder: string, signal: AbortSignal): Promise<void> {
  let next = Math.floor(systemClock.wallMs() / HOUR_MS) * HOUR_MS - 7 * DAY_MS
  do {
    const rows: SumRow[] = []
    for (const nowMs = systemClock.wallMs(); next < nowMs;) {
      // One row stands for many seconds, as many as the charts of its age allow.
      const seconds = nowMs - next > 2 * HOUR_MS ? 300 : 10
      rows.push(...rowsOf(next, seconds))
      next += 1_000 * seconds
    }
    await storeRows(folder, rows)
  } while (await systemClock.sleep(5_000, signal))
}

function rowsOf(atMs: number, seconds: number): SumRow[] {
  const daily = 0.9 - 0.55 * Math.cos((2 * Math.PI * atMs) / DAY_MS - 0.8)
  return RESOURCES.map(({ resource, calls, responseMs }, at) => {
    const load = daily * (1 + 0.08 * Math.sin(atMs / (9e5 + 2e5 * at)) + 0.03 * Math.sin(atMs))
    const wanted = Math.round(2 * calls * load * seconds)
    const pass = resource === LIMIT.resource ? Math.min(wanted, 2 * LIMIT.count * seconds) : wanted
    return {
      time: new Date(atMs).toISOString(),
      app: APP,
      resource,
      machines: 2,
      pass,
      block: wanted - pass,
      success: pass,
      exception: atMs % (29 * HOUR_MS) < HOUR_MS ? Math.floor(pass / 5) : 0,
      averageMs: Math.round(responseMs * Math.sqrt(load)),
    }
  })
}

function addSecond(machine: SentinelStandIn, second: number): void {
  const added = RESOURCES.map(({ resource, calls, responseMs }, at) => {
    const load = 1 + 0.5 * Math.sin(second / (25 + 9 * at)) + 0.05 * Math.sin(second * 1.7)
    const wanted = Math.round(calls * load)
    const rule = machine.rules.get('flow')?.find((one) => one['resource'] === resource)
    const passed = Math.min(wanted, Math.floor(Number(rule?.['count'] ?? wanted)))
    return {
      at: second * 1_000,
      resource,
      passed,
      blocked: wanted - passed,
      failed: second % 100 < 12 ? Math.floor(passed / 5) : 0,
      responseMs: Math.round(responseMs * Math.sqrt(load)),
    }
  })
  machine.seconds = [...machine.seconds, ...added].slice(-SECONDS * RESOURCES.length)
}
