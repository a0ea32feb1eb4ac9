import { once } from 'node:events'
import { createServer } from 'node:http'
import { connect, type AddressInfo } from 'node:net'
import { API_BASE } from '@rollcall/protocol'
import { seededRandom, silentLog, start } from '@rollcall/runtime'
import { NODE_LIMITS } from '../../testing/security/access.ts'
import { expect, onTestFinished, test } from 'vitest'
import { setUpCatalog } from '../../testing/catalog/catalog-harness.ts'
import { setUpApp, setUpPlane, soon } from '../../testing/index.ts'
import { LinkedShares } from '../../testing/instances/linked-shares.ts'
import { createDirectory } from '../../testing/protocols/sentinel-harness.ts'
import { threeMembers } from '../../testing/routes/three-members.ts'
import { PEER_VERSION, type PeerListener } from '../../instances/index.ts'
import { createMetrics } from '../../telemetry/index.ts'
import {
  Audit,
  createAuthorize,
  createBrowserRule,
  issueCertificate,
} from '../../security/index.ts'
import {
  ConnectedInstances,
  Consumers,
  Limits,
  Locations,
  MachineInstances,
} from '../../bridges/index.ts'
import { createOperations } from '../../operations/index.ts'
import { createApp } from '../../fronts/app.ts'
import { AnswerCache } from '../../fronts/shared/answers/answer-cache.ts'
import { WsPeerTransport } from '../peers/index.ts'
import { Readiness } from '../readiness.ts'
import { WorkingMemory } from '../../bridges/memory/working-memory.ts'
import { ConnectionRoom } from './connection-room.ts'
import { ServiceOrder } from '../order/service-order.ts'
import { Waiters } from '../waiters.ts'

const TOKEN = 'correct-horse'
const PATH = `${API_BASE}/cluster/peer`
const WEB_SOCKET = [
  'upgrade: websocket',
  'connection: Upgrade',
  'sec-websocket-version: 13',
  'sec-websocket-key: AAAAAAAAAAAAAAAAAAAAAA==',
]
/** Headers of the first request of Java's HTTP client. */
const H2C = [
  'upgrade: h2c',
  'connection: Upgrade, HTTP2-Settings',
  'http2-settings: AAEAAEAAAAIAAAABAAMAAABkAAQBAAAAAAUAAEAA',
]

const SECRET = 'the secret of this cluster'

interface SetUp {
  readonly secret?: string | undefined
  /** Whether it dials with TLS. */
  readonly isSecure?: boolean
}

