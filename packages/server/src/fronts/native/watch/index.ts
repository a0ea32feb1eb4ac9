/**
 * `GET /registry/v1/watch`: changes of services, keys and namespaces as server-sent
 * events.
 *
 * @module
 */

import { checkLimit, invalidArgument, LIMITS } from '@rollcall/protocol'
import type { QueryOf } from '@rollcall/protocol/api'
import type { FastifyReply } from 'fastify'
import {
  oncePerRights,
  toReadSome,
  type Operations,
  type ServiceKey,
} from '../../../operations/index.ts'
import type { FrontOptions, Routes } from '../../shared/front.ts'
import { mustAccept } from '../accepts.ts'
import { route, SENT, type RequestTo } from '../../shared/declared-routes.ts'
import { instanceFilter, listOf } from '../../shared/requests/instance-filter.ts'
import { lookUpsOf } from '../../shared/readers.ts'
import { sizeOfStream } from '../../../http/waiters.ts'
import { whenGone } from '../../../http/when-gone.ts'
import { isEventSource, watchWhenReady, openStream } from './event-source.ts'
import { PathSet } from './path-set.ts'
import { PrefixSet } from './prefix-set.ts'
import { TopicMemory } from './topic-memory.ts'
import { formatWatchId, parseWatchId } from './watch-id.ts'
import { WatchHub } from './watch-hub.ts'
import { planOf, type Begun } from './watch-plan.ts'
import { WatchQueues } from './watch-queues.ts'
import { WatchStream } from './watch-stream.ts'

type WatchQuery = QueryOf<'GET /watch'>

type WatchOptions = FrontOptions & { readonly queues: WatchQueues }

export const watchRoutes: Routes = async (app, given) => {
  const options = {
    ...given,
    queues: new WatchQueues(given.workingMemory.shareOf('unreadAnswers')),
  }
  const { bodies, clock, readiness, metrics } = options
  const memory = new TopicMemory()
  given.workingMemory.shareOf('waiters').add(memory)
  // Only watchers with the same rights share frames.
  const hubs = new Set<WatchHub>()
  const hubOf = oncePerRights(
    ({ instances }: Operations) => new WatchHub({ instances, bodies, clock, active: hubs, memory }),
  )
  const total = (count: (hub: WatchHub) => number) => () =>
    [...hubs].reduce((sum, hub) => sum + count(hub), 0)
  metrics.watchers.collect(total((hub) => hub.count))
  metrics.kvWatchers.collect(total((hub) => hub.countOf('kv')))
  metrics.nsWatchers.collect(total((hub) => hub.countOf('ns')))

  route(app, 'GET /watch', {
    exposeHeadRoute: false,
    config: { answers: ['text/event-stream'] },
    onRequest: (request, _reply, done) => {
      if (!isEventSource(request.headers)) readiness.check()
      mustAccept(request)
      done()
    },
    handle: async (request, reply) => {
      checkRights(request.operations, request.query)
      const begin = () => watch(options, hubOf(request.operations), { request, reply })
      const { headers } = request
      await (isEventSource(headers) ? watchWhenReady(options, { request, reply }, begin) : begin())
      return SENT
    },
  })
}

/**
 * Checks a watcher's rights before the response status is sent. The topics cannot do this: they
 * read with the operations of their first watcher, and only after the stream has opened.
 */
function checkRights(operations: Operations, query: WatchQuery): void {
  const { instances } = operations
  for (const key of keysOf(query, instances.place.env)) instances.revisionOf(key)
  const prefixes = listOf(query.kv).map((prefix) => toReadSome('keys', prefix))
  const keys = listOf(query.key).map((name) => ({ area: 'keys', may: 'read', name }) as const)
  operations.demand('catalog.kv.subscribe', [...prefixes, ...keys])
  const paths = listOf(query.ns).map((path) => toReadSome('namespaces', path))
  operations.demand('catalog.namespaces.subscribe', paths)
}

interface Exchange {
  readonly request: RequestTo<'GET /watch'>
  readonly reply: FastifyReply
}

