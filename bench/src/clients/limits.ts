/**
 * What the limits of principals cost, and what a principal at its limits leaves to the others.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { API_BASE } from '@rollcall/protocol'
import { invariant } from '@rollcall/runtime'
import { Connection, type HttpRequest } from '../drivers/connections/connection.ts'
import { CONNECTIONS, leaveMeasuredCore } from '../suite/measures.ts'
import type { Bench, Row, Scenario } from '../suite/scenario.ts'
import type { OurNode } from '../tools/our-node.ts'
import { temporaryFolder } from '../tools/temporary-folder.ts'
import { counted, filledNode, loadOf, READ, RENEW_BY_SDK } from './calls.ts'
import { compare, underWrk, type Contest, type Side } from './contest.ts'
import { registration } from './node.ts'
import { JSON_TYPE, requestOf } from './requests.ts'
import { accessText, ofTeams, TEAM_TOKEN } from './secured.ts'

const LIMITS = { instances: 5_000, keyBytes: '100MiB', writesPerSecond: 200, watchers: 2_000 }
const LOOP_TOKEN = 'token-of-the-loop'
const LOOP = {
  tokens: [`sha256:${createHash('sha256').update(LOOP_TOKEN).digest('hex')}`],
  policies: ['loop'],
  limits: { ...LIMITS, instances: 100, keyBytes: '10KiB' },
}
const LOOP_RULES = ['services', 'keys'].map((area) => ({ area, prefix: 'loop', may: 'write' }))

export const limitScenarios: readonly Scenario[] = [
  { name: 'limits', about: '1,000 principals with all four limits, beside none', run: limits },
  { name: 'crowding', about: 'the others, while a principal writes in a loop', run: crowding },
]

async function limits(bench: Bench): Promise<Row[]> {
  await using folder = await temporaryFolder()
  await using limited = await nodeWith(bench, join(folder.path, 'limits.json'), true)
  await using free = await nodeWith(bench, join(folder.path, 'free.json'), false)
  const contests: Contest[] = []
  for (const call of [READ, RENEW_BY_SDK]) {
    contests.push({
      measure: `${call.what}, SDK, 1,000 principals with limits`,
      ours: await teamsAt(bench, limited, call),
      rivals: [{ name: 'no limits', target: 0.9, side: await teamsAt(bench, free, call) }],
    })
  }
  return await compare(bench, ...contests)
}

async function crowding(bench: Bench): Promise<Row[]> {
  leaveMeasuredCore()
  await using folder = await temporaryFolder()
  await using node = await nodeWith(bench, join(folder.path, 'limits.json'), true)
  const contests: Contest[] = []
  for (const call of [READ, RENEW_BY_SDK]) {
    const alone = await teamsAt(bench, node, call)
    const run = async (seconds: number): Promise<number> => {
      await using _loop = await startLoop(node)
      return await alone.run(seconds)
    }
    contests.push({
      measure: `${call.what}, SDK, while a principal writes at its limits`,
      ours: { ...alone, run },
      rivals: [{ name: 'without it', target: 0.8, side: alone }],
    })
  }
  return await compare(bench, ...contests)
}

async function nodeWith(bench: Bench, path: string, hasLimits: boolean): Promise<OurNode> {
  const { principals, policies } = JSON.parse(accessText(TEAM_TOKEN)) as Record<
    'principals' | 'policies',
    Record<string, object>
  >
  if (hasLimits) for (const one of Object.values(principals)) Object.assign(one, { limits: LIMITS })
  const file = {
    principals: { ...principals, ...(hasLimits && { loop: LOOP }) },
    policies: { ...policies, loop: LOOP_RULES },
  }
  await writeFile(path, JSON.stringify(file))
  return await filledNode(bench.command, ['--access', path])
}

async function teamsAt(bench: Bench, node: OurNode, call: typeof READ): Promise<Side> {
  const load = await loadOf(node, ofTeams(requestOf('SDK', call)), call.answer)
  return { ...counted(node, underWrk(bench, node, load), call), warmUpSeconds: 2 }
}

/** Writes without a pause on each connection, whatever the answer is. Resolves once each was refused. */
async function startLoop({ url }: OurNode): Promise<AsyncDisposable> {
  const stop = new AbortController()
  const loops: Promise<void>[] = []
  const loop = async (client: number, onRefused: () => void): Promise<void> => {
    const connection = new Connection(url)
    for (let n = client; !stop.signal.aborted; n += 1) {
      const { status } = await connection.send(writeOf(n, `${client}-${n}`))
      invariant([200, 201, 413, 429].includes(status), `The loop got the status ${status}.`)
      if (status >= 400) onRefused()
    }
    connection.close()
  }
  const refusals = Array.from(
    { length: CONNECTIONS },
    (_, client) => new Promise<void>((resolve) => void loops.push(loop(client, resolve))),
  )
  await Promise.race([Promise.all(refusals), ...loops])
  return {
    async [Symbol.asyncDispose]() {
      stop.abort()
      await Promise.all(loops)
    },
  }
}

/** In turn a new instance, a new key, and the same key again, which only the rate limits. */
function writeOf(n: number, id: string): HttpRequest {
  const paths = [`services/loop/instances/${id}`, `kv/loop/${id}`, 'kv/loop']
  return {
    method: 'PUT',
    path: `${API_BASE}/${paths[n % paths.length]}`,
    headers: `Authorization: Bearer ${LOOP_TOKEN}\r\nContent-Type: ${JSON_TYPE}\r\n`,
    body: JSON.stringify(registration()),
  }
}
