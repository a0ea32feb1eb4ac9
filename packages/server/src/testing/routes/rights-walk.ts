/**
 * Calls every route with and without the right that it requires.
 *
 * @module
 */

import { Agent, request as sendRequest, type IncomingMessage } from 'node:http'
import { Agent as TlsAgent } from 'node:https'
import { text as textOf } from 'node:stream/consumers'
import { AREAS, type Area, type Level } from '@rollcall/protocol'
import { createAuthority, until } from '@rollcall/runtime/testing'
import { expect, vi } from 'vitest'
import { CatalogCore } from '../../catalog/catalog-core.ts'
import { TABLE } from '../../operations/table.ts'
import {
  CALLERS,
  hashToken,
  parseAccessFile,
  parseTlsFiles,
  type AccessList,
} from '../../security/index.ts'
import { ACCEPTING_MEMBERS } from './accepting-members.ts'
import { DECLARED_CALLS, OTHER_CALLS, OPEN_ROUTES, type RouteCall } from './every-route.ts'
import { as, memoryAudit, setUpApp, setUpNacosGrpc, soon, type AppHarness } from '../index.ts'
import { fill, Sequence } from './sound-calls.ts'
import { MachineNames } from '../../fronts/dns/machine-names.ts'
import { ServiceRecords } from '../../fronts/dns/service-names.ts'

export const EVERY_ROUTE = [...DECLARED_CALLS, ...OTHER_CALLS]

/** The entry of each kind of principal in the access file. */
export const KINDS = {
  token: { tokens: [hashToken('token')] },
  certificate: { certificate: 'pay.example.org' },
  network: { networks: ['127.0.0.1/32'] },
  anonymous: {},
}
export type Kind = keyof typeof KINDS

const authority = await createAuthority()
const [server, client] = await Promise.all([
  authority.server(),
  authority.client('pay.example.org'),
])
const file = (text: string) => ({ option: '', path: '', text })
const files = parseTlsFiles({
  cert: file(server.cert),
  key: file(server.key),
  clientCa: file(authority.ca),
})

/** Names the request that hangs, which the timeout of the test would not. */
const SILENCE_MAX_MS = 10_000

function rowsOf(rules: object, before = ''): string[] {
  return Object.entries(rules).flatMap(([name, rule]: [string, object | string]) =>
    typeof rule === 'string' || 'area' in rule ? before + name : rowsOf(rule, `${before}${name}.`),
  )
}

/** Adds the rows that the fronts use to `used`. */
function recording<T extends object>(part: T, used: Set<string>, before = ''): T {
  return new Proxy(part, {
    get(target, name, receiver) {
      const value: unknown = Reflect.get(target, name, receiver)
      const path = before + String(name)
      if (!ROWS.some((row) => row.startsWith(`${path}.`))) used.add(path)
      else if (value) return recording(value, used, `${path}.`)
      return value
    },
  })
}

const ROWS = rowsOf(TABLE)

function accessOf(kind: Kind, areas: readonly Area[], may: Level): string {
  const rules = areas.map((area) => ({ area, prefix: '', may }))
  return JSON.stringify({
    principals: { [kind]: { ...KINDS[kind], policies: ['own'] } },
    policies: { own: rules },
  })
}

function stateOf({ plane, catalog, cluster }: AppHarness): string {
  return JSON.stringify([plane.stats(), plane.core.writes, catalog.catalog.status(), cluster.ids()])
}

interface Sent {
  readonly line: string
  readonly body: unknown
}

