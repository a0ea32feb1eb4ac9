/**
 * The HTTP server of a node, with everything that its APIs share. Each API is a folder next to this
 * file.
 *
 * @module
 */

import accepts from '@fastify/accepts'
import { HEADERS } from '@rollcall/protocol'
import { TIMER_MAX_MS, withoutRepeats } from '@rollcall/runtime'
import fastify, {
  type FastifyInstance,
  type FastifyPluginAsync,
  type FastifyReply,
  type FastifyRequest,
} from 'fastify'
import type { ConsulCalls } from '../consul/index.ts'
import type { Operations } from '../operations/index.ts'
import { CALLERS, isOverLimit, type AdmitBrowser, type NodeCertificate } from '../security/index.ts'
import { createAdmission, type AdmissionOptions, type Admit } from '../http/callers/admission.ts'
import type { ClientTls } from '../http/connections/client-connections.ts'
import type { ConnectionRoom } from '../http/connections/connection-room.ts'
import { RequestBodies } from '../http/connections/request-bodies.ts'
import type { ServiceOrder } from '../http/order/service-order.ts'
import { countUnread, UnreadAnswers } from '../http/connections/unread-answers.ts'
import { UrgentRoutes } from '../http/order/urgent-routes.ts'
import { auditRefusal } from '../http/callers/audit-refusal.ts'
import { articleRoutes } from './article/index.ts'
import { bilibiliRoutes, type TrafficPlans } from './bilibili/index.ts'
import { parseJsonBodies } from './shared/requests/body-parsers.ts'
import { consulRoutes, sendConsulFailure } from './consul/index.ts'
import { eurekaRoutes, sendEurekaError } from './eureka/index.ts'
import { expectedFailure } from '../http/foreign-errors.ts'
import { FastPath } from '../http/fast-path/fast-path.ts'
import { compress, gunzipBodies, gzipAnswers } from './shared/answers/gzip.ts'
import { createHttpServer } from '../http/http-server.ts'
import { lodastackRoutes } from './lodastack/index.ts'
import { refuseOtherMethods } from './shared/requests/methods.ts'
import { nacosRoutes, sendNacosError } from './nacos/index.ts'
import { nativeRoutes } from './native/index.ts'
import { describeApi } from './openapi/index.ts'
import type { PeerAcceptor } from '../http/connections/upgrades.ts'
import {
  CHALLENGE,
  INTERNAL,
  PROBLEM_TYPE,
  problemOf,
  refusal,
  retryHeader,
} from '../http/problem.ts'
import { raftdRoutes } from './raftd/index.ts'
import { logFailure } from '../http/callers/refusal-log.ts'
import { hasWaitedOnPurpose, throwIfFailed } from '../http/order/request-order.ts'
import { rootRoutes } from './root/index.ts'
import { PollWaits } from './shared/poll-waits.ts'
import { ServiceBodies } from './shared/answers/service-bodies.ts'
import { compile, validateStrictly } from './shared/requests/validation.ts'
import { sentinelRoutes } from './sentinel/index.ts'
import { answerWireErrors } from '../http/connections/wire-errors.ts'
import { overviewRoutes } from './native/overview/index.ts'
import { uiRoutes } from './ui/index.ts'
import { watchRoutes } from './native/watch/index.ts'
import type { NodeParts, SharedParts } from './shared/front.ts'

declare module 'fastify' {
  interface FastifyContextConfig {
    /**
     * Whether the URL is exempt from `URL_MAX_LENGTH`, and limited only by the size of the head.
     */
    takesLongUrl?: boolean
  }
  interface FastifyRequest {
    /** What the caller of this request can do. */
    operations: Operations
  }
}

const OWN_ROUTES = [rootRoutes, nativeRoutes, watchRoutes, overviewRoutes, uiRoutes]
const ROUTES_OF = {
  bilibili: bilibiliRoutes,
  eureka: eurekaRoutes,
  consul: consulRoutes,
  nacos: nacosRoutes,
  article: articleRoutes,
  raftd: raftdRoutes,
  lodastack: lodastackRoutes,
  sentinel: sentinelRoutes,
}
export type ForeignFront = keyof typeof ROUTES_OF
const FOREIGN_FRONTS = Object.keys(ROUTES_OF) as ForeignFront[]

