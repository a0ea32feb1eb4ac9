/**
 * The frequent calls, as each client sends them, compared with the barest request and with a bare
 * `node:http` that answers with the same bytes.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'
import { invariant } from '@rollcall/runtime'
import { isSelected, type Bench, type Row, type Scenario } from '../suite/scenario.ts'
import { Leftovers } from '../tools/leftovers.ts'
import type { OurNode } from '../tools/our-node.ts'
import {
  ask,
  compare,
  startBare,
  underWrk,
  type Contest,
  type Load,
  type Rival,
  type Side,
} from './contest.ts'
import { INSTANCE, jsonCall, registration, sendEach, SERVICE, startNode } from './node.ts'
import {
  FORM_TYPE,
  newIds,
  requestOf,
  SERVICES,
  type Call,
  type Client,
  type Request,
} from './requests.ts'

/** A call, and how to see that the node has done it. */
interface Checked extends Call {
  readonly what: string
  /** Matches the body of a correct answer. */
  readonly answer: RegExp
  /** A metric that counts the call. */
  readonly counter?: string
  /** The instances in one request; by default one. */
  readonly each?: number
}

const INSTANCES = 10 * SERVICES
const BATCH = 1_000
const BULK_CONNECTIONS = 4
const RENEWED = 'rollcall_renewals_total{outcome="renewed"}'
const CREATED = 'rollcall_registrations_total{outcome="created"}'
const KEY = `${API_BASE}/kv/config/orders-{service}`
const APP = 'appid=orders-{service}&env=default'
const ITEM = { env: 'default', service: 'orders-{service}', id: 'i-{id}' }

