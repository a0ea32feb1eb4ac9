/**
 * Reads that return at once: apps, all instances, the nodes of the registry.
 *
 * @module
 */

import { DISCOVERY_SERVICE, originalName } from '@rollcall/protocol'
import { andThen, type Clock } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import {
  effectiveStatus,
  type ClusterHealth,
  type Instances,
  type ShownInstance,
} from '../../operations/index.ts'
import { streamByName } from '../shared/answers/by-name.ts'
import { UP, WAITING } from '../shared/discovery-instances.ts'
import { lookUpsOf } from '../shared/readers.ts'
import { declareFrequent, type PlainRequest } from '../../http/frequent-calls.ts'
import { Memo } from '../../http/memo.ts'
import {
  answerOf,
  checkCallback,
  envelope,
  headersOf,
  NOT_FOUND,
  OK,
  send,
  sharedAnswerOf,
} from './answers.ts'
import { IN_ENVELOPE, type AppBodies, type AppQuery } from './app-bodies.ts'
import { encodeInstance } from './instances.ts'
import { APPS_MAX, LONG_URL, Parameters } from './parameters.ts'

/**
 * Matches a C++ client that expects `instances` to be a list, but cannot be configured to request a
 * list.
 */
const FLAT_CLIENT = /^brpc\//
/** Clients repeat their URLs, so the parameters of short ones are remembered. */
const URLS_REMEMBERED = 2_048
const REMEMBERED_MAX_LENGTH = 256
const NODE_UP = 0
const NODE_LOST = 1
const SCHEME = /^[^/]*:\/\//

export function addReadRoutes(app: FastifyInstance, apps: AppBodies, clock: Clock): void {
  const queries = new Memo<AppQuery>(URLS_REMEMBERED)
  const queryOf = (request: PlainRequest): AppQuery => {
    const parameters = new Parameters(request)
    const query = reader(request, parameters)(parameters.name('appid'))
    return request.url.length > REMEMBERED_MAX_LENGTH ? query : queries.offer(request.url, query)
  }

  declareFrequent(app, {
    method: 'GET',
    url: '/fetch',
    handle(request) {
      const query = forClient(request, queries.get(request.url) ?? queryOf(request))
      lookUpsOf(request, 'bilibili').service(query)
      return andThen(apps.get(request.operations.instances, query), (body) =>
        body.exists ? sharedAnswerOf(request, body) : answerOf(request, NOT_FOUND),
      )
    },
  })

  declareFrequent(app, {
    method: 'GET',
    url: '/fetchs',
    config: LONG_URL,
    handle(request) {
      const parameters = new Parameters(request)
      const queryFor = reader(request, parameters)
      const names = new Set(parameters.names('appid', APPS_MAX))
      const wanted = Array.from(names, (name) => forClient(request, queryFor(name)))
      const lookUps = lookUpsOf(request, 'bilibili')
      for (const query of wanted) lookUps.service(query)
      const joined = andThen(apps.getAll(request.operations.instances, wanted), (bodies) =>
        apps.join(
          'fetchs',
          bodies.filter(({ exists }) => exists),
          () => IN_ENVELOPE,
        ),
      )
      return andThen(joined, (answer) => sharedAnswerOf(request, answer))
    },
  })

  app.get('/fetch/all', (request, reply) => {
    const { instances } = request.operations
    lookUpsOf(request, 'bilibili').all()
    const [before, after] = IN_ENVELOPE
    const encode = (shown: ShownInstance, latest: bigint) =>
      encodeInstance(shown, { latest, renewedAtMs: undefined })
    return reply
      .headers(headersOf(OK))
      .send(streamByName(instances, { clock, before, after, encode }))
  })

  app.get('/nodes', (request, reply) => {
    const { instances, health } = request.operations
    const data = JSON.stringify(nodes(instances, health()))
    return send(reply, OK, envelope(OK, data))
  })
}

function reader(request: PlainRequest, parameters: Parameters): (service: string) => AppQuery {
  checkCallback(request)
  const env = parameters.name('env')
  const zone = parameters.optionalName('zone')
  const status = parameters.positive('status') & (UP | WAITING)
  const isFlat = parameters.flag('flat')
  return (service) => ({ env, service, zone, status, isFlat })
}

function forClient({ headers }: PlainRequest, query: AppQuery): AppQuery {
  return FLAT_CLIENT.test(headers['user-agent'] ?? '') ? { ...query, isFlat: true } : query
}

/** Returns the registry nodes in this node's zone, as addresses without a scheme. */
function nodes(instances: Instances, { lost }: ClusterHealth) {
  const { env, zone } = instances.place
  const known = [...instances.snapshot({ env, service: DISCOVERY_SERVICE }).instances]
  return known
    .filter((shown) => shown.zone === zone)
    .flatMap(({ id, record, heldSinceMs }) => {
      const isUp = effectiveStatus(record) === 'up' && heldSinceMs === 0 && !lost.includes(id)
      const status = isUp ? NODE_UP : NODE_LOST
      // A node that also allows plain HTTP has its address with both schemes.
      const addrs = record.content.addresses.map((url) => url.replace(SCHEME, '').split('/', 1)[0])
      return Array.from(new Set(addrs), (addr = '') => ({ addr, status, zone: originalName(zone) }))
    })
}
