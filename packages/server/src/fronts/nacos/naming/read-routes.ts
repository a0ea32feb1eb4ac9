/**
 * Lists of instances and of services, and single instances, over HTTP.
 *
 * @module
 */

import { withNacosGroup } from '@rollcall/protocol'
import { andThen, type Later } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import {
  declareFrequent,
  sendPlain,
  type PlainAnswer,
  type PlainRequest,
} from '../../../http/frequent-calls.ts'
import { Memo } from '../../../http/memo.ts'
import { refusal } from '../../../http/problem.ts'
import { checkStarted } from '../../../operations/index.ts'
import type { AnswerCache } from '../../shared/answers/answer-cache.ts'
import { acceptsGzip } from '../../shared/answers/gzip.ts'
import { jsonAnswer } from '../../shared/json-type.ts'
import { lookUpsOf } from '../../shared/readers.ts'
import { resultAnswer } from '../answers.ts'
import { Parameters } from '../parameters.ts'
import { findHost } from './find.ts'
import type { NacosHost } from './host.ts'
import { DEFAULT_CLUSTER } from './instance.ts'
import { clustersIn, NacosLists, type InstanceListQuery, type ListsOptions } from './lists.ts'
import { sentService, sentSpot } from './sent.ts'
import { serviceNames, type ServiceNamePage } from './service-list.ts'

const LISTS = [
  ['v1', '/v1/ns/instance/list'],
  ['v2', '/v2/ns/instance/list'],
  ['v3', '/v3/client/ns/instance/list'],
  ['admin', '/v3/admin/ns/instance/list'],
] as const
const QUERIES_MAX = 2_048
const REMEMBERED_URL_MAX_LENGTH = 1_024
const V2_PAGE_SIZE = 20

export function addReadRoutes(api: FastifyInstance, options: ListsOptions): void {
  const { answers } = options
  const lists = new NacosLists(options)
  const queries = new Memo<InstanceListQuery>(QUERIES_MAX)
  for (const [form, url] of LISTS) {
    const handle = (request: PlainRequest): Later<PlainAnswer> => {
      const query = queries.get(request.url) ?? queryOf(request, form, queries)
      lookUpsOf(request, 'nacos').service(query.service.key)
      checkStarted(request.operations.instances)
      const list = lists.get(request.operations, query)
      return andThen(list, ({ body, hasInstances }) => {
        if (form === 'admin' && !hasInstances) throw noInstances(query)
        return body.answer(acceptsGzip(request))
      })
    }
    declareFrequent(api, { method: 'GET', url, handle })
  }
  const get = (url: string, read: (request: PlainRequest) => Promise<PlainAnswer>): void => {
    api.get(url, async (request, reply) => sendPlain(reply, await read(request)))
  }
  get('/v1/ns/instance', async (request) => {
    const host = await detailOf(request)
    return jsonAnswer({ service: host.serviceName, ...host })
  })
  for (const url of ['/v2/ns/instance', '/v3/admin/ns/instance']) {
    get(url, async (request) => resultAnswer(await detailOf(request)))
  }
  get('/v1/ns/service/list', async (request) => {
    const { count, names } = await pageOf(request, answers)
    return jsonAnswer({ count, doms: names })
  })
  get('/v2/ns/service/list', async (request) => {
    const { count, names } = await pageOf(request, answers, V2_PAGE_SIZE)
    return resultAnswer({ count, services: names })
  })
}

/** Parses a list query, and caches it by its URL, since clients repeat their URLs. */
function queryOf(
  { url, operations }: PlainRequest,
  form: InstanceListQuery['form'],
  queries: Memo<InstanceListQuery>,
): InstanceListQuery {
  const sent = new Parameters({ url })
  const clusters = clustersIn(sent.get(form === 'v1' ? 'clusters' : 'clusterName'))
  const query = {
    service: sentService(operations, sent),
    clusters: form === 'admin' ? clusters || DEFAULT_CLUSTER : clusters,
    healthyOnly: sent.flag('healthyOnly') ?? false,
    form,
  }
  return url.length > REMEMBERED_URL_MAX_LENGTH ? query : queries.offer(url, query)
}

function noInstances({ service, clusters }: InstanceListQuery): Error {
  const message = `Service "${withNacosGroup(service)}" was not found in the cluster "${clusters}"; set clusterName, or register an instance.`
  return refusal('service_not_found', message)
}

async function detailOf(request: PlainRequest): Promise<NacosHost> {
  const { operations } = request
  const sent = new Parameters(request)
  const service = sentService(operations, sent)
  const spot = sentSpot(sent)
  lookUpsOf(request, 'nacos').service(service.key)
  return (await findHost(operations, { service, spot })).host
}

function pageOf(
  request: PlainRequest,
  answers: AnswerCache,
  usualSize?: number,
): Later<ServiceNamePage> {
  const sent = new Parameters(request)
  checkStarted(request.operations.instances)
  return serviceNames(request.operations, answers, {
    namespace: sent.get('namespaceId'),
    groupName: sent.get('groupName'),
    pageNo: sent.get('pageNo'),
    pageSize: sent.number('pageSize') ?? usualSize,
  })
}
