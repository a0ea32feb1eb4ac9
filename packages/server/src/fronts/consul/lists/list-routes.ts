/**
 * The reads of the catalog and of the health API.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import { andThen, pause } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import { requesterOf } from '../../../http/callers/requester.ts'
import {
  declareFrequent,
  type PlainAnswer,
  type PlainRequest,
} from '../../../http/frequent-calls.ts'
import type { WaitingRequest } from '../../../http/waiting.ts'
import {
  whereToAsk,
  type Operations,
  type ServiceKey,
  type SiteScope,
} from '../../../operations/index.ts'
import { nameIn } from '../../shared/requests/foreign-names.ts'
import { acceptsGzip } from '../../shared/answers/gzip.ts'
import { isMirror, lookUpsOf } from '../../shared/readers.ts'
import { hasSiteNames } from '../../shared/servers.ts'
import { agentNamed } from '../agent.ts'
import { indexedAnswer } from '../answers.ts'
import { answerBlocking } from '../blocking.ts'
import { LIST_KINDS, type ListPath } from './list-forms.ts'
import { toList } from './list-members.ts'
import { ListReader, type ListQuery, type Caches } from './list-reader.ts'
import { ListCache } from './list-cache.ts'
import type { ConsulOptions, NamedRoute } from '../options.ts'
import { Query } from '../query.ts'

/**
 * How long a blocking query waits if its caller may not list services. Such a query does not count
 * against the watcher limit, so its wait is short.
 */
export const BLIND_WAIT_MS = 2_000
const BLIND_WARNING =
  'a Consul client watches an empty list of services; give it a token that may read services'
const NO_SERVICES = { ...indexedAnswer(1, '{}'), isShared: true }

export function addListRoutes(api: FastifyInstance, options: ConsulOptions): void {
  const caches = { ...options, lists: new ListCache(options) }

  for (const path of Object.keys(LIST_KINDS) as ListPath[]) {
    declareFrequent<NamedRoute>(api, {
      method: 'GET',
      url: LIST_KINDS[path].names ? `${path}/*` : path,
      handle(request, wait) {
        const asked = askedIn(request, path)
        for (const key of servicesIn(asked)) lookUpsOf(request, 'consul').service(key)
        if (asked.query.index !== 0) return readChanged(caches, { request, asked }, wait())
        if (isBlind(asked)) return NO_SERVICES
        return andThen(ListReader.open(caches, asked), (reader) => reader.current().answer())
      },
    })
  }
}

async function readChanged(
  options: ConsulOptions & Caches,
  { request, asked }: { readonly request: PlainRequest<NamedRoute>; readonly asked: ListQuery },
  waiting: WaitingRequest,
): Promise<PlainAnswer> {
  using _ = lookUpsOf(request, 'consul').watch({ services: servicesIn(asked) })
  const { index, waitMs } = asked.query
  // Only blocking queries are logged, since Spring's health indicator never sends a token.
  if (isBlind(asked)) {
    const { principal } = asked.operations.caller
    options.log.warn({ principal, ...requesterOf(request) }, BLIND_WARNING)
  }
  const restMs = Math.min(
    waitMs,
    isBlind(asked) ? BLIND_WAIT_MS : options.lists.restMsOf(asked, 'new'),
  )
  if (restMs > 0) await pause(options.clock, restMs)
  if (isBlind(asked)) return NO_SERVICES
  const reader = await ListReader.open(options, asked)
  // A client that has disconnected in the meantime must not occupy a watcher slot.
  const leftMs = request.socket.destroyed ? 0 : waitMs - restMs
  const query = { index, waitMs: leftMs }
  try {
    return await answerBlocking(waiting, options, { query, watched: reader })
  } finally {
    reader.close()
  }
}

function isBlind({ selection, operations }: ListQuery): boolean {
  return (
    selection.path === '/catalog/services' && !operations.caller.rights.allows(toList(operations))
  )
}

/**
 * Parses a list request. As in Consul, only the lists of a service's instances support `tag`, and
 * only the health list supports `passing`.
 */
function askedIn(request: PlainRequest<NamedRoute>, path: ListPath): ListQuery {
  const query = new Query(request, 'linked')
  const { operations } = request
  const { site } = query
  const { names } = LIST_KINDS[path]
  const name = request.params['*'] ?? ''
  if (names && name === '') throw invalidArgument(`Missing ${names} name; add it to the path.`)
  const isHere = site === undefined || site === operations.instances.place.zone
  const selection = {
    path,
    name,
    tags: path.endsWith('/service') ? query.all('tag') : [],
    isPassing: path === '/health/service' && query.flag('passing'),
    nodeMeta: names === 'node' ? [] : query.all('node-meta'),
    filter: query.text('filter'),
    near: query.text('near'),
    scope: site === undefined ? scopeOf(request, path) : { site },
    isForMirror: isMirror(request) || undefined,
    hasSiteNames: site !== undefined || hasSiteNames(operations),
    agent: names === 'node' && isHere ? agentNamed(request, name) : undefined,
  }
  const service = names === 'service' ? nameIn('The name of the service', name) : undefined
  if (site !== undefined && service !== undefined) checkCopied(operations, service, site)
  const id = `consul ${operations.caller.rights.digest}${JSON.stringify(selection)}`
  return { id, operations, selection, service, query, takesGzip: acceptsGzip(request) }
}

/**
 * Returns the sites that a list covers. During a fall-back, alerts and the mirror must still see
 * the failed instances of this site.
 */
function scopeOf(request: PlainRequest<NamedRoute>, path: ListPath): SiteScope {
  return LIST_KINDS[path].names === 'service' && !isMirror(request) ? 'chosen' : 'own-and-chosen'
}

/**
 * Throws if the site has the service but does not copy it to this node. An empty list would tell
 * the client that the site has no instance.
 */
function checkCopied({ instances }: Operations, service: string, site: string): void {
  const zones = instances.zonesWith({ env: instances.place.env, service })
  const omitted = zones.filter(({ zone }) => zone === site)
  if (omitted.length > 0) throw invalidArgument(`This node has no copy; ${whereToAsk(omitted)}.`)
}

/**
 * Returns the services that a request counts as looking up. A list that names no service does not
 * count: it has no instance addresses, or only those of one Consul node.
 */
function servicesIn({ operations, service }: ListQuery): ServiceKey[] {
  return service === undefined ? [] : [{ env: operations.instances.place.env, service }]
}
