/**
 * The HTTP server of one node with real planes and a fake clock.
 *
 * @module
 */

import type { AddressInfo } from 'node:net'
import { API_BASE } from '@rollcall/protocol'
import { silentLog, start } from '@rollcall/runtime'
import { until, type FakeClock, type SentinelStandIn } from '@rollcall/runtime/testing'
import type { FastifyInstance, InjectOptions, LightMyRequestResponse } from 'fastify'
import { expect } from 'vitest'
import { ConsulModel } from '../consul/index.ts'
import { Sightings } from '../bridges/machines/presence/sightings.ts'
import { createApp, type AppOptions, type ForeignFront } from '../fronts/app.ts'
import { AnswerCache } from '../fronts/shared/answers/answer-cache.ts'
import { LONG_BODY_CHARS } from '../fronts/shared/requests/body-parsers.ts'
import type { HttpLimits } from '../fronts/shared/front.ts'
import { NODE_LIMITS } from './security/access.ts'
import type { Operations } from '../operations/index.ts'
import { Readiness } from '../http/readiness.ts'
import { WorkingMemory } from '../bridges/memory/working-memory.ts'
import { ConnectionRoom } from '../http/connections/connection-room.ts'
import { ServiceOrder } from '../http/order/service-order.ts'
import { Waiters } from '../http/waiters.ts'
import { createAuthorize, createBrowserRule } from '../security/index.ts'
import { setUpPlanes, type PlanesHarness, type PlanesSetUp } from './planes-harness.ts'
import { withRoutes } from './routes/route-list.ts'
import { soon } from './soon.ts'
import { openMachine } from './protocols/sentinel-harness.ts'
import { Issuers } from '../node/issuers/issuers.ts'

export interface AppSetUp extends PlanesSetUp {
  /** The protocols besides the native one. Default: none, since adding routes takes longer than most tests. */
  readonly fronts?: readonly ForeignFront[] | 'all'
  /** Default: unlimited. */
  readonly workingMemory?: WorkingMemory
  readonly token?: string
  readonly trustedProxies?: readonly string[]
  /** Sites with pages that may call the node. The node has the name `n1.test`. */
  readonly origins?: readonly string[]
  readonly limits?: Partial<HttpLimits> & PlanesSetUp['limits']
  /** For TLS connections of other nodes. */
  readonly certificate?: AppOptions['certificate']
  readonly tls?: AppOptions['tls']
  readonly peers?: AppOptions['peers']
  readonly consulInt32Folder?: string
  readonly trafficPlans?: AppOptions['trafficPlans']
  /** Lets a test observe the operations of each request. */
  readonly observe?: (operations: Operations) => Operations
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

export interface AppHarness extends PlanesHarness {
  readonly app: FastifyInstance
  readonly options: AppOptions
  /** Every route of the chosen fronts as a line for `ask`: `GET /registry/v1/kv/x`. */
  readonly routes: readonly string[]
  readonly readiness: Readiness
  readonly waiters: Waiters
  /** Follows machines and ends sessions when a test starts it. */
  readonly consul: ConsulModel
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

/** Creates the server of an empty, ready node: node `n1`, env `default`, zone `z1`, in a cluster of three. */
export async function setUpApp(setUp: AppSetUp = {}) {
  const { token, origins = [], limits, log = silentLog, certificate, peers } = setUp
  const { trustedProxies = [], fronts = [] } = setUp
  const readiness = new Readiness()
  const { workingMemory = new WorkingMemory(Number.MAX_SAFE_INTEGER) } = setUp
  const waiters = new Waiters(limits?.watchersMax ?? NODE_LIMITS.watchersMax, {
    usual: workingMemory.shareOf('waiters'),
    reserve: workingMemory.shareOf('connections'),
  })
  const parts = await setUpPlanes(setUp)
  const { plane, clock, metrics, accessFile, uses, operationsOf } = parts
  const hasToken = token !== undefined && !accessFile
  const consul = new ConsulModel({
    instances: plane,
    catalog: parts.planes.catalog,
    persistent: parts.persistent,
    sightings: new Sightings({ plane, onAppeared: () => {} }),
    nodes: { live: [{ id: plane.place.node, machine: 'here', isStale: false }] },
    isHearing: () => readiness.isReady,
    isSilent: () => Promise.resolve(false),
    clock,
    log,
  })
  const issuers = new Issuers({ access: accessFile, config: {}, folder: undefined, clock, log })
  const trusting = start(issuers)
  const options: AppOptions = {
    fronts: fronts === 'all' ? undefined : fronts,
    node: plane.place.node,
    version: '0.0.0-test',
    operationsOf: (caller) => setUp.observe?.(operationsOf(caller)) ?? operationsOf(caller),
    consul,
    sinceStallMs: () => plane.sinceStallMs(),
    certificate,
    tls: setUp.tls,
    consulInt32Folder: setUp.consulInt32Folder,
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
    audit: parts.planes.audit,
    readiness,
    waiters,
    order: new ServiceOrder(clock),
    room: new ConnectionRoom({
      max: limits?.connectionsMax ?? LIMITS.connectionsMax,
      memory: workingMemory.shareOf('connections'),
      metrics,
      clock,
      log,
    }),
    answers: new AnswerCache(clock),
    workingMemory,
    metrics,
    limits: { ...LIMITS, ...limits },
    clock,
    log,
  }
  const { built, routes } = withRoutes(() => createApp(options))
  const app = await built
  app.addHook('onClose', async () => trusting[Symbol.asyncDispose]())
  if (fronts !== 'all') forbidUnknownPaths(app)
  await app.ready()
  return harnessOf({ ...parts, app, options, routes, readiness, waiters, consul })
}

/** Fails a test that may be calling a front which it has not named, since the 404 could let it pass. */
function forbidUnknownPaths(app: FastifyInstance): void {
  app.addHook('onResponse', async ({ is404, url }, { statusCode }) => {
    const isKnown = !is404 || statusCode === 405 || url.startsWith(API_BASE)
    if (!isKnown)
      expect.soft(url, 'Name the front of this path in `fronts`, or "all"').toBe('a route')
  })
}

type Parts = PlanesHarness &
  Pick<AppHarness, 'app' | 'options' | 'routes' | 'readiness' | 'waiters' | 'consul'>

function harnessOf(parts: Parts): AppHarness {
  const { app, clock, waiters } = parts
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
      await parts[Symbol.asyncDispose]()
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
