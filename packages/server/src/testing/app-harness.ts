/**
 * The HTTP server of one node with real planes and a fake clock.
 *
 * @module
 */

import type { AddressInfo } from 'node:net'
import { API_BASE } from '@rollcall/protocol'
import { silentLog, start, type Logger } from '@rollcall/runtime'
import { until, type FakeClock, type SentinelStandIn } from '@rollcall/runtime/testing'
import type { FastifyInstance, InjectOptions, LightMyRequestResponse } from 'fastify'
import { ConsulBridge, secondFamilyOf } from '../bridges/consul/index.ts'
import {
  ClusterAudit,
  ConnectedInstances,
  Consumers,
  GroupCoordinator,
  MachineReports,
  OverdueHeartbeats,
  Locations,
  Principals,
  Shortfalls,
  Limits,
  type LimitsOptions,
  type PersistentInstances,
  type PersistentOptions,
  type Resolve,
  type SentinelDirectory,
} from '../bridges/index.ts'
import { Sightings } from '../bridges/machines/sightings.ts'
import { createApp, type AppOptions, type HttpLimits } from '../fronts/app.ts'
import { AnswerCache } from '../fronts/shared/answers/answer-cache.ts'
import type { Catalog } from '../catalog/index.ts'
import { LONG_BODY_CHARS } from '../fronts/shared/requests/body-parsers.ts'
import { NODE_LIMITS } from './access.ts'
import { gaugeLimits } from '../node/gauges.ts'
import { createOperations, healthOf, type Operations, type Planes } from '../operations/index.ts'
import { Readiness } from '../http/readiness.ts'
import { ConnectionRoom } from '../http/connections/connection-room.ts'
import { ServiceOrder } from '../http/order/service-order.ts'
import { Waiters } from '../http/waiters.ts'
import type { InstancePlane, PlaneLimits } from '../instances/index.ts'
import { Audit, createAuthorize, createBrowserRule, type AuditWriter } from '../security/index.ts'
import { TokenUses } from '../security/index.ts'
import { createMetrics, type NodeMetrics } from '../telemetry/index.ts'
import { ChangingAccess } from './access.ts'
import { setUpCatalog, type CatalogHarness } from './catalog-harness.ts'
import { setUpPlane, type PlaneHarness } from './plane-harness.ts'
import { LinkedShares } from './linked-shares.ts'
import { neededFronts, refuseLeftOut } from './needed-fronts.ts'
import { createPersistent } from './persistent-harness.ts'
import { withRoutes } from './route-list.ts'
import { soon } from './soon.ts'
import { createDelivery, createDirectory, createTraffic, openMachine } from './sentinel-harness.ts'
import { threeMembers, type ThreeMembers } from './three-members.ts'
import { Issuers } from '../node/issuers/issuers.ts'

export interface AppSetUp {
  readonly token?: string
  /** The text of an access file. `accessText` writes one. */
  readonly access?: string
  readonly auditLog?: AuditWriter
  readonly trustedProxies?: readonly string[]
  /** Sites with pages that may call the node. The node has the name `n1.test`. */
  readonly origins?: readonly string[]
  readonly limits?: Partial<HttpLimits & PlaneLimits & LimitsOptions['ofNode']>
  readonly log?: Logger
  /** For TLS connections of other nodes. */
  readonly certificate?: AppOptions['certificate']
  readonly tls?: AppOptions['tls']
  readonly peers?: AppOptions['peers']
  readonly trafficPlans?: AppOptions['trafficPlans']
  /** The name of the root namespace in foreign protocols. */
  readonly rootName?: string
  readonly catalogMembers?: Planes['catalogMembers']
  readonly persistent?: Partial<Omit<PersistentOptions, 'catalog'>>
  /** The resolver of the node. By default, it has none. */
  readonly resolve?: Resolve
  /** Returns the guard of the memory. By default, the node has enough. */
  readonly memoryOf?: (parts: { instances: InstancePlane; catalog: Catalog }) => Planes['memory']
  /** Lets a test observe the operations of each request. */
  readonly observe?: (operations: Operations) => Operations
  /** Returns the served catalog. By default, the catalog of the harness. */
  readonly catalogOf?: (harness: CatalogHarness) => Promise<Catalog>
}

