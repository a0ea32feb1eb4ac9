/**
 * Machines of Sentinel that send a heartbeat every 10 s. After the first rules, a tenth of them hang.
 * It changes the rules several times, and reports when the last of the others had each change.
 *
 * @module
 */

import { API_BASE, type SentinelApp } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { SentinelStandIn, until } from '@rollcall/runtime/testing'
import { command, input, listen, report } from '../conversation.ts'

export interface MachinesInput {
  readonly url: string
  readonly count: number
}

export interface Arrivals {
  /** For each change, from its request to the last machine that answers. */
  readonly changesMs: readonly number[]
  /** The machines that the node shows as current at the end. */
  readonly current: number
}

const HANGING_EVERY = 10
const BEAT_EVERY_MS = 10_000
const BEATS_AT_ONCE = 20
const RULES = 20
const CHANGES = 5
/** No divisor of a period of the node, so that the changes meet different phases. */
const PAUSE_MS = 1_700
const never = new AbortController().signal

const { url, count } = input() as MachinesInput
const app = `${url}${API_BASE}/sentinel/apps/shop`

async function beat(machines: readonly SentinelStandIn[]): Promise<void> {
  const pauseMs = (BEAT_EVERY_MS * BEATS_AT_ONCE) / count
  for (let at = 0; ; at = (at + BEATS_AT_ONCE) % count) {
    const some = machines.slice(at, at + BEATS_AT_ONCE)
    const beats = some.map(async (one) => (await fetch(url + one.heartbeat('shop'))).text())
    await Promise.all([...beats, systemClock.sleep(pauseMs, never)])
  }
}

async function change(limit: number, machines: readonly SentinelStandIn[]): Promise<number> {
  const rules = Array.from({ length: RULES }, (_, at) => ({ resource: `/r${at}`, count: limit }))
  const arrived = machines.map(
    (machine) =>
      new Promise<void>((resolve) => {
        machine.onRules = (_, [first]) => {
          if (first?.['count'] === limit) resolve()
        }
      }),
  )
  const sinceMs = systemClock.monotonicMs()
  const request = { method: 'PUT', headers: { 'content-type': 'application/json' } }
  const answer = await fetch(`${app}/rules/flow`, { ...request, body: JSON.stringify({ rules }) })
  if (!answer.ok) throw new Error(`The node has refused the rules: ${await answer.text()}`)
  await Promise.all(arrived)
  return systemClock.monotonicMs() - sinceMs
}

async function current(): Promise<number> {
  const { machines } = (await (await fetch(app)).json()) as SentinelApp
  return machines.filter(({ delivery }) => delivery === 'current').length
}

listen()
const all = await Promise.all(Array.from({ length: count }, () => SentinelStandIn.open()))
void beat(all)
await change(0, all)
await until('all are current', async () => (await current()) === count || undefined)
const answering = all.filter((_, at) => at % HANGING_EVERY !== 0)
for (const [at, machine] of all.entries()) if (at % HANGING_EVERY === 0) machine.behavior = 'hang'
const changesMs: number[] = []
for (let limit = 1; limit <= CHANGES; limit += 1) {
  changesMs.push(await change(limit, answering))
  await systemClock.sleep(PAUSE_MS, never)
}
report('arrivals', { changesMs, current: await current() } satisfies Arrivals)
await command('end')
