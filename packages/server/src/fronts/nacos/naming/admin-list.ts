/**
 * Lists the services of a namespace as Nacos 3 does for operators: with the numbers of their
 * instances, or with the instances themselves. Disabled instances are included. `rollcall mirror`
 * reads the list with instances.
 *
 * @module
 */

import { appendTo, type Clock } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import {
  checkComplete,
  checkStarted,
  type Operations,
  type ServiceKey,
} from '../../../operations/index.ts'
import { JSON_TYPE } from '../../shared/json-type.ts'
import { jsonListPieces, streamOf } from '../../shared/answers/long-text.ts'
import { envOf, type NacosService } from '../names.ts'
import { Parameters } from '../parameters.ts'
import { fault } from '../values.ts'
import { hostOf, serviceAt, type NacosHost } from './host.ts'
import { offerTo } from './lists.ts'

interface PageQuery {
  readonly withInstances: boolean
  /** What the group and the name of a listed service must contain. */
  readonly groupPart: string
  readonly namePart: string
  readonly omitsEmpty: boolean
  /** The page number, starting at 1. */
  readonly pageNo: number
  readonly pageSize: number
}

/** The hosts of a service, and undefined for each instance that Nacos clients cannot call. */
type Hosts = Iterable<(NacosHost & { readonly rollcallId: string }) | undefined>

const USUAL_PAGE_SIZE = 100

export function addAdminList(api: FastifyInstance, clock: Clock): void {
  api.get('/v3/admin/ns/service/list', (request, reply) => {
    const { operations } = request
    const { instances } = operations
    const sent = new Parameters(request)
    const query = queryIn(sent)
    const services = instances.list({ env: envOf(sent.get('namespaceId'), instances.place.env) })
    // If this node lacked instances, a mirror would remove their copies.
    if (query.withInstances) checkComplete(instances)
    else checkStarted(instances)
    const pieces = pagePieces(operations, services.withGaps, query)
    return reply.type(JSON_TYPE).send(streamOf(clock, pieces))
  })
}

function queryIn(sent: Parameters): PageQuery {
  const positive = (name: string): number | undefined => {
    const number = sent.number(name)
    if (number === undefined || (Number.isInteger(number) && number > 0)) return number
    throw fault(name, 'must be a whole number from 1')
  }
  const withInstances = sent.flag('withInstances') === true
  return {
    withInstances,
    groupPart: sent.text('groupNameParam'),
    namePart: sent.text('serviceNameParam'),
    omitsEmpty: !withInstances && sent.flag('ignoreEmptyService') === true,
    pageNo: positive('pageNo') ?? 1,
    // Callers rely on getting all instances of a namespace unless they ask for pages.
    pageSize: positive('pageSize') ?? (withInstances ? Number.MAX_SAFE_INTEGER : USUAL_PAGE_SIZE),
  }
}

/**
 * Yields the JSON in pieces. Yields an empty string for each skipped item, so that the stream can
 * pause.
 */
function* pagePieces(
  operations: Operations,
  services: Iterable<ServiceKey | undefined>,
  query: PageQuery,
): Iterable<string> {
  const { pageNo, pageSize } = query
  const from = (pageNo - 1) * pageSize
  const itemPieces = query.withInstances ? detailPieces : summaryPieces
  let count = 0
  yield `{"code":0,"message":"success","data":{"pageNumber":${pageNo},"pageItems":[`
  for (const key of services) {
    yield ''
    const service = key && serviceAt(operations.instances, key)
    if (!service?.group.includes(query.groupPart) || !service.name.includes(query.namePart))
      continue
    if (query.omitsEmpty && !(yield* hasHost(hostsOf(operations, service)))) continue
    if (count >= from && count < from + pageSize) {
      if (count > from) yield ','
      yield* itemPieces(service, hostsOf(operations, service))
    }
    count += 1
  }
  yield `],"pagesAvailable":${Math.ceil(count / pageSize)},"totalCount":${count}}}`
}

function* hostsOf(operations: Operations, service: NacosService): Hosts {
  const offer = offerTo(operations)
  for (const instance of operations.instances.snapshot(service.key, 'own-and-chosen').instances) {
    const host = hostOf(service, instance, offer)
    yield host && { ...host, rollcallId: instance.id }
  }
}

function* hasHost(hosts: Hosts): Generator<string, boolean> {
  for (const host of hosts) {
    if (host) return true
    yield ''
  }
  return false
}

function* summaryPieces({ group, name }: NacosService, hosts: Hosts): Iterable<string> {
  const clusters = new Set<string>()
  const counts = { ipCount: 0, healthyInstanceCount: 0 }
  for (const host of hosts) {
    yield ''
    if (!host) continue
    clusters.add(host.clusterName)
    counts.ipCount += 1
    if (host.healthy) counts.healthyInstanceCount += 1
  }
  // `triggerFlag` says whether the `protectThreshold` is reached, which Rollcall does not have.
  const view = { name, groupName: group, clusterCount: clusters.size, triggerFlag: 'false' }
  yield JSON.stringify({ ...view, ...counts })
}

function* detailPieces({ group, name }: NacosService, hosts: Hosts): Iterable<string> {
  const clusters = new Map<string, string[]>()
  for (const host of hosts) {
    yield ''
    if (host) appendTo(clusters, host.clusterName, JSON.stringify(host))
  }
  yield `${JSON.stringify({ groupName: group, serviceName: name }).slice(0, -1)},"clusterMap":{`
  let separator = ''
  for (const [cluster, texts] of clusters) {
    const start = `${separator}${JSON.stringify(cluster)}:{"hosts":[`
    yield* jsonListPieces(texts, (text) => text, [start, ']}'])
    separator = ','
  }
  yield '}}'
}