export interface Call {
  /** Sent as JSON, unless it is a string. */
  readonly body?: unknown
  readonly headers?: Readonly<Record<string, string>>
}

export interface Answer {
  readonly status: number
  readonly headers: Readonly<Record<string, string | undefined>>
  /** The body as text. */
  readonly text: string
  readonly bytes: Buffer
  /** The body as JSON. Throws when it is not valid. */
  readonly body: Json
}

export type Json = Readonly<Record<string, unknown>>

export interface AppHarness extends PlaneHarness, AsyncDisposable {
  readonly app: FastifyInstance
  readonly options: AppOptions
  readonly operationsOf: AppOptions['operationsOf']
  /** Every route of every protocol as a line for `ask`: `GET /registry/v1/kv/x`. */
  readonly routes: readonly string[]
  /** Undefined without `access`. */
  readonly accessFile: ChangingAccess | undefined
  readonly readiness: Readiness
  readonly waiters: Waiters
  readonly metrics: NodeMetrics
  readonly cluster: ThreeMembers
  /** The running catalog with the memory engine. Both have their own clock. */
  readonly catalog: CatalogHarness
  /** Assigns the shards of worker groups when a test starts it. Has the clock of the catalog. */
  readonly coordinator: GroupCoordinator
  /** Checks and renews persistent instances when a test starts it. They need `cluster.hidesOthers`. */
  readonly persistent: PersistentInstances
  /** Follows machines and ends sessions when a test starts it. */
  readonly consul: ConsulBridge
  readonly shortfalls: Shortfalls
  readonly ofPrincipals: Limits
  /** Stores the machines of Sentinel's clients when a test starts it. */
  readonly sentinel: SentinelDirectory
  /** Opens the one machine of the application `shop` of Sentinel, and sends its heartbeat. */
  sentinelMachine(): Promise<SentinelStandIn>
  /** Calls a route of the native API: `api('GET /services/web')`. */
  api(line: string, call?: Call): Promise<Answer>
  /** Calls any route by its full path. */
  ask(line: string, call?: Call): Promise<Answer>
  /** Advances the clock without passing time, so that long bodies are read while a promise is pending. */
  withTurns<T>(doing: Promise<T>): Promise<T>
  /** Waits in real time until `waiters` has `count` entries. */
  untilWaiting(count: number): Promise<void>
  /** Listens on a free port of loopback. */
  listen(): Promise<{ readonly port: number; readonly url: string }>
}

const LIMITS: HttpLimits = {
  bodyMaxBytes: 64 * 1_024,
  heartbeatsBodyMaxBytes: 4 * 1_024 * 1_024,
  catalogBodyMaxBytes: 2 * 1_024 * 1_024,
  restoreBodyMaxBytes: 64 * 1_024 * 1_024,
  watcherQueueMaxChanges: 1_000,
  watcherQueueMaxBytes: 1_024 * 1_024,
  waitMaxMs: 300_000,
  pageMax: 1_000,
  connectionsMax: 1_000,
  unreadMaxBytes: 128 * 1_024 * 1_024,
}

const ENOUGH_MEMORY: Planes['memory'] = { refuses: () => false, check() {} }

const REPORTS = { reportTtlMs: 1_800_000, registers: true }