export interface AppOptions extends NodeParts {
  /** The protocols besides the native one. Default: all. */
  readonly fronts?: readonly ForeignFront[] | undefined
  readonly consul: ConsulCalls
  /** The virtual folder in which Consul clients read keys with 32-bit indexes. */
  readonly consulInt32Folder?: string | undefined
  /** The time since this process was last paused. */
  readonly sinceStallMs: () => number
  /**
   * These accept connections from other nodes, which prove that they know the cluster secret
   * instead of sending a token.
   */
  readonly peers?: readonly PeerAcceptor[]
  /** Returns the certificate of this node. Undefined: other nodes cannot connect with TLS. */
  readonly certificate?: (() => Promise<NodeCertificate>) | undefined
  /** The TLS settings for clients. If undefined, clients cannot connect with TLS. */
  readonly tls?: ClientTls | undefined
  readonly admitBrowser: AdmitBrowser
  readonly accessFile?: AdmissionOptions['accessFile']
  readonly tokenUses?: AdmissionOptions['tokenUses']
  readonly audit?: AdmissionOptions['audit']
  readonly order: ServiceOrder
  /** Counts the connections of all ports. */
  readonly room: ConnectionRoom
  /** The traffic plans that are sent to clients of the `bilibili/` front. */
  readonly trafficPlans?: TrafficPlans | undefined
}

/** A path parameter contains a percent-encoded name, so one character may take up to three. */
const PARAM_MAX_LENGTH = 2_048
/** How long a connection may be idle after the longest wait before it counts as stuck. */
const STUCK_AFTER_WAIT_MS = 60_000
/** Enough for a watch of 256 services with long names. */
const URL_MAX_LENGTH = 49_152

/** Creates the server with all routes. It does not listen yet. */
export async function createApp(given: AppOptions): Promise<FastifyInstance> {
  const options = withSharedParts(given)
  const { limits, log, peers = [] } = options
  const urgent = new UrgentRoutes(peers.map(({ path }) => path))
  const classOf = urgent.classOf.bind(urgent)
  const stuckAfterMs = Math.min(limits.waitMaxMs + STUCK_AFTER_WAIT_MS, TIMER_MAX_MS)
  const fastPath = new FastPath({ ...options, compile, compress })
  const accept = fastPath.accept.bind(fastPath)
  const answerWireError = answerWireErrors(options)
  const admit = createAdmission({
    ...options,
    refuse: (error, request, reply) => {
      answerError(options, { error, request, reply })
    },
  })
  const app = fastify({
    bodyLimit: limits.bodyMaxBytes,
    routerOptions: { maxParamLength: PARAM_MAX_LENGTH },
    // Scripts append a path to an address that ends in a slash, which doubles the slash. Consul and
    // Eureka accept such URLs.
    rewriteUrl: ({ url = '' }) => url.replace(/^\/(?=\/(?:v1|eureka|nacos)\/)/, ''),
    forceCloseConnections: 'idle',
    // Requests that arrive during shutdown get the usual answers; the readiness check explains any
    // rejection.
    return503OnClosing: false,
    // No hook runs for a path that the router cannot decode.
    frameworkErrors: (error, request, reply) => {
      admit(request, reply, (failure = error) => {
        logFailure(log, request, failure)
        answerError(options, { error: failure, request, reply })
      })
    },
    serverFactory: (listener) =>
      createHttpServer(
        { ...options, stuckAfterMs, accept, classOf, peers, answerWireError },
        listener,
      ),
    // Replaces the framework's handler, which would send a second answer.
    clientErrorHandler: answerWireError,
    logger: false,
    // `validateStrictly` sets both compilers. Without these, the framework would load its own.
    schemaController: { compilersFactory: { buildValidator: unused, buildSerializer: unused } },
  })
  app.addHook('preClose', async () => {
    for (const acceptor of peers) acceptor.close()
  })
  fastPath.collect(app)
  urgent.collect(app)
  validateStrictly(app)
  parseJsonBodies(app, options.clock)
  addHooks(app, options, admit)
  await app.register(accepts)
  gunzipBodies(app)
  gzipAnswers(app)
  countUnread(app, options.unread)
  const answerOtherMethods = refuseOtherMethods(app)
  describeApi(app, options.version)
  const foreign = (options.fronts ?? FOREIGN_FRONTS).map((name) => ROUTES_OF[name])
  const fronts: FastifyPluginAsync<typeof options & { admit: Admit }>[] = [
    ...OWN_ROUTES,
    ...foreign,
  ]
  for (const routes of fronts) await app.register(routes, { ...options, admit })
  answerOtherMethods()
  return app
}