/** The complete HTTP server of a node, with a token and a peer transport. */
async function setUp(node: string, { secret = SECRET, isSecure = false }: SetUp = {}) {
  const issued = issueCertificate(secret, ['127.0.0.1'])
  const certificate = () => issued
  const { plane, clock } = setUpPlane()
  const catalog = await setUpCatalog()
  onTestFinished(() => catalog[Symbol.asyncDispose]())
  const metrics = createMetrics({ ofProcess: false })
  const events: string[] = []
  const identity = { node, zone: 'z1', inc: 1, address: `${node}:1`, version: PEER_VERSION }
  const listener: PeerListener = {
    identity: () => identity,
    connected: (_, peer) => events.push(`connected ${peer.node}`),
    disconnected: (_, peer) => events.push(`disconnected ${peer}`),
    accepted: (peer) => events.push(`accepted ${peer.node}`),
    received: (from, { kind }) => events.push(`${kind} of ${from.node}`),
    refused: (_, reason) => events.push(reason),
    reached() {},
    takenAt: () => undefined,
    idTaken() {},
  }
  const transport = new WsPeerTransport({
    listener,
    secret,
    certificate: isSecure ? certificate : undefined,
    isSecretRequired: true,
    clock,
    random: seededRandom(1),
    log: silentLog,
    metrics,
  })
  const app = await createApp({
    node,
    version: '0.0.0-test',
    answers: new AnswerCache(clock),
    consul: {
      resolver: () => expect.unreachable(),
      registrar: () => expect.unreachable(),
      catalogWriter: () => expect.unreachable(),
      tiesFor: () => expect.unreachable(),
      explainIgnored: () => expect.unreachable(),
      deregisterNode: () => expect.unreachable(),
    },
    operationsOf: createOperations({
      instances: plane,
      cluster: threeMembers(),
      health: () => expect.unreachable(),
      catalog: catalog.catalog,
      sentinel: createDirectory({ instances: plane, catalog: catalog.catalog, clock }),
      machineReports: { report: () => expect.unreachable(), renew() {}, envs: () => [] },
      sentinelTraffic: {
        activity: () => expect.unreachable(),
        resources: () => expect.unreachable(),
        metrics: () => expect.unreachable(),
      },
      sentinelHistory: { read: () => expect.unreachable() },
      sentinelMachines: { show: () => expect.unreachable(), held: () => expect.unreachable() },
      connected: new ConnectedInstances({ instances: plane, clock }),
      shortfalls: { note: () => expect.unreachable() },
      memory: { refuses: () => false, check: () => expect.unreachable() },
      limits: new Limits({
        instances: plane,
        catalog: catalog.catalog,
        access: undefined,
        clock,
        ofNode: NODE_LIMITS,
      }),
      locations: new Locations({ instances: plane, clock }),
      machineInstances: new MachineInstances({ instances: plane, catalog: catalog.catalog, clock }),
      consumers: new Consumers({
        instances: plane,
        shares: new LinkedShares().add(node),
        cluster: threeMembers(),
        usesMax: 0,
        clock,
      }),
      principals: { list: () => expect.unreachable() },
      diagnoseCluster: () => expect.unreachable(),
      changes: { list: () => expect.unreachable() },
      clusterAudit: { read: () => expect.unreachable() },
      overdue: { of: () => expect.unreachable(), all: () => expect.unreachable() },
      persistent: {
        register: () => expect.unreachable(),
        setHealth: () => expect.unreachable(),
        validate: () => Promise.resolve(),
        report: () => 'unknown',
        bodyOf: () => undefined,
        replaceForeign: () => expect.unreachable(),
      },
      coordinator: {
        node: undefined,
        planOf: () => expect.unreachable(),
        countsOf: () => expect.unreachable(),
      },
      diagnose: () => Promise.reject(new Error('not for this')),
      catalogMembers: undefined,
      audit: new Audit({ log: undefined, refusals: metrics.accessRefusals, hasPrincipals: false }),
      metrics,
    }),
    sinceStallMs: () => plane.sinceStallMs(),
    peers: [transport.acceptor],
    certificate,
    admitBrowser: createBrowserRule({ hosts: [], origins: [], hasToken: true }),
    authorize: createAuthorize(TOKEN),
    readiness: new Readiness(),
    waiters: new Waiters(10),
    workingMemory: new WorkingMemory(2 ** 30),
    order: new ServiceOrder(clock),
    room: new ConnectionRoom({ max: 100, metrics, clock, log: silentLog }),
    metrics,
    limits: {
      bodyMaxBytes: 65_536,
      heartbeatsBodyMaxBytes: 65_536,
      catalogBodyMaxBytes: 65_536,
      restoreBodyMaxBytes: 65_536,
      watcherQueueMaxChanges: 100,
      watcherQueueMaxBytes: 65_536,
      waitMaxMs: 1_000,
      pageMax: 100,
      connectionsMax: 100,
      unreadMaxBytes: 1_048_576,
    },
    clock,
    log: silentLog,
  })
  await app.listen({ host: '127.0.0.1', port: 0 })
  const { port } = app.server.address() as { port: number }
  const running = start(transport)
  return {
    app,
    port,
    events,
    transport,
    clock,
    async [Symbol.asyncDispose]() {
      app.server.closeAllConnections()
      await app.close()
      await running[Symbol.asyncDispose]()
      metrics.close()
    },
  }
}

/** Sends requests over one connection, each after the previous answer. */
async function exchange(port: number, requests: readonly (readonly string[])[]) {
  const socket = connect({ host: '127.0.0.1', port })
  await once(socket, 'connect')
  const answers: string[] = []
  let text = ''
  socket.on('data', (chunk: Buffer) => {
    text += chunk.toString('latin1')
  })
  for (const lines of requests) {
    text = ''
    socket.write(lines.join('\r\n'))
    await soon(`an answer to ${lines[0] ?? ''}`, () => isWhole(text) || socket.destroyed)
    answers.push(text)
  }
  socket.destroy()
  return answers
}

function isWhole(text: string): boolean {
  const [head, body] = text.split('\r\n\r\n', 2)
  if (head === undefined || body === undefined) return false
  return body.length >= Number(/content-length: (\d+)/i.exec(head)?.[1] ?? 0)
}

const get = (path: string, ...headers: string[]) => [
  `GET ${path} HTTP/1.1`,
  'host: x',
  ...headers,
  '',
  '',
]

test('nodes connect through their HTTP ports without the token of clients', async () => {
  await using a = await setUp('a')
  await using b = await setUp('b')
  a.transport.connect(`127.0.0.1:${b.port}`)
  await a.clock.advance(0)
  await soon('a is connected', () => a.events.includes('connected b'))
  expect(a.transport.send('b', { kind: 'forward-ack', seq: 1 })).toBe(true)
  await soon('b has received the message', () => b.events.length === 2)
  expect(b.events).toEqual(['accepted a', 'forward-ack of a'])
})

