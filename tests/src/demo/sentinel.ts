/**
 * An application with two stand-ins of Sentinel's clients, whose invented calls obey its flow rules.
 *
 * @module
 */

import type { RollcallClient } from '@rollcall/client'
import { systemClock } from '@rollcall/runtime'
import { SentinelStandIn } from '@rollcall/runtime/testing'
import { call } from '../support/http.ts'

const APP = 'checkout'
const SECONDS = 300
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