function withSharedParts(
  given: AppOptions,
): AppOptions & SharedParts & { readonly requestBodies: RequestBodies } {
  const { order, limits, metrics, clock, workingMemory } = given
  const log = withoutRepeats(given.log, clock)
  const waits = new PollWaits(given)
  const onClose = (): void => metrics.closedConnections.slow.inc()
  const unread = new UnreadAnswers({
    maxBytes: limits.unreadMaxBytes,
    memory: workingMemory.shareOf('unreadAnswers'),
    clock,
    log,
    onClose,
  })
  const memory = workingMemory.shareOf('requestBodies')
  const requestBodies = new RequestBodies({ memory, clock, log, onClose })
  metrics.longPolls.collect(() => waits.count)
  metrics.cachedAnswers.collect(() => given.answers.heldBytes)
  metrics.connections.collect(() => given.room.count)
  metrics.unreadBytes.collect(() => unread.bytes)
  metrics.queuedRequests.collect(() => order.waiting)
  const bodies = new ServiceBodies(given.answers)
  const explainMore: SharedParts['explainMore'] = (operations, query) =>
    given.consul.explainIgnored(operations, query)
  return { ...given, log, bodies, waits, unread, requestBodies, explainMore }
}

function unused(): never {
  throw new Error('The compilers of schemas are not set.')
}

function addHooks(app: FastifyInstance, options: AppOptions, admit: Admit): void {
  const { log, metrics, node, audit } = options
  app.decorateRequest('operations')
  app.decorateRequest('hasAwaitedForm', false)
  app.addHook('onRequest', (request, reply, done) => {
    void reply.header(HEADERS.node, node)
    // Set a default, since the response hooks also run for a refused request.
    request.operations = options.operationsOf(CALLERS.anonymous)
    admit(request, reply, (failure, caller) => {
      if (caller) request.operations = options.operationsOf(caller)
      done(failure)
    })
  })
  app.addHook('onRequest', (request, _reply, done) => {
    throwIfFailed(request.raw)
    if (request.url.length > URL_MAX_LENGTH && request.routeOptions.config.takesLongUrl !== true) {
      throw refusal('uri_too_long', `The URL is longer than ${URL_MAX_LENGTH} characters.`)
    }
    done()
  })
  app.addHook('onResponse', (request, reply, done) => {
    metrics.http.observe({
      method: request.method,
      route: request.routeOptions.url,
      status: reply.statusCode,
      durationMs: hasWaitedOnPurpose(reply.raw) ? undefined : reply.elapsedTime,
    })
    done()
  })
  app.addHook('onError', async (request, _reply, error) => {
    logFailure(log, request, error)
    if (audit) auditRefusal(audit, { request, caller: request.operations.caller, error })
    if (isOverLimit(error)) await request.operations.ownLimits.delayRefusal()
  })
  app.setErrorHandler((error, request, reply) => {
    answerError(options, { error, request, reply })
  })
  app.setNotFoundHandler((request) => {
    const [path = ''] = request.url.split('?', 1)
    throw refusal(
      'route_not_found',
      `There is no route ${path}; GET /openapi.json lists all routes.`,
    )
  })
}

/** The protocols that use their own error format even for errors outside their routes. */
const OWN_ERRORS = [
  ['/eureka/', sendEurekaError],
  ['/v1/', sendConsulFailure],
  ['/nacos/', sendNacosError],
] as const

interface Failure {
  readonly error: unknown
  readonly request: FastifyRequest
  readonly reply: FastifyReply
}

function answerError({ node }: AppOptions, { error, request, reply }: Failure): void {
  const failure = expectedFailure(error, request) ?? INTERNAL
  // The hook that sets this header has not run if the framework rejected the request.
  void reply.header(HEADERS.node, node)
  const [, sendOwn] = OWN_ERRORS.find(([start]) => request.url.startsWith(start)) ?? []
  if (sendOwn) return void sendOwn(reply, failure)
  const problem = problemOf(failure)
  void reply.headers(retryHeader(failure))
  // Otherwise, refused watchers would use up the connections that heartbeats need.
  if (problem.code === 'too_many_watchers') void reply.header('connection', 'close')
  if (problem.code === 'unauthenticated') void reply.header('www-authenticate', CHALLENGE)
  void reply.code(problem.status).type(PROBLEM_TYPE).send(JSON.stringify(problem))
}