test('a node that dials with TLS and one that does not accept each other', async () => {
  await using a = await setUp('a', { isSecure: true })
  await using b = await setUp('b')
  for (const [from, to] of [
    [a, b],
    [b, a],
  ] as const) {
    from.transport.connect(`127.0.0.1:${to.port}`)
    await from.clock.advance(0)
  }
  await soon('both are connected', () => a.events.length + b.events.length === 4)
  expect(a.transport.send('b', { kind: 'forward-ack', seq: 1 })).toBe(true)
  await soon('b has received the message', () => b.events.includes('forward-ack of a'))
  expect(a.events.sort()).toEqual(['accepted b', 'connected b'])
})

test('a node that dials with TLS reports other secrets, and releases without TLS', async () => {
  await using a = await setUp('a', { isSecure: true })
  await using b = await setUp('b', { secret: 'the secret of another cluster' })
  const older = createServer().listen(0, '127.0.0.1')
  onTestFinished(() => {
    older.close()
  })
  await once(older, 'listening')
  for (const [port, reason] of [
    [b.port, 'different values of --cluster-secret'],
    [(older.address() as AddressInfo).port, 'upgrade the other node to this release first'],
  ] as const) {
    a.transport.connect(`127.0.0.1:${port}`)
    await a.clock.advance(0)
    await soon(reason, () => a.events.some((event) => event.includes(reason)))
  }
  expect(b.events).toEqual([])
})

test('closes the port while peers are connected', async () => {
  await using a = await setUp('a')
  await using b = await setUp('b')
  a.transport.connect(`127.0.0.1:${b.port}`)
  await a.clock.advance(0)
  await soon('a is connected', () => a.events.includes('connected b'))
  await b.app.close()
  await soon('a is disconnected', () => a.events.includes('disconnected b'))
})

test('closes the connection of an unresponsive peer with the port', async () => {
  await using b = await setUp('b')
  const deaf = connect({ host: '127.0.0.1', port: b.port })
  await once(deaf, 'connect')
  deaf.write(get(PATH, ...WEB_SOCKET).join('\r\n'))
  await once(deaf, 'data')
  deaf.pause()
  const closed = once(b.app.server, 'close')
  void b.app.close()
  b.app.server.closeAllConnections()
  await closed
  deaf.destroy()
})

test('the path of peers does not exist without a transport', async () => {
  await using t = await setUpApp()
  const { port } = await t.listen()
  const [answer] = await exchange(port, [get(PATH, ...WEB_SOCKET)])
  expect(answer).toMatch(/^HTTP\/1.1 404 [\s\S]*route_not_found/)
})

test('accepts peers only at their path and with an upgrade', async () => {
  await using t = await setUp('a')
  const bearer = `authorization: Bearer ${TOKEN}`
  const [plain, other, query] = await exchange(t.port, [
    get(PATH, bearer),
    get(`${PATH}/more`, bearer, ...WEB_SOCKET),
    get(`${PATH}?a=b`, bearer, ...WEB_SOCKET),
  ])
  for (const answer of [plain, other, query]) expect(answer).toMatch(/^HTTP\/1.1 404 /)
  const [noToken] = await exchange(t.port, [get('/metrics', ...WEB_SOCKET)])
  expect(noToken).toMatch(/^HTTP\/1.1 401 /)
  const [upgraded] = await exchange(t.port, [get(PATH, ...WEB_SOCKET)])
  expect(upgraded).toMatch(/^HTTP\/1.1 101 /)
  const [h2c] = await exchange(t.port, [get(PATH, ...H2C)])
  expect(h2c).toMatch(/^HTTP\/1.1 400 /)
})

test('ignores the upgrades that other clients offer, also with a body', async () => {
  await using t = await setUp('a')
  const bearer = `authorization: Bearer ${TOKEN}`
  const body = JSON.stringify({ addresses: ['http://h:1'] })
  const put = [
    `PUT ${API_BASE}/services/web/instances/a HTTP/1.1`,
    'host: x',
    bearer,
    'content-type: application/json',
    `content-length: ${body.length}`,
    ...H2C,
    '',
    body,
  ]
  const answers = await exchange(t.port, [
    get('/healthz', ...H2C),
    put,
    get(`${API_BASE}/services/web`, bearer, ...H2C),
    get(`${API_BASE}/services/web?status=up`, bearer, ...WEB_SOCKET),
  ])
  expect(answers.map((answer) => answer.slice(0, 12))).toEqual([
    'HTTP/1.1 200',
    'HTTP/1.1 201',
    'HTTP/1.1 200',
    'HTTP/1.1 200',
  ])
})

test('handles CONNECT as without peers', async () => {
  await using bare = await setUpApp()
  const { port } = await bare.listen()
  await using t = await setUp('a')
  const line = ['CONNECT example.org:80 HTTP/1.1', 'host: example.org', '', '']
  expect(await exchange(t.port, [line])).toEqual(await exchange(port, [line]))
})
