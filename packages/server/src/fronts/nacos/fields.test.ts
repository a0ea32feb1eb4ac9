/**
 * The fields that Nacos 2.5 always sends, with their types. Some clients drop a message that lacks
 * one, also if they never read it.
 */

import { describe, expect, test } from 'vitest'
import { accessText } from '../../testing/index.ts'
import { setUpNacosGrpc } from '../../testing/protocols/nacos-harness.ts'
import { setUpOnce } from '../../testing/set-up-once.ts'
import { ORDERS, setUpNacos } from './testing/calls.ts'

const TEXT: unknown = expect.any(String)
const NUMBER: unknown = expect.any(Number)
const FLAG: unknown = expect.any(Boolean)

const DETAIL = {
  instanceId: TEXT,
  ip: TEXT,
  port: NUMBER,
  weight: NUMBER,
  healthy: FLAG,
  clusterName: TEXT,
  metadata: {},
}
const HOST = {
  ...DETAIL,
  serviceName: 'DEFAULT_GROUP@@orders',
  enabled: FLAG,
  ephemeral: FLAG,
  instanceHeartBeatInterval: NUMBER,
  instanceHeartBeatTimeOut: NUMBER,
  ipDeleteTimeout: NUMBER,
  instanceIdGenerator: 'simple',
}
const LIST = {
  name: TEXT,
  groupName: TEXT,
  clusters: TEXT,
  cacheMillis: NUMBER,
  hosts: [HOST],
  lastRefTime: NUMBER,
  checksum: TEXT,
  allIPs: FLAG,
  reachProtectionThreshold: FLAG,
  valid: true,
}
const CONFIG = { content: '{}', contentType: 'json', md5: TEXT, lastModified: NUMBER, beta: false }

const AT = { tenant: '', group: 'g', dataId: 'a.json' }
const SENT = { ...ORDERS, ...AT, content: '{}' }
const instance = { ip: '10.0.0.6', port: 80 }
const registration = { serviceName: 'web', type: 'registerInstance', instance }
const LISTEN = { listen: true, configListenContexts: [{ ...AT, md5: '' }] }
const NO_CONFIG = { lastModified: 0, beta: false }

async function setUp() {
  const t = await setUpNacos()
  await t.enter()
  await t.nacos('POST /v1/cs/configs', SENT)
  return t
}

const open = setUpOnce(setUp)
const guarded = setUpOnce(() => setUpNacos({ token: 'root', access: accessText({}) }))

type Call = [request: string, body: Record<string, unknown>, answer: string, fields: object]

/** `failed` has the fields of a failed answer, beside those that all have. */
const CALLS: [...Call, failed: object][] = [
  ['InstanceRequest', registration, 'InstanceResponse', { type: 'registerInstance' }, {}],
  [
    'PersistentInstanceRequest',
    { ...registration, type: 'deregisterInstance' },
    'InstanceResponse',
    { type: 'deregisterInstance' },
    {},
  ],
  [
    'BatchInstanceRequest',
    { serviceName: 'web', type: 'batchRegisterInstance', instances: [] },
    'BatchInstanceResponse',
    { type: 'batchRegisterInstance' },
    {},
  ],
  ['ServiceQueryRequest', ORDERS, 'QueryServiceResponse', { serviceInfo: LIST }, {}],
  ['SubscribeServiceRequest', ORDERS, 'SubscribeServiceResponse', { serviceInfo: LIST }, {}],
  [
    'ServiceListRequest',
    { groupName: 'g' },
    'ServiceListResponse',
    { count: 0, serviceNames: [] },
    { count: 0 },
  ],
  ['ConfigQueryRequest', AT, 'ConfigQueryResponse', CONFIG, NO_CONFIG],
  ['ConfigPublishRequest', SENT, 'ConfigPublishResponse', {}, {}],
  ['ConfigRemoveRequest', { ...AT, dataId: 'b' }, 'ConfigRemoveResponse', {}, {}],
  [
    'ConfigBatchListenRequest',
    LISTEN,
    'ConfigChangeBatchListenResponse',
    { changedConfigs: [AT] },
    { changedConfigs: [] },
  ],
]

describe('an answer of gRPC', () => {
  const SUCCESS = { resultCode: 200, errorCode: 0, success: true }
  const FAILURE = { resultCode: 500, success: false, message: TEXT }
  const MISSING = { ...FAILURE, errorCode: 300, ...NO_CONFIG }

  test.each<Call>([
    ...CALLS.map(([request, body, answer, fields]): Call => [request, body, answer, fields]),
    ['HealthCheckRequest', {}, 'HealthCheckResponse', {}],
    [
      'ServerCheckRequest',
      {},
      'ServerCheckResponse',
      { connectionId: TEXT, supportAbilityNegotiation: true },
    ],
    ['ConfigQueryRequest', { ...AT, dataId: 'b' }, 'ConfigQueryResponse', MISSING],
    ['OtherRequest', {}, 'ErrorResponse', { ...FAILURE, errorCode: 302 }],
  ])('to %s %j', async (...[request, body, type, fields]) => {
    await using grpc = await setUpNacosGrpc(await open())
    const answer = await (await grpc.connect()).call(request, body)
    expect(answer).toMatchObject({ type, body: { ...SUCCESS, ...fields } })
  })

  test.each(CALLS)('to a refused %s', async (...[request, body, type, , fields]) => {
    await using grpc = await setUpNacosGrpc(await guarded())
    const answer = await (await grpc.connect({ token: 'wrong' })).call(request, body)
    expect(answer).toMatchObject({ type, body: { ...FAILURE, errorCode: 403, ...fields } })
  })
})