export const READ: Checked = {
  what: 'read a service',
  method: 'GET',
  path: `${SERVICE}?status=up&env=default`,
  answer: /^\{"service":"orders-007"(.*?"id":"i-\d+007"){10}/,
}
const FETCH: Checked = {
  what: 'bilibili fetch',
  method: 'GET',
  path: `/discovery/fetch?${APP}&status=1`,
  answer: /^\{"code":0,(.*?"hostname":"i-\d+007"){10}/,
}
const RENEW: Checked = {
  what: 'renew',
  method: 'POST',
  path: `${INSTANCE}/heartbeat`,
  answer: /^$/,
  counter: RENEWED,
}
export const RENEW_BY_SDK: Checked = {
  ...RENEW,
  ...jsonCall('POST', `${API_BASE}/heartbeats`, { instances: [ITEM] }),
  answer: /"renewed":1,/,
}
const RENEW_BILIBILI: Checked = {
  ...RENEW,
  what: 'bilibili renew',
  path: '/discovery/renew',
  body: { type: FORM_TYPE, text: `${APP}&hostname=i-{id}&zone=default` },
  answer: /^\{"code":0,.*"hostname":"i-0+7"/,
}
const GET: Checked = { what: 'get a key', method: 'GET', path: KEY, answer: /^007x{253}$/ }
const REGISTER: Checked = {
  what: 'new registration',
  ...jsonCall('PUT', INSTANCE, registration()),
  answer: /"id":"i-\d+007".*"status":"up"/,
  counter: CREATED,
}
const METADATA = encodeURIComponent('{"region":"eu-west-1","shard":"7","commit":"9f8e7d6c5b4a"}')
const REGISTER_BILIBILI: Checked = {
  what: 'new registration of bilibili',
  method: 'POST',
  path: '/discovery/register',
  body: {
    type: FORM_TYPE,
    text: `addrs=http%3A%2F%2F10.0.3.17%3A8080&${APP}&hostname=i-{id}&metadata=${METADATA}&status=1&version=1.4.2&zone=default`,
  },
  answer: /^\{"code":0,/,
  counter: CREATED,
}
const REGISTER_IN_BULK: Checked = {
  what: 'register 1,000 in one request',
  ...jsonCall('PUT', `${API_BASE}/instances`, {
    instances: Array.from({ length: BATCH }, (_, at) => {
      const number = String(at).padStart(3, '0')
      return { service: `orders-${number}`, id: `i-{id}-${number}`, ...registration() }
    }),
  }),
  answer: /^\{/,
  counter: CREATED,
  each: BATCH,
}
const BAREST = requestOf('barest', { method: 'GET', path: SERVICE })
const CLIENTS = ['SDK', 'axios', 'Go', 'nginx'] as const

/** The rows of a scenario, by the ends of their names. */
type Cases = Readonly<Record<string, readonly [Client, Checked]>>

export const callScenarios: readonly Scenario[] = [
  {
    name: 'barest',
    about: 'read a service, with no query and no header but the token',
    run: barest,
  },
  frequent('read', { ...byAll(READ), bilibili: ['Go', FETCH] }),
  frequent('renew', {
    ...byAll(RENEW),
    sdk: ['SDK', RENEW_BY_SDK],
    bilibili: ['Go', RENEW_BILIBILI],
  }),
  frequent('get', byAll(GET)),
  registering('register-sdk', 'SDK', REGISTER),
  registering('register-bilibili', 'Go', REGISTER_BILIBILI),
  { name: 'register-bulk', about: REGISTER_IN_BULK.what, run: registerInBulk },
]

function byAll(call: Checked): Cases {
  return Object.fromEntries(CLIENTS.map((client) => [client.toLowerCase(), [client, call]]))
}

export async function filledNode(command: string, args?: readonly string[]): Promise<OurNode> {
  const node = await startNode(command, args)
  await sendEach(node, REGISTER, INSTANCES)
  const body = { type: 'application/octet-stream', text: `{service}${'x'.repeat(253)}` }
  await sendEach(node, { method: 'PUT', path: KEY, body }, SERVICES)
  return node
}

/** Returns the load with a request, after it has checked one answer. */
export async function loadOf(node: OurNode, request: Request, correct: RegExp): Promise<Load> {
  const answer = await ask(node, request, 7)
  invariant(correct.test(answer.text), `${request.path} got a wrong answer: ${answer.text}`)
  return { request, answer, ids: () => ({ first: 0, count: INSTANCES }) }
}

async function barestAt(bench: Bench, node: OurNode): Promise<Side> {
  return { ...underWrk(bench, node, await loadOf(node, BAREST, READ.answer)), warmUpSeconds: 2 }
}

/** Fails unless the node counts each call of a run, and returns the rate of instances. */
export function counted(node: OurNode, side: Side & { requests: number }, call: Checked): Side {
  const { counter, each = 1 } = call
  if (counter === undefined) return side
  const uncounted = async () => side.requests * each - (await node.sample(counter))
  return {
    pid: side.pid,
    async run(seconds) {
      const before = await uncounted()
      const rate = await side.run(seconds)
      const lost = (await uncounted()) - before
      invariant(lost <= 0, `${lost} calls were answered, but are missing in ${counter}.`)
      return rate * each
    },
  }
}

async function barest(bench: Bench): Promise<Row[]> {
  await using started = new Leftovers()
  const node = started.use(await filledNode(bench.command))
  const load = await loadOf(node, BAREST, READ.answer)
  const bare = started.use(await startBare(load.answer))
  const rivals: Rival[] = [{ name: 'node:http', side: underWrk(bench, bare, load) }]
  if (bench.baseline !== undefined) {
    const other = started.use(await filledNode(bench.baseline))
    rivals.push({ name: 'baseline', target: 1, side: await barestAt(bench, other) })
  }
  const ours = await barestAt(bench, node)
  return await compare(bench, { measure: 'read a service, barest request', ours, rivals })
}

/** All clients of a call use one node, whose compiled code must serve each of them. */
function frequent(name: string, cases: Cases): Scenario {
  const run = async (bench: Bench): Promise<Row[]> => {
    await using started = new Leftovers()
    const node = started.use(await filledNode(bench.command))
    const least = { name: 'barest', target: 0.8, side: await barestAt(bench, node) }
    const contests: Contest[] = []
    for (const [end, [client, call]] of Object.entries(cases)) {
      if (!isSelected(bench.only, `${name}-${end}`)) continue
      const load = await loadOf(node, requestOf(client, call), call.answer)
      const side = underWrk(bench, started.use(await startBare(load.answer)), load)
      const warmUpSeconds = contests.length === 0 ? 2 : 1
      contests.push({
        measure: `${call.what}, ${client}`,
        ours: { ...counted(node, underWrk(bench, node, load), call), warmUpSeconds },
        rivals: [least, { name: 'node:http', target: 1.2, side }],
      })
    }
    return await compare(bench, ...contests)
  }
  const parts = Object.keys(cases).map((end) => `${name}-${end}`)
  return { name, parts, about: parts.join(', '), run }
}

/** A load in which every request registers new instances. */
async function newInstances(node: OurNode, client: Client, call: Checked): Promise<Load> {
  return { ...(await loadOf(node, requestOf(client, call), call.answer)), ids: newIds() }
}

function registering(name: string, client: Client, call: Checked): Scenario {
  const measure = `${call.what}, ${client}`
  const run = async (bench: Bench): Promise<Row[]> => {
    await using node = await startNode(bench.command)
    const load = await newInstances(node, client, call)
    await using bare = await startBare(load.answer)
    const ours = { ...counted(node, underWrk(bench, node, load), call), warmUpSeconds: 3 }
    const rivals = [{ name: 'node:http', target: 0.8, side: underWrk(bench, bare, load) }]
    return await compare(bench, { measure, ours, rivals })
  }
  return { name, about: measure, run }
}

async function registerInBulk(bench: Bench): Promise<Row[]> {
  await using node = await startNode(bench.command)
  const many = await newInstances(node, 'SDK', REGISTER_IN_BULK)
  const single = underWrk(bench, node, await newInstances(node, 'SDK', REGISTER))
  const bulk = underWrk(bench, node, { ...many, connections: BULK_CONNECTIONS })
  const ours = { ...counted(node, bulk, REGISTER_IN_BULK), warmUpSeconds: 2 }
  const side = { ...counted(node, single, REGISTER), warmUpSeconds: 3 }
  const rivals = [{ name: 'single requests', target: 5, side }]
  const measure = `${REGISTER_IN_BULK.what}, SDK: instances`
  return await compare(bench, { measure, ours, rivals })
}
