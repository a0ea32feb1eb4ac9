/**
 * Reads, creates, updates and deletes a service over HTTP, as Hyperf does before it registers. In
 * Rollcall, a service exists while it has an instance, and has no settings. So a write stores
 * nothing: it succeeds if Rollcall already behaves as the request asks.
 *
 * @module
 */

import { unescape } from 'node:querystring'
import { invalidArgument, withNacosGroup } from '@rollcall/protocol'
import { stepwise, type Clock, type Later, type Steps } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import { sendPlain, type PlainAnswer } from '../../../http/frequent-calls.ts'
import { refusal } from '../../../http/problem.ts'
import { toWrite, type Operations } from '../../../operations/index.ts'
import { jsonAnswer } from '../../shared/json-type.ts'
import { resultAnswer, textAnswer } from '../answers.ts'
import { type NacosService } from '../names.ts'
import { Parameters } from '../parameters.ts'
import { notOffered } from '../refusals.ts'
import { objectIn } from '../values.ts'
import { hostOf } from './host.ts'
import { offerTo } from './lists.ts'
import { sentService } from './sent.ts'

interface Detail extends NacosService {
  readonly namespace: string
  readonly clusters: readonly string[]
  /** Whether no instance is persistent. */
  readonly ephemeral: boolean
}

const SETTINGS = {
  protectThreshold: 0,
  metadata: {},
  selector: { type: 'none', contextType: 'NONE' },
}
const CLUSTER_SETTINGS = { healthChecker: { type: 'TCP' }, metadata: {} }

const VERSIONS = [
  ['/v1/ns/service', bareDetail, textAnswer('ok')],
  ['/v2/ns/service', detailInResult('namespace'), resultAnswer('ok')],
  ['/v3/admin/ns/service', detailInResult('namespaceId'), resultAnswer('ok')],
] as const

export function addServiceRoutes(api: FastifyInstance, clock: Clock): void {
  for (const [url, answerOf, done] of VERSIONS) {
    api.get(url, async (request, reply) => {
      const detail = await detailOf(request.operations, new Parameters(request), clock)
      if (detail.clusters.length > 0) return sendPlain(reply, answerOf(detail))
      // Hyperf looks for the words "not found".
      const message = `Service "${withNacosGroup(detail)}" was not found; register an instance of it.`
      throw refusal('service_not_found', message)
    })
    api.route({
      method: ['POST', 'PUT', 'DELETE'],
      url,
      async handler(request, reply) {
        const { operations } = request
        const sent = new Parameters(request)
        const { key } = sentService(operations, sent)
        operations.demand('nacos.service', [toWrite(key)], { name: key.service, env: key.env })
        if (request.method === 'DELETE') checkEmpty(await detailOf(operations, sent, clock))
        else checkSettings(sent)
        return sendPlain(reply, done)
      },
    })
  }
}

/**
 * Rejects the settings that would change which instances a caller gets. Metadata is accepted, since
 * it has no such effect.
 */
function checkSettings(sent: Parameters): void {
  if ((sent.number('protectThreshold') ?? 0) !== 0) throw notOffered('threshold')
  // Nacos also accepts a selector that is URL-encoded twice.
  const selector = unescape(sent.text('selector'))
  if (selector !== '' && objectIn('selector', selector)['type'] !== 'none')
    throw notOffered('selector')
}

function checkEmpty(detail: Detail): void {
  if (detail.clusters.length === 0) return
  const message = `Service "${withNacosGroup(detail)}" has instances; deregister them first.`
  throw invalidArgument(message, { field: 'serviceName', hasInstances: true })
}

function detailOf(operations: Operations, sent: Parameters, clock: Clock): Later<Detail> {
  const service = sentService(operations, sent)
  const { instances } = operations.instances.snapshot(service.key)
  const offer = offerTo(operations)
  function* collect(): Steps<Detail> {
    const clusters = new Set<string>()
    let ephemeral = true
    for (const instance of instances) {
      const host = hostOf(service, instance, offer)
      if (host) clusters.add(host.clusterName)
      if (host?.ephemeral === false) ephemeral = false
      yield 1
    }
    const namespace = sent.text('namespaceId') || 'public'
    return { ...service, namespace, clusters: [...clusters], ephemeral }
  }
  return stepwise(clock, collect())
}

function bareDetail({ namespace, group, name, clusters }: Detail): PlainAnswer {
  return jsonAnswer({
    namespaceId: namespace,
    groupName: group,
    name,
    ...SETTINGS,
    clusters: clusters.map((cluster) => ({ name: cluster, ...CLUSTER_SETTINGS })),
  })
}

/** Versions 2 and 3 differ only in the name of the field for the namespace. */
function detailInResult(namespaceField: string): (detail: Detail) => PlainAnswer {
  return ({ namespace, group, name, clusters, ephemeral }) => {
    const entries = clusters.map(
      (clusterName) => [clusterName, { clusterName, ...CLUSTER_SETTINGS }] as const,
    )
    return resultAnswer({
      [namespaceField]: namespace,
      groupName: group,
      serviceName: name,
      ...SETTINGS,
      ephemeral,
      clusterMap: Object.fromEntries(entries),
    })
  }
}