/** Creates the server of an empty, ready node: node `n1`, env `default`, zone `z1`, in a cluster of three. */
export async function setUpApp(setUp: AppSetUp = {}) {
  const { token, origins = [], limits, log = silentLog, certificate, peers, rootName } = setUp
  const { access, trustedProxies = [] } = setUp
  const accessFile = access === undefined ? undefined : new ChangingAccess(access)
  const hasToken = token !== undefined && !accessFile
  const metrics = createMetrics({ ofProcess: false })
  const harness = setUpPlane({
    metrics,
    ...(limits && { limits: planeLimitsOf(limits) }),
  })
  const { plane, clock } = harness
  const readiness = new Readiness()
  const waiters = new Waiters(limits?.watchersMax ?? NODE_LIMITS.watchersMax)
  const cluster = threeMembers()
  const catalog = await setUpCatalog({ rootName, hasPrincipals: !!accessFile })
  const served = (await setUp.catalogOf?.(catalog)) ?? catalog.catalog
  const sentinel = createDirectory({ instances: plane, catalog: served, clock })
  const coordinator = new GroupCoordinator({
    node: plane.place.node,
    instances: plane,
    catalog: served,
    sentinel,
    clock: catalog.clock,
    log,
  })
  const persistent = createPersistent({
    instances: plane,
    catalog: served,
    cluster,
    clock,
    ...setUp.persistent,
  })
  const consul = new ConsulBridge({
    instances: plane,
    catalog: served,
    persistent,
    sightings: new Sightings({ plane, onAppeared: () => {} }),
    nodes: { live: [{ id: plane.place.node, machine: 'here', isStale: false }] },
    isHearing: () => readiness.isReady,
    clock,
    log,
  })
  const audit = new Audit({
    log: setUp.auditLog,
    refusals: metrics.accessRefusals,
    hasPrincipals: access !== undefined,
  })
  const shortfalls = new Shortfalls(clock)
  const shares = new LinkedShares().add(plane.place.node)
  const ofTokens = { node: plane.place.node, file: accessFile, clock }
  const uses = new TokenUses(ofTokens)
  const ofPrincipals = new Limits({
    instances: plane,
    catalog: served,
    access: accessFile,
    clock,
    ofNode: { ...NODE_LIMITS, ...limits },
  })
  gaugeLimits(metrics, ofPrincipals)
  const operationsOf = createOperations({
    principals: new Principals({ ...ofTokens, uses, shares, cluster, isStored: () => true }),
    audit,
    instances: plane,
    catalog: served,
    machineReports: new MachineReports({ instances: plane, catalog: served, clock, ...REPORTS }),
    sentinel,
    sentinelTraffic: createTraffic(sentinel, clock),
    sentinelMachines: createDelivery({
      instances: plane,
      catalog: served,
      directory: sentinel,
      clock,
    }).machines,
    persistent,
    connected: new ConnectedInstances({ instances: plane, clock }),
    locations: new Locations({
      secondFamilyOf,
      instances: plane,
      clock,
      log,
      resolve: setUp.resolve,
    }),
    consumers: new Consumers({
      secondFamilyOf,
      instances: plane,
      shares,
      cluster,
      clock,
      usesMax: 100_000,
    }),
    overdue: new OverdueHeartbeats({ instances: plane, shares, clock }),
    clusterAudit: new ClusterAudit({ node: plane.place.node, audit, shares, cluster, clock }),
    shortfalls,
    limits: ofPrincipals,
    memory: setUp.memoryOf?.({ instances: plane, catalog: served }) ?? ENOUGH_MEMORY,
    coordinator,
    cluster,
    health: () => healthOf(cluster),
    catalogMembers: setUp.catalogMembers,
    metrics,
    diagnose: async () => {
      const nowMs = await Promise.resolve(clock.wallMs())
      return { node: plane.place.node, nowMs, checks: ['disk'], risks: [] }
    },
  })
  const issuers = new Issuers({ access: accessFile, config: {}, folder: undefined, clock, log })
  const trusting = start(issuers)
  const options: AppOptions = {
    fronts: neededFronts(),
    node: plane.place.node,
    version: '0.0.0-test',
    operationsOf: (caller) => setUp.observe?.(operationsOf(caller)) ?? operationsOf(caller),
    consul,
    sinceStallMs: () => plane.sinceStallMs(),
    certificate,
    tls: setUp.tls,
    trafficPlans: setUp.trafficPlans,
    ...(peers && { peers }),
    admitBrowser: createBrowserRule({ hosts: ['n1.test'], origins, hasToken }),
    authorize: createAuthorize(token, {
      file: accessFile,
      issued: issuers.tokens,
      trustedProxies,
      clock,
      uses,
    }),
    tokenUses: uses,
    issuers,
    accessFile,
    audit,
    readiness,
    waiters,
    order: new ServiceOrder(clock),
    room: new ConnectionRoom({
      max: limits?.connectionsMax ?? LIMITS.connectionsMax,
      metrics,
      clock,
      log,
    }),
    answers: new AnswerCache(clock),
    metrics,
    limits: { ...LIMITS, ...limits },
    clock,
    log,
  }
  const { built, routes } = withRoutes(() => createApp(options))
  const app = await built
  app.addHook('onClose', async () => trusting[Symbol.asyncDispose]())
  refuseLeftOut(app, options.fronts)
  await app.ready()
  return harnessOf({
    ...harness,
    app,
    options,
    operationsOf,
    accessFile,
    routes,
    readiness,
    waiters,
    metrics,
    cluster,
    catalog,
    coordinator,
    persistent,
    consul,
    sentinel,
    shortfalls,
    ofPrincipals,
  })
}

