/**
 * The cost of noting consumers: a node beside one that notes none, with 10,000 different callers.
 *
 * @module
 */

import { HEADERS, type ServiceConsumers } from '@rollcall/protocol'
import { invariant } from '@rollcall/runtime'
import { atMost, MEASURED_CORE, type Bench, type Row, type Scenario } from '../suite/scenario.ts'
import { startOurNode, type OurNode } from '../tools/our-node.ts'
import { ask, cpuUsTogether, median, underWrk } from './contest.ts'
import { INSTANCE, jsonCall, registration, sendEach, SERVICE } from './node.ts'
import { requestOf, SERVICES, TOKEN, type Request } from './requests.ts'

const CALLERS = 10_000
const COST_MAX_PERCENT = 5
const WARM_UP_SECONDS = 6
/** CPU time has a resolution of 10 ms. */
const SECONDS_MIN = 4

const READ = { method: 'GET', path: `${SERVICE}?status=up&env=default` }
const FROM = ['x-forwarded-for', '{ip}'] as const

export const consumerScenarios: readonly Scenario[] = [
  { name: 'consumers', about: 'the cost of noting 10,000 different callers', run: consumers },
]

async function consumers(bench: Bench): Promise<Row[]> {
  await using noting = await startFilled(bench, {})
  await using plain = await startFilled(bench, { ROLLCALL_LIMITS_CONSUMERS_MAX: '0' })
  const [bare, sdk] = [requestOf('barest', READ), requestOf('SDK', READ)]
  const requests: Readonly<Record<string, Request>> = {
    'barest request': { ...bare, headers: [...bare.headers, FROM] },
    SDK: { ...sdk, headers: [...sdk.headers, FROM, [HEADERS.consumer, 'billing-{service}']] },
  }
  const rows: Row[] = []
  for (const [client, request] of Object.entries(requests)) {
    const measure = `reads lost by noting 10,000 callers, ${client}`
    rows.push({ ...(await costOf(bench, [noting, plain], request)), measure })
  }
  const listing = requestOf('SDK', { method: 'GET', path: `${SERVICE}/consumers` })
  const { total } = JSON.parse((await ask(noting, listing, 7)).text) as ServiceConsumers
  invariant(total === (rows.length * CALLERS) / SERVICES, `A service has ${total} consumers.`)
  return rows
}

async function startFilled({ command }: Bench, env: Record<string, string>): Promise<OurNode> {
  const args = ['--trusted-proxies', '127.0.0.1']
  const node = await startOurNode({
    core: MEASURED_CORE,
    command,
    args,
    env,
    token: TOKEN,
    collects: false,
  })
  await sendEach(node, jsonCall('PUT', INSTANCE, registration()), CALLERS)
  return node
}

async function costOf(
  bench: Bench,
  nodes: readonly [OurNode, OurNode],
  request: Request,
): Promise<Omit<Row, 'measure'>> {
  const answer = await ask(nodes[0], request, 0)
  const ids = () => ({ first: 0, count: CALLERS })
  const sides = nodes.map((node) => underWrk(bench, node, { request, answer, ids }))
  await cpuUsTogether(sides, WARM_UP_SECONDS)
  const rounds: number[][] = []
  while (rounds.length < bench.rounds)
    rounds.push(await cpuUsTogether(sides, Math.max(bench.seconds, SECONDS_MIN)))
  const percents = rounds.map(([noting = 0, plain = 0]) => 100 * (1 - plain / noting))
  const details = {
    cpuUsEach: median(rounds.map(([noting = 0]) => noting)),
    cpuUsEachWithout: median(rounds.map(([, plain = 0]) => plain)),
    rounds: percents.map((one) => one.toFixed(1)).join(' '),
  }
  return { ...atMost(median(percents), COST_MAX_PERCENT, ' %'), details }
}