describe('a push', () => {
  const push = (module: string, fields: object = {}) => ({
    headers: {},
    requestId: TEXT,
    module,
    ...fields,
  })

  test('has headers, an id and its module', async () => {
    await using t = await setUp()
    await using grpc = await setUpNacosGrpc(t)
    const client = await grpc.connect()
    const next = async (type: string) => (await client.nextPush(type)).body

    await client.ask('SubscribeServiceRequest', { ...ORDERS, subscribe: true })
    await t.clock.advance(500)
    expect(await next('NotifySubscriberRequest')).toEqual(push('naming', { serviceInfo: LIST }))
    await client.ask('ConfigBatchListenRequest', LISTEN)
    await client.ask('ConfigRemoveRequest', AT)
    expect(await next('ConfigChangeNotifyRequest')).toEqual(push('config', AT))
    t.readiness.block('test', 'loading')
    await client.call('ConfigQueryRequest', AT).catch(() => {})
    expect(await next('ConnectResetRequest')).toEqual(push('internal'))
  })

  test('with the abilities of the server goes only to a client that has sent its own', async () => {
    await using t = await setUp()
    await using grpc = await setUpNacosGrpc(t)
    const client = await grpc.connect({ sendsAbilities: false })
    await client.ask('SubscribeServiceRequest', { ...ORDERS, subscribe: true })
    await t.clock.advance(500)
    await client.nextPush('NotifySubscriberRequest')
    expect(client.abilities).toBeUndefined()
  })
})

describe('an answer of HTTP', () => {
  const result = (data: unknown) => ({ code: 0, message: 'success', data })
  const BEAT = { clientBeatInterval: NUMBER, code: 10_200, lightBeatEnabled: true }
  const LOGIN = { accessToken: TEXT, tokenTtl: NUMBER, globalAdmin: FLAG, username: TEXT }
  const SERVICE = {
    groupName: 'DEFAULT_GROUP',
    protectThreshold: 0,
    metadata: {},
    selector: { type: 'none', contextType: 'NONE' },
  }
  const CLUSTER = { healthChecker: { type: 'TCP' }, metadata: {} }
  const PAGE = { totalCount: 1, pageNumber: 1, pagesAvailable: 1, pageItems: [{}] }

  test.each<[string, object]>([
    ['POST /v1/auth/login', LOGIN],
    ['POST /v1/auth/users/login', LOGIN],
    ['GET /v1/ns/instance/list', LIST],
    ['GET /v2/ns/instance/list', result(LIST)],
    ['GET /v3/client/ns/instance/list', result([HOST])],
    ['GET /v1/ns/instance', { ...DETAIL, service: 'DEFAULT_GROUP@@orders' }],
    ['GET /v2/ns/instance', result({ ...DETAIL, serviceName: 'DEFAULT_GROUP@@orders' })],
    ['PUT /v1/ns/instance/beat', BEAT],
    ['PUT /v2/ns/instance/beat', BEAT],
    ['GET /v1/ns/service/list', { count: 1, doms: ['orders'] }],
    ['GET /v2/ns/service/list', result({ count: 1, services: ['orders'] })],
    ['GET /v3/admin/ns/service/list', result(PAGE)],
    [
      'GET /v1/ns/service',
      {
        ...SERVICE,
        namespaceId: 'public',
        name: 'orders',
        clusters: [{ ...CLUSTER, name: 'DEFAULT' }],
      },
    ],
    [
      'GET /v2/ns/service',
      result({
        ...SERVICE,
        namespace: 'public',
        serviceName: 'orders',
        ephemeral: true,
        clusterMap: { DEFAULT: { ...CLUSTER, clusterName: 'DEFAULT' } },
      }),
    ],
    ['GET /v1/ns/operator/metrics', { status: 'UP' }],
    ['GET /v2/ns/operator/metrics', result({ status: 'UP' })],
    ['GET /v2/cs/config', result('{}')],
    ['GET /v3/client/cs/config', result({ resultCode: 200, errorCode: 0, ...CONFIG })],
  ])('to %s', async (line, fields) => {
    const { body } = await (await open()).nacos(line, { ...SENT, withInstances: true })
    expect(body).toMatchObject(fields)
  })

  test.each([
    ['GET /v2/ns/instance', 20_004, 'resource not found'],
    ['GET /v2/ns/service', 21_008, 'service not exist'],
    ['GET /v2/cs/config', 20_004, 'resource not found'],
  ])('to %s for a missing item', async (line, code, message) => {
    const { body } = await (await open()).nacos(line, { ...SENT, namespaceId: 'other' })
    expect(body).toEqual({ code, message, data: TEXT })
  })

  const NOT_CACHED = { 'cache-control': 'no-cache,no-store', pragma: 'no-cache', expires: TEXT }
  const OF_CONFIG = {
    ...NOT_CACHED,
    'content-type': 'application/json; charset=utf-8',
    'config-type': 'json',
    'content-md5': TEXT,
    'last-modified': TEXT,
  }

  test.each([
    ['GET /v1/cs/configs', OF_CONFIG],
    ['GET /v2/cs/config', OF_CONFIG],
    ['POST /v1/cs/configs/listener', NOT_CACHED],
  ])('to %s has its headers', async (line, headers) => {
    const sent = { ...SENT, 'Listening-Configs': 'a.json\u0002g\u0002\u0001' }
    expect((await (await open()).nacos(line, sent)).headers).toMatchObject(headers)
  })
})
