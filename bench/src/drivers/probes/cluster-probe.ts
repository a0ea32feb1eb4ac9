/**
 * Driver: sends one heartbeat after the other to each of several nodes. At each command it reports the
 * longest wait for a successful answer since the previous one.
 *
 * @module
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { API_BASE } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { batchOf, type Workload } from '../../instances/workload.ts'
import { Connection } from '../connections/connection.ts'
import { commands, input, report } from '../conversation.ts'

export interface ClusterProbing {
  readonly urls: readonly string[]
  readonly workload: Workload
}

export interface ClusterWaits {
  readonly waitMaxMs: number
  /** How late the probe itself woke up. If that is near the wait, the machine was busy. */
  readonly probeLateMaxMs: number
}

const PAUSE_MS = 50

const { urls, workload } = input() as ClusterProbing
let waitMaxMs = 0
let probeLateMaxMs = 0

for (const url of urls) void keepBeating(url)
report('started', true)
for await (const _ of commands()) {
  report('waits', { waitMaxMs, probeLateMaxMs } satisfies ClusterWaits)
  waitMaxMs = 0
  probeLateMaxMs = 0
}
process.exit(0)

/** A node that is down or not ready does not count, since its clients use another one. */
async function keepBeating(url: string): Promise<void> {
  const connection = new Connection(url)
  const body = batchOf(workload, 0, 1)
  for (;;) {
    const sentAtMs = systemClock.monotonicMs()
    const answer = await connection.request('POST', `${API_BASE}/heartbeats`, body).catch(() => {})
    const answeredAtMs = systemClock.monotonicMs()
    if (answer?.status === 200) waitMaxMs = Math.max(waitMaxMs, answeredAtMs - sentAtMs)
    await sleep(PAUSE_MS)
    probeLateMaxMs = Math.max(probeLateMaxMs, systemClock.monotonicMs() - answeredAtMs - PAUSE_MS)
  }
}
