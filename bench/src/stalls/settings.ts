/**
 * How long the commands for settings delay a heartbeat on a node with 100,000 keys.
 *
 * @module
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { API_BASE } from '@rollcall/protocol'
import { invariant, systemClock } from '@rollcall/runtime'
import { Child } from '@rollcall/runtime/testing'
import { ask } from '../clients/contest.ts'
import { jsonCall, startNode } from '../clients/node.ts'
import { requestOf, TOKEN } from '../clients/requests.ts'
import { leaveMeasuredCore } from '../suite/measures.ts'
import { atMost, DRIVER_CORE, type Bench, type Row, type Scenario } from '../suite/scenario.ts'
import type { OurNode } from '../tools/our-node.ts'
import { peakMiB } from '../tools/resident-memory.ts'
import { numberText } from '../tools/table.ts'
import { fill, workloadOf } from './fill.ts'
import { Probe } from './probe.ts'

const SIZE = { instances: 5_000, services: 500, keys: 90_000, files: 10_000 }
const QUICK = { ...SIZE, keys: 2_000, files: 500 }
const DELAY_MAX_MS = 50
const FILES_EACH_TXN = 250

export const settingScenarios: readonly Scenario[] = [
  {
    name: 'settings',
    about: 'the longest delay of a heartbeat during a command on keys',
    run: measure,
  },
]

/** About 100 bytes for each section. */
function yamlOf(sections: number, host: number): string {
  const section = (at: number): string =>
    `source-${at}:\n  url: jdbc:mysql://db-${host}:3306/orders\n  user: \${DB_USER:shop}\n  pool:\n    size: ${at % 50}\n`
  return Array.from({ length: sections }, (_, at) => section(at)).join('')
}

async function putFiles(node: OurNode, count: number): Promise<void> {
  for (let first = 0; first < count; first += FILES_EACH_TXN) {
    const then = Array.from({ length: FILES_EACH_TXN }, (_, at) => ({
      put: { key: `nacos/dev/G/app-${first + at}.yaml`, valueBase64: btoa(yamlOf(10, first + at)) },
    }))
    await ask(node, requestOf('SDK', jsonCall('POST', `${API_BASE}/txn`, { then })), 0)
  }
}

async function measure(bench: Bench): Promise<Row[]> {
  leaveMeasuredCore()
  const size = bench.quick ? QUICK : SIZE
  await using node = await startNode(bench.command)
  await fill(node, size)
  await putFiles(node, size.files)
  const { url } = node
  const { instances } = size
  await using probe = new Probe({
    url,
    workload: workloadOf(size),
    instances,
    changesPerSecond: 100,
  })
  const kv = (line: string) => async (): Promise<void> => {
    const env = { ROLLCALL_SERVER: url, ROLLCALL_TOKEN: TOKEN }
    const args = [bench.command, 'kv', ...line.split(' ')]
    await using child = new Child({ args, env, core: DRIVER_CORE })
    await child.succeed()
  }
  const putLarge = async (): Promise<void> => {
    const request = { method: 'PUT', headers: { authorization: `Bearer ${TOKEN}` } }
    const body = yamlOf(10_000, 1)
    const answer = await fetch(`${url}${API_BASE}/kv/nacos/prod/G/large.yaml`, { ...request, body })
    invariant(answer.ok, await answer.text())
  }
  await kv('syntax set nacos/prod/')()
  // The probe compiles its own code first.
  await probe.during(() => sleep(1_000))
  const acts = {
    'no request': () => sleep(3_000),
    'a search in all values': kv('search db-77:'),
    [`a copy of ${size.files} files`]: kv('copy --prefix nacos/dev/ nacos/test/'),
    'the same with a rule of syntax': kv('copy --prefix nacos/dev/ nacos/prod/'),
    'a move of these files': kv('move --prefix nacos/test/ nacos/stage/'),
    'a put of 1 MB of YAML with a rule': putLarge,
  }
  const rows: Row[] = []
  for (const [what, act] of Object.entries(acts)) {
    const { delayMaxMs, probeLateMaxMs, result } = await probe.during(async () => {
      const startMs = systemClock.monotonicMs()
      await act()
      return (systemClock.monotonicMs() - startMs) / 1_000
    })
    const details = { probeLateMaxMs, peakMiB: peakMiB(node.pid) }
    const notes = [`took ${numberText(result)} s`]
    rows.push({ measure: what, ...atMost(delayMaxMs, DELAY_MAX_MS, ' ms'), notes, details })
  }
  return rows
}
