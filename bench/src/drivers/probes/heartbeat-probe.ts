/**
 * Driver: changes instances at a fixed rate, and sends one heartbeat after the other. At each command
 * it reports the longest wait for a heartbeat since the previous one.
 *
 * @module
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { API_BASE } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { TOKEN } from '../../clients/requests.ts'
import { batchOf, pathOf, type Workload } from '../../instances/workload.ts'
import { Connection } from '../connections/connection.ts'
import { commands, input, report } from '../conversation.ts'

export interface Probing {
  readonly url: string
  readonly workload: Workload
  readonly instances: number
  readonly changesPerSecond: number
}

export interface Delays {
  readonly delayMaxMs: number
  /** How late the probe itself woke up. If that is near the delay, the machine was busy. */
  readonly probeLateMaxMs: number
  /** Since the start. */
  readonly changes: number
}

const PAUSE_MS = 2
/** A prime, which spreads the changes over all lists. */
const STEP = 7_919
const HEADERS = `authorization: Bearer ${TOKEN}\r\ncontent-type: application/json\r\n`

const { url, workload, instances, changesPerSecond } = input() as Probing
let delayMaxMs = 0
let probeLateMaxMs = 0
let changes = 0
let beating: Promise<void> = Promise.resolve()

void keepBeating()
void keepChanging()
for await (const _ of commands()) {
  await beating
  report('delays', { delayMaxMs, probeLateMaxMs, changes } satisfies Delays)
  delayMaxMs = 0
  probeLateMaxMs = 0
}
process.exit(0)

async function keepBeating(): Promise<void> {
  const connection = new Connection(url)
  const body = batchOf(workload, 0, 1)
  const request = { method: 'POST', path: `${API_BASE}/heartbeats`, headers: HEADERS, body }
  const beat = async (): Promise<void> => {
    const sentAtMs = systemClock.monotonicMs()
    const answer = await connection.send(request)
    delayMaxMs = Math.max(delayMaxMs, systemClock.monotonicMs() - sentAtMs)
    if (!answer.body.includes('"renewed":1,')) throw new Error(String(answer.body))
  }
  for (;;) {
    beating = beat()
    await beating
    const dueAtMs = systemClock.monotonicMs() + PAUSE_MS
    await sleep(PAUSE_MS)
    probeLateMaxMs = Math.max(probeLateMaxMs, systemClock.monotonicMs() - dueAtMs)
  }
}

/** An instance gets another host and version, and every second one goes down, so that each list changes. */
async function keepChanging(): Promise<void> {
  const connection = new Connection(url)
  const sinceMs = systemClock.monotonicMs()
  for (; ; changes += 1) {
    const earlyMs = sinceMs + (changes * 1_000) / changesPerSecond - systemClock.monotonicMs()
    if (earlyMs > 0) await sleep(earlyMs)
    const body = JSON.stringify({
      addresses: [`http://10.9.${(changes >> 8) & 255}.${changes & 255}:8080`],
      version: `2.0.${changes}`,
      status: changes % 2 === 0 ? 'up' : 'down',
      ttlMs: workload.ttlMs,
    })
    const path = pathOf(workload, (changes * STEP) % instances)
    const answer = await connection.send({ method: 'PUT', path, headers: HEADERS, body })
    if (answer.status >= 300) throw new Error(String(answer.body))
  }
}
