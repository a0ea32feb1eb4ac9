/**
 * What the tokens of an issuer cost, and how long a flood of wrong ones delays a heartbeat.
 *
 * @module
 */

import { randomUUID } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { invariant, systemClock } from '@rollcall/runtime'
import { newKey, TestIssuer } from '@rollcall/server/testing'
import { Connection } from '../drivers/connections/connection.ts'
import { CONNECTIONS, leaveMeasuredCore } from '../suite/measures.ts'
import { atMost, DRIVER_CORE, type Bench, type Row, type Scenario } from '../suite/scenario.ts'
import { Leftovers } from '../tools/leftovers.ts'
import type { OurNode } from '../tools/our-node.ts'
import { temporaryFolder } from '../tools/temporary-folder.ts'
import { runWrk } from '../tools/wrk.ts'
import { counted, filledNode, loadOf, READ, RENEW_BY_SDK } from './calls.ts'
import { compare, underWrk, type Contest } from './contest.ts'
import { INSTANCE } from './node.ts'
import { filled, luaOf, requestOf, SERVICES, TOKEN, type Call, type Request } from './requests.ts'
import { POLICY } from './secured.ts'

const ALGORITHM = 'RS256'
const LATE_MAX_MS = 50
const FLOOD_SECONDS = 10
const PROBE_EVERY_MS = 2

export const issuerScenarios: readonly Scenario[] = [
  { name: 'jwt', about: '1,000 different JWTs, beside one static token', run: jwt },
  { name: 'wrong-signatures', about: 'heartbeats during a flood of wrong JWTs', run: flood },
]

async function jwt(bench: Bench): Promise<Row[]> {
  await using started = new Leftovers()
  const { node, issuer } = await startWithIssuer(bench, started)
  const plain = started.use(await filledNode(bench.command))
  const tokens = await podTokens(issuer)
  const contests: Contest[] = []
  for (const call of [READ, RENEW_BY_SDK]) {
    const ours = underWrk(bench, node, await loadOf(node, withTokens(call, tokens), call.answer))
    const theirs = underWrk(bench, plain, await loadOf(plain, requestOf('SDK', call), call.answer))
    const side = { ...counted(plain, theirs, call), warmUpSeconds: 2 }
    contests.push({
      measure: `${call.what}, SDK, 1,000 JWTs of ${tokens[0]?.length} characters`,
      ours: { ...counted(node, ours, call), warmUpSeconds: 3 },
      rivals: [{ name: 'one token', target: 0.9, side }],
    })
  }
  return await compare(bench, ...contests)
}

async function flood(bench: Bench): Promise<Row[]> {
  leaveMeasuredCore()
  await using started = new Leftovers()
  const { node, issuer } = await startWithIssuer(bench, started)
  const [valid] = await podTokens(issuer)
  const wrong = await podTokens(issuer, await newKey('first', ALGORITHM))
  const path = filled(`${INSTANCE}/heartbeat`, 0)
  const heartbeat = { method: 'POST', path, headers: `Authorization: Bearer ${valid}\r\n` }
  const probe = new Connection(node.url)
  const beat = async (): Promise<number> => {
    const sentAtMs = systemClock.monotonicMs()
    const { status } = await probe.send(heartbeat)
    invariant(status === 204, `A heartbeat was answered with ${status}.`)
    return systemClock.monotonicMs() - sentAtMs
  }
  await beat()
  const flooding = runWrk({
    program: bench.tools.wrk,
    env: bench.tools.env,
    core: DRIVER_CORE,
    url: node.url,
    connections: CONNECTIONS,
    seconds: FLOOD_SECONDS,
    script: luaOf(withTokens(READ, wrong), { first: 0, count: SERVICES }),
    isRefused: true,
  })
  let lateMs = 0
  while (!(await Promise.race([flooding, sleep(PROBE_EVERY_MS)]))) {
    lateMs = Math.max(lateMs, await beat())
  }
  probe.close()
  const details = { refusedPerSecond: (await flooding).perSecond }
  const measure = 'a flood of wrong signatures: longest wait of a heartbeat'
  return [{ ...atMost(lateMs, LATE_MAX_MS, ' ms'), measure, details }]
}

/** Each service has a principal with 10 rules, which its service account selects. */
async function startWithIssuer(
  bench: Bench,
  started: Leftovers,
): Promise<{ readonly node: OurNode; readonly issuer: TestIssuer }> {
  const issuer = started.use(await TestIssuer.start(ALGORITHM))
  const each = (value: unknown): string => {
    const entry = `"team-{service}": ${JSON.stringify(value)}`
    return Array.from({ length: SERVICES }, (_, n) => filled(entry, n)).join(',\n')
  }
  const claims = { issuer: 'k8s', sub: 'system:serviceaccount:shop:orders-{service}' }
  const file = join(started.use(await temporaryFolder()).path, 'access.json')
  await writeFile(
    file,
    `{ "issuers": { "k8s": { "url": "${issuer.url}", "audience": "rollcall" } },
"principals": { ${each({ claims, policies: 'team-{service}' })} }, "policies": { ${each(POLICY)} } }`,
  )
  return { issuer, node: started.use(await filledNode(bench.command, ['--access', file])) }
}

/** With the claims that Kubernetes gives to a pod. */
function podTokens(issuer: TestIssuer, key = issuer.keys[0]): Promise<string[]> {
  const tokens = Array.from({ length: SERVICES }, (_, n) => {
    const name = filled('orders-{service}', n)
    const pod = { name: `${name}-7d4b9c6f5-x2x8k`, uid: randomUUID() }
    const details = { namespace: 'shop', pod, serviceaccount: { name, uid: randomUUID() } }
    const sub = `system:serviceaccount:shop:${name}`
    return issuer.sign({ sub, jti: randomUUID(), 'kubernetes.io': details }, key)
  })
  return Promise.all(tokens)
}

function withTokens(call: Call, tokens: readonly string[]): Request {
  const request = requestOf('SDK', call)
  const headers = request.headers.map(
    ([name, value]) => [name, value.replace(TOKEN, '{token}')] as const,
  )
  return { ...request, headers, tokens }
}
