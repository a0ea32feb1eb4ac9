/**
 * Lists all instances of a namespace, including disabled ones, as Nacos 3 does for operators. The
 * route exists for `rollcall mirror`, and returns a single page.
 *
 * @module
 */

import { appendTo, type Clock } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import { checkComplete, type Operations, type ServiceKey } from '../../../operations/index.ts'
import { JSON_TYPE } from '../../shared/json-type.ts'
import { jsonListPieces, streamOf } from '../../shared/answers/long-text.ts'
import { envOf } from '../names.ts'
import { Parameters } from '../parameters.ts'
import { notOffered } from '../refusals.ts'
import { hostOf, serviceAt } from './host.ts'
import { offerTo } from './lists.ts'

export function addAdminList(api: FastifyInstance, clock: Clock): void {
  api.get('/v3/admin/ns/service/list', (request, reply) => {
    const { operations } = request
    const { instances } = operations
    const sent = new Parameters(request)
    if (sent.flag('withInstances') !== true) throw notOffered('console')
    const services = instances.list({ env: envOf(sent.get('namespaceId'), instances.place.env) })
    // If this node lacked instances, a mirror would remove their copies.
    checkComplete(instances)
    return reply.type(JSON_TYPE).send(streamOf(clock, piecesOf(operations, services.withGaps)))
  })
}

/**
 * Yields the JSON in pieces. Yields an empty string for each skipped item, so that the stream can
 * pause.
 */
function* piecesOf(
  operations: Operations,
  services: Iterable<ServiceKey | undefined>,
): Iterable<string> {
  const { instances } = operations
  const offer = offerTo(operations)
  let count = 0
  yield '{"code":0,"message":"success","data":{"pageNumber":1,"pagesAvailable":1,"pageItems":['
  for (const key of services) {
    yield ''
    if (!key) continue
    const service = serviceAt(instances, key)
    if (!service) continue
    const clusters = new Map<string, string[]>()
    for (const instance of instances.snapshot(key, 'own-and-chosen').instances) {
      yield ''
      const host = hostOf(service, instance, offer)
      if (!host) continue
      appendTo(clusters, host.clusterName, JSON.stringify({ ...host, rollcallId: instance.id }))
    }
    const names = JSON.stringify({ groupName: service.group, serviceName: service.name })
    yield `${count > 0 ? ',' : ''}${names.slice(0, -1)},"clusterMap":{`
    yield* clusterPieces(clusters)
    yield '}}'
    count += 1
  }
  yield `],"totalCount":${count}}}`
}

function* clusterPieces(clusters: ReadonlyMap<string, readonly string[]>): Iterable<string> {
  let separator = ''
  for (const [name, hosts] of clusters) {
    const start = `${separator}${JSON.stringify(name)}:{"hosts":[`
    yield* jsonListPieces(hosts, (host) => host, [start, ']}'])
    separator = ','
  }
}