/** A node on a real port, and a client that is a principal of this kind. */
export async function setUp(kind: Kind) {
  const used = new Set<string>()
  const isTls = kind === 'certificate'
  const t = await setUpApp({
    fronts: 'all',
    token: 'root',
    access: accessOf(kind, [], 'none'),
    ...(isTls && { tls: { files: { current: files, onChange() {} }, allowsPlain: false } }),
    auditLog: memoryAudit(),
    catalogMembers: ACCEPTING_MEMBERS,
    observe: (operations) => recording(operations, used),
  })
  t.cluster.hidesOthers = true
  t.plane.registerSelf({ addresses: ['http://10.0.0.9:7070'] })
  // A replica on another machine, which a registration with the same id marks.
  await t.persistent.register({
    ref: { env: 'default', service: 'web', id: 'replica' },
    body: { addresses: [], persistent: true, foreign: 'consul {"id":"web","node":"10.0.0.8"}' },
    from: undefined,
  })
  const { port } = await t.listen()
  const to = {
    host: '127.0.0.1',
    port,
    protocol: isTls ? 'https:' : 'http:',
    agent: isTls
      ? new TlsAgent({ keepAlive: true, ca: authority.ca, ...client })
      : new Agent({ keepAlive: true }),
  }
  const lists = new Map<string, AccessList>()
  let slowCount = 0
  t.app.server.prependListener('request', () => (slowCount += 1))

  /** Keeps open requests, unlike a change of the file, so that later callers meet their state. */
  const grant = (areas: readonly Area[], may: Level) => {
    const text = accessOf(kind, areas, may)
    const current = lists.get(text) ?? parseAccessFile('access.yaml', text)
    lists.set(text, current)
    Object.assign(t.accessFile ?? {}, { current })
  }

  const send = async ({ line, body }: Sent, call: RouteCall, waits = false) => {
    const [method, path] = line.split(' ')
    const payload = typeof body === 'string' ? body : JSON.stringify(body)
    const headers = {
      ...(body !== undefined && { 'content-type': 'application/json' }),
      'content-length': Buffer.byteLength(payload ?? ''),
      ...(kind === 'token' && as('token').headers),
      ...call.headers,
    }
    const [slowBefore, waiting] = [slowCount, t.waiters.count]
    const request = sendRequest({ ...to, method, path, headers })
    request.on('error', () => {}).end(payload)
    let isAnswered = false
    const answered = new Promise<IncomingMessage>((resolve, reject) => {
      request.setTimeout(SILENCE_MAX_MS, () => {
        reject(new Error(`${line} has no answer.`))
      })
      request.once('response', (response) => {
        isAnswered = true
        resolve(response)
      })
    })
    const isWaiting = () => !isAnswered && t.waiters.count > waiting
    if (waits) await soon(`${line} waits`, () => isAnswered || isWaiting())
    const hasWaited = waits && isWaiting()
    if (hasWaited) await t.clock.advance(1_000)
    // A restore waits on the clock of the catalog.
    const isRestored = async () => {
      await t.catalog.clock.advance(10)
      return isAnswered || undefined
    }
    if (/^P.*\/restore$/.test(line)) await until('the restore ends', isRestored, { everyMs: 1 })
    const answer = await answered
    const isStream = answer.headers['content-type']?.startsWith('text/event-stream') === true
    if (isStream) answer.on('error', () => {}).resume()
    return {
      status: answer.statusCode ?? 0,
      text: isStream ? '' : await textOf(answer),
      hasWaited,
      isFast: slowCount === slowBefore,
      challenge: answer.headers['www-authenticate'],
    }
  }
  return Object.assign(t, { used, grant, send })
}

type Walker = Awaited<ReturnType<typeof setUp>>