type Parts = PlaneHarness &
  Pick<
    AppHarness,
    | 'app'
    | 'options'
    | 'operationsOf'
    | 'accessFile'
    | 'routes'
    | 'readiness'
    | 'waiters'
    | 'metrics'
    | 'cluster'
    | 'catalog'
    | 'coordinator'
    | 'consul'
    | 'shortfalls'
    | 'ofPrincipals'
    | 'persistent'
    | 'sentinel'
  >

function harnessOf(parts: Parts): AppHarness {
  const { app, clock, waiters, metrics, catalog } = parts
  const ask = async (line: string, { body, headers = {} }: Call = {}) => {
    const [method = '', url = ''] = line.split(' ', 2)
    const isText = typeof body === 'string' || Buffer.isBuffer(body)
    const payload = isText ? body : JSON.stringify(body)
    const asked = app.inject({
      method: method as NonNullable<InjectOptions['method']>,
      url,
      ...(payload !== undefined && { payload }),
      headers: { ...(body !== undefined && { 'content-type': 'application/json' }), ...headers },
    })
    const isLong = payload !== undefined && payload.length > LONG_BODY_CHARS
    return answerOf(await (isLong ? withTurns(asked) : asked))
  }
  const withTurns = <T>(doing: Promise<T>) => afterTurns(clock, doing)
  let machine: Promise<SentinelStandIn> | undefined
  return {
    ...parts,
    sentinelMachine: () => (machine ??= openMachine(parts.sentinel)),
    ask,
    api: (line, call) => ask(line.replace(' ', ` ${API_BASE}`), call),
    withTurns,
    async untilWaiting(count) {
      await soon(`${count} wait`, () => waiters.count === count)
    },
    async listen() {
      await app.listen({ host: '127.0.0.1', port: 0 })
      const { port } = app.server.address() as AddressInfo
      return { port, url: `http://127.0.0.1:${port}` }
    },
    async [Symbol.asyncDispose]() {
      waiters.drain()
      app.server.closeAllConnections()
      await app.close()
      await (await machine)?.[Symbol.asyncDispose]()
      await catalog[Symbol.asyncDispose]()
      metrics.close()
    },
  }
}

/** Lets the server read long bodies, which wait on the clock, without passing time. */
async function afterTurns<T>(clock: FakeClock, asked: Promise<T>): Promise<T> {
  let isOver = false
  const over = () => {
    isOver = true
  }
  asked.then(over, over)
  const look = async () => {
    await clock.advance(0)
    return isOver || undefined
  }
  await until('the answer is there', look, { everyMs: 1 })
  return asked
}

function answerOf({ statusCode, headers, payload, rawPayload }: LightMyRequestResponse): Answer {
  return {
    status: statusCode,
    headers: Object.fromEntries(
      Object.entries(headers).map(([name, value]) => [name, value?.toString()]),
    ),
    text: payload,
    bytes: rawPayload,
    get body() {
      return JSON.parse(payload) as Json
    },
  }
}

/** Returns the limits of the instance plane only. */
function planeLimitsOf(limits: Partial<PlaneLimits>): Partial<PlaneLimits> {
  const { instancesMax, tombstonesMax, changeRingSize, defaultTtlMs } = limits
  return {
    ...(instancesMax !== undefined && { instancesMax }),
    ...(tombstonesMax !== undefined && { tombstonesMax }),
    ...(changeRingSize !== undefined && { changeRingSize }),
    ...(defaultTtlMs !== undefined && { defaultTtlMs }),
  }
}