async function watch(options: WatchOptions, hub: WatchHub, exchange: Exchange): Promise<void> {
  const { instances, catalog } = exchange.request.operations
  const { query, headers } = exchange.request
  const services = hub.topics(keysOf(query, instances.place.env), instanceFilter(query, headers))
  const prefixes = prefixesOf(query)
  const paths = pathsOf(query)
  checkFrom(query)
  const of = {
    services: services.length > 0,
    kv: prefixes !== undefined,
    ns: paths !== undefined,
  }
  if (!of.services && !of.kv && !of.ns) {
    throw invalidArgument(
      'Name the services, keys or namespaces to watch with "service", "key", "kv" or "ns".',
    )
  }
  const lastEventId = headers['last-event-id']
  const after = typeof lastEventId === 'string' ? lastEventId : query.after
  const { from } = query
  const point = after === undefined ? { kv: from, ns: from } : parseWatchId(after, of)
  if (!of.kv && !of.ns) {
    begin(options, hub, { ...exchange, services, ofCatalog: [], point })
    return
  }
  await catalog.readable({})
  // A new watch of an unknown namespace is rejected. A watch that resumes learns of the deletion instead.
  if (paths && point.ns === undefined) for (const path of paths.paths) catalog.namespaces.get(path)
  const ofCatalog = [
    ...(prefixes ? [hub.kvTopic(catalog, prefixes)] : []),
    ...(paths ? [hub.nsTopic(catalog, paths)] : []),
  ]
  // The client may have disconnected while we awaited; `whenGone` would not fire for it.
  if (exchange.request.raw.socket.destroyed) exchange.reply.hijack()
  else begin(options, hub, { ...exchange, services, ofCatalog, point })
}

function begin(options: WatchOptions, hub: WatchHub, watched: Begun & Exchange): void {
  const { limits, metrics, waiters, unread, queues } = options
  const { instances } = watched.request.operations
  const { request, reply, services, ofCatalog, point } = watched
  // Check the token before the stream opens, while the request can still be rejected.
  if (point.token !== undefined) for (const { key } of services) instances.resume(key, point.token)
  const size = sizeOfStream(request.raw, services.length)
  const leave = waiters.enter(request.operations, (error) => stream.end(error), size)
  const stream = new WatchStream({
    raw: reply.raw,
    topics: [...services, ...ofCatalog],
    deliveredToken: (sent) => {
      const keys = services.map(({ key }) => key)
      const token = keys.length > 0 ? instances.deliveredToken(keys) : undefined
      const revisions = ofCatalog.map(({ part }) => [part, sent.get(part) ?? point[part]] as const)
      return formatWatchId({ token, ...Object.fromEntries(revisions) })
    },
    queueMaxChanges: limits.watcherQueueMaxChanges,
    queueMaxBytes: limits.watcherQueueMaxBytes,
    queues,
    trackUnread: (body) => unread.track({ socket: request.socket, body, bytes: body.length }),
    onResync: (reason) => {
      metrics.watcherResyncs[reason].inc()
    },
  })
  const exit = hub.enter(stream)
  const noted = lookUpsOf(request, 'native').watch({
    services: services.map(({ key }) => key),
    keys: listOf(request.query.key),
    prefixes: listOf(request.query.kv),
    isCurrent: () => stream.hasSentAll(),
    isStream: true,
  })
  whenGone(request.raw, reply.raw, () => {
    noted[Symbol.dispose]()
    exit()
    leave()
  })
  openStream(options, reply)
  stream.subscribe()
  stream.open(planOf(instances, watched))
}

/** Returns the services without duplicates. Throws `limit_exceeded`. */
function keysOf({ service = [], env }: WatchQuery, nodeEnv: string): ServiceKey[] {
  const names = [...new Set([service].flat())]
  checkLimit('services in one watch', LIMITS.watchServicesMax, names.length)
  return names.map((name) => ({ env: env ?? nodeEnv, service: name }))
}

/** Returns the prefixes and keys; undefined if the watch has none. Throws `limit_exceeded`. */
function prefixesOf({ kv = [], key = [] }: WatchQuery): PrefixSet | undefined {
  const prefixes = [kv].flat()
  const keys = [key].flat()
  const count = prefixes.length + keys.length
  checkLimit('prefixes in one watch', LIMITS.watchPrefixesMax, count)
  return count > 0 ? new PrefixSet(prefixes, keys) : undefined
}

/** Returns the paths; undefined if the watch has no namespaces. Throws `limit_exceeded`. */
function pathsOf({ ns }: WatchQuery): PathSet | undefined {
  const paths = listOf(ns).map((path) => path.normalize())
  checkLimit('namespaces in one watch', LIMITS.watchPathsMax, paths.length)
  return paths.length > 0 ? new PathSet(paths) : undefined
}

/** Throws `invalid_argument` if `from` is given for a watch without keys or namespaces. */
function checkFrom({ key, kv, ns, from }: WatchQuery): void {
  if (from === undefined || (key ?? kv ?? ns) !== undefined) return
  const message = '"from" applies to keys and namespaces only; add "key", "kv" or "ns", or omit it.'
  throw invalidArgument(message, { field: 'query' })
}