/** Returns what is wrong with the answers to callers who lack the right. */
async function refusalFaults(t: Walker, kind: Kind, { sent, call }: Step): Promise<string[]> {
  const { name, areas, instead = [], may } = call
  if (OPEN_ROUTES.includes(name)) return []
  const lacking: (readonly [readonly Area[], Level])[] = areas.map((area) => [
    AREAS.filter((other) => other !== area && !instead.includes(other)),
    'write',
  ])
  lacking.push([[], 'none'])
  if (may === 'write') lacking.push([AREAS, 'read'])
  const faults: string[] = []
  for (const [granted, level] of lacking) {
    t.grant(granted, level)
    const before = stateOf(t)
    const { status, text, challenge } = await t.send(sent, call)
    const knowsNo401 = / \/(?:v1|nacos)\//.test(name)
    const isChallenged = kind === 'anonymous' && !knowsNo401
    const isRefused = isChallenged ? status === 401 && challenge !== undefined : status === 403
    // Without any right, an anonymous caller is asked for a token before the route.
    const namesRight =
      text.replaceAll('\\"', '"').includes(`principal "${kind}" may not `) ||
      (kind === 'anonymous' && (level === 'none' || knowsNo401))
    const who = `${sent.line} with ${level} in [${granted.join()}]`
    if (!isRefused || !namesRight) faults.push(`${who}: ${status} ${text.slice(0, 200)}`)
    if (stateOf(t) !== before) faults.push(`${who} has changed the node`)
  }
  return faults
}

interface Step {
  readonly sent: Sent
  readonly call: RouteCall
}

async function walk(t: Walker, kind: Kind) {
  const sequence = new Sequence(t)
  const faults: string[] = []
  const fast = new Set<string>()
  let lease = ''
  for (const call of EVERY_ROUTE) {
    const { name, areas, may, outcome, waits = false } = call
    if (call === OTHER_CALLS[0]) await fill(t)
    const sent = await sequence.prepare(name, { path: { lease }, ...call })
    // A read is refused after it was served, when its answer may be cached.
    if (may === 'write') faults.push(...(await refusalFaults(t, kind, { sent, call })))
    t.grant(areas.length > 0 ? areas : ['sentinel'], call.servedWith ?? may)
    const { status, text, isFast, hasWaited } = await t.send(sent, call, waits)
    const isServed =
      outcome === undefined ? status < 300 : status === outcome && hasWaited === waits
    if (!isServed) faults.push(`${sent.line} with its right: ${status} ${text.slice(0, 200)}`)
    else if (status < 300) await sequence.learn(name, text)
    if (name === 'POST /lease/grant') lease = text
    if (isFast) fast.add(name)
    if (may === 'read') faults.push(...(await refusalFaults(t, kind, { sent, call })))
  }
  return { faults, fast }
}

const SERVICE = { serviceName: 'grpc', instance: { ip: '10.0.0.5', port: 80 } }
const CONFIG = { group: 'G', dataId: 'grpc' }
const GRPC_CALLS: readonly (readonly [type: string, body: object, Area, Level])[] = [
  ['InstanceRequest', { ...SERVICE, type: 'registerInstance' }, 'services', 'write'],
  ['ServiceQueryRequest', SERVICE, 'services', 'read'],
  ['SubscribeServiceRequest', { ...SERVICE, subscribe: true }, 'services', 'read'],
  ['InstanceRequest', { ...SERVICE, type: 'deregisterInstance' }, 'services', 'write'],
  ['ConfigPublishRequest', { ...CONFIG, content: '1' }, 'keys', 'write'],
  ['ConfigQueryRequest', CONFIG, 'keys', 'read'],
  ['ConfigBatchListenRequest', { listen: true, configListenContexts: [CONFIG] }, 'keys', 'read'],
  ['ConfigRemoveRequest', CONFIG, 'keys', 'write'],
]

