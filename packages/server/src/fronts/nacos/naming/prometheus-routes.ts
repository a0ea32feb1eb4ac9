/**
 * The paths at which Nacos offers its instances to the HTTP service discovery of Prometheus.
 *
 * @module
 */

import { inBrackets } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import {
  checkStarted,
  SENTINEL_ENV,
  type Operations,
  type ServiceKey,
} from '../../../operations/index.ts'
import { JSON_TYPE } from '../../shared/json-type.ts'
import { jsonListPieces, streamOf } from '../../shared/answers/long-text.ts'
import { lookUpsOf } from '../../shared/readers.ts'
import { envOf, serviceIn } from '../names.ts'
import { hostOf, serviceAt, type NacosHost } from './host.ts'
import { bare } from './instance.ts'
import { offerTo } from './lists.ts'

type Params = { readonly namespace?: string; readonly service?: string }

const PATHS = ['', '/namespaceId/:namespace', '/namespaceId/:namespace/service/:service']

export function addPrometheusRoutes(api: FastifyInstance, clock: Clock): void {
  for (const path of PATHS) {
    api.get<{ Params: Params }>(`/prometheus${path}`, (request, reply) => {
      const { operations, params } = request
      const { namespace, service: name } = params
      const { instances } = operations
      const env = namespace === undefined ? undefined : envOf(namespace, instances.place.env)
      const lookUps = lookUpsOf(request, 'prometheus')
      if (name === undefined) lookUps.all(env)
      else lookUps.service(serviceIn(instances.place.env, { namespace, serviceName: name }).key)
      checkStarted(operations.instances)
      // List the services before the stream starts, so that an error can still be sent as the
      // answer.
      const hosts = hostsOf(operations, instances.list({ env }).withGaps, name)
      return reply.type(JSON_TYPE).send(streamOf(clock, jsonListPieces(hosts, targetOf)))
    })
  }
}

/**
 * Yields the hosts of the services, and undefined for each skipped item. As in Nacos, `name`
 * matches the services of that name in all groups.
 */
function* hostsOf(
  operations: Operations,
  services: Iterable<ServiceKey | undefined>,
  name: string | undefined,
): Iterable<NacosHost | undefined> {
  const { instances } = operations
  const offer = offerTo(operations)
  for (const key of services) {
    yield undefined
    if (!key || key.env === SENTINEL_ENV) continue
    const service = serviceAt(instances, key)
    if (!service || service.name !== (name ?? service.name)) continue
    for (const one of instances.snapshot(key).instances) yield hostOf(service, one, offer)
  }
}

/**
 * Encodes a host as a target. Omits invalid labels, since a single one makes Prometheus reject the
 * whole list, and labels that start with `__`, since they control the scrape.
 */
function targetOf(host: NacosHost | undefined): string {
  if (!host || host.port === 0) return ''
  const labels: Record<string, string> = { __meta_clusterName: host.clusterName }
  for (const [key, value] of Object.entries(host.metadata)) {
    const label = key.replaceAll(/\W/g, '_')
    if (/^(?!__)[A-Za-z_]/.test(label)) labels[label] = value
  }
  return JSON.stringify({ targets: [`${inBrackets(bare(host.ip))}:${host.port}`], labels })
}