/** Makes each call of Nacos' gRPC port without its right, and then with only that. */
async function walkGrpc(t: Walker, kind: Kind): Promise<void> {
  await using grpc = await setUpNacosGrpc(t)
  const nacos = await grpc.connect({
    token: kind === 'token' ? 'token' : undefined,
    ...(kind === 'certificate' && { tls: { ca: authority.ca, ...client } }),
  })
  for (const [type, body, area, may] of GRPC_CALLS) {
    const others = AREAS.filter((other) => other !== area)
    t.grant(may === 'write' ? AREAS : others, may === 'write' ? 'read' : 'write')
    const before = stateOf(t)
    const refused = await nacos.call(type, { ...body })
    expect([type, refused.body['errorCode'], stateOf(t)]).toEqual([type, 403, before])
    t.grant([area], may)
    await nacos.ask(type, { ...body })
  }

  // Only a node without a majority has to compare an unknown MD5 again later.
  using _ = vi.spyOn(CatalogCore.prototype, 'isShared', 'get').mockReturnValue(true)
  t.grant(['keys'], 'read')
  t.catalog.engine.cutOff()
  await t.catalog.clock.advance(3_000)
  const configListenContexts = [{ dataId: 'orders', group: 'G', md5: 'unknown' }]
  await nacos.ask('ConfigBatchListenRequest', { listen: true, configListenContexts })
  t.catalog.engine.mend()
  await t.catalog.clock.advance(10_000)
}

/** Asks for a machine in two leaves by DNS and as Prometheus, and for a service by DNS, which the walk does not. */
async function askForMachines(t: Awaited<ReturnType<typeof setUp>>): Promise<void> {
  const { namespaces, machines } = t.catalog.catalog
  for (const name of ['one', 'two'])
    await namespaces.create('', { name, kind: 'leaf', match: '^both$' })
  await machines.register('both', {})
  await t.api('GET /prometheus/targets?kind=machines&port=1', as('root'))
  const operations = recording(t.operationsOf(CALLERS.root), t.used)
  const names = new MachineNames(1)
  names.machine(['none'], operations)
  names.namespace(['one'], operations)
  const name = { kind: 'service', head: ['none'], env: undefined, zone: undefined } as const
  new ServiceRecords({ ttl: 1, clock: t.clock }).find(name, { operations, domain: 'rollcall' })
  operations.catalog.machines.namesAt('10.0.0.1')
  operations.locations.hostAddresses.of('db.example.org', 4)
  await operations.locations.byAddress.servicesAt('10.0.0.1')
}

/** Reads a collect that lodastack's agent does not receive, since the walk has only complete ones. */
async function askForIncomplete(t: Awaited<ReturnType<typeof setUp>>): Promise<void> {
  const body = { properties: { name: 'incomplete' } }
  await t.api('POST /resources/collect?ns=one', { ...as('root'), body })
  await t.ask('GET /api/v1/agent/resource?ns=one.root&type=collect', as('root'))
}

/** A walk sends thousands of requests, which takes about 10 s on an idle machine. */
export const WALK_TIMEOUT_MS = 180_000

export async function expectRightsOnEveryRoute(kind: Kind): Promise<void> {
  await using t = await setUp(kind)
  const { faults, fast } = await walk(t, kind)
  expect.soft(faults).toEqual([])
  await walkGrpc(t, kind)
  await askForMachines(t)
  await askForIncomplete(t)
  // Under the default policy, only a request that names a data centre reads the names of the sites.
  await t.ask('GET /v1/status/leader?dc=west', as('root'))
  // Only different weights make `explain` ask who ignores them.
  for (const weight of [1, 2]) t.register({ service: 'weighted', id: `w${weight}` }, { weight })
  await t.ask('GET /registry/v1/explain?service=weighted', as('root'))
  expect.soft(ROWS.filter((row) => !t.used.has(row))).toEqual([])
  expect([...fast]).toEqual(
    expect.arrayContaining([
      'GET /registry/v1/services/{service}',
      'POST /registry/v1/heartbeats',
      'PUT /registry/v1/kv/{key}',
      'GET /v1/kv/{key}',
      'PUT /v1/kv/{key}',
      'GET /discovery/fetch',
      'POST /api/renew',
      'PUT /v1/agent/service/register',
      'PUT /v1/agent/check/pass/{id}',
      'POST /nacos/v1/ns/instance',
      'PUT /nacos/v1/ns/instance/beat',
      'GET /nacos/v1/ns/instance/list',
    ]),
  )
}
