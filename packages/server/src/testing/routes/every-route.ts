/**
 * A valid call for every route of every protocol, with the right that it needs. The calls succeed in
 * this order.
 *
 * @module
 */

import type { Area } from '@rollcall/protocol'
import { ROUTES } from '@rollcall/protocol/api'
import { NACOS_PAGES, NACOS_PROBES } from '../../security/index.ts'
import { fileOf } from '../catalog/backup-files.ts'
import type { SoundCall } from '../bad-input/bad-common-rows.ts'
import { SOUND } from './sound-calls.ts'

export interface RouteCall extends SoundCall {
  /** The method and the path, with its parameters in braces. */
  readonly name: string
  /** The call needs a right in all of them. Without any, every principal may make it. */
  readonly areas: readonly Area[]
  /** A right in one of these would also be enough. */
  readonly instead?: readonly Area[]
  readonly may: 'read' | 'write'
  /** The level with which it succeeds, if that is higher. */
  readonly servedWith?: 'write'
  readonly headers?: Readonly<Record<string, string>>
  /** For a caller with the right. Default: a success. */
  readonly outcome?: number
  /** Whether it is a long poll that lasts for its whole second. */
  readonly waits?: boolean
}

const BASE = '/registry/v1'

/** The routes that show no data, or only what the rights of the caller allow. */
export const OPEN_ROUTES: readonly string[] = [
  ...[...ROUTES.values()].flatMap(({ method, path, needs }) =>
    needs === 'nothing' ? `${method} ${path}` : [],
  ),
  'OPTIONS /',
  'GET /',
  'GET /ui',
  'GET /ui/{path}',
  'GET /openapi.json',
  'GET /docs',
  'GET /docs/{path}',
  'POST /api/v1/user/signin',
  'GET /api/v1/user/signout',
  'GET /v1/status/leader',
  'GET /v1/catalog/services',
  ...[...NACOS_PROBES, ...NACOS_PAGES].map((path) => `GET ${path}`),
  // They show only the token that they were given.
  ...['v1/auth', 'v1/auth/users', 'v3/auth/user'].map((at) => `POST /nacos/${at}/login`),
]

const LEASES = { instead: ['coordination', 'operator'] } as const

/** The examples of the declared routes, with the rights that the table states. They need an empty node. */
export const DECLARED_CALLS: readonly RouteCall[] = [...ROUTES.values()].map((route) => {
  const { method, path, needs, orIn: instead = [] } = route
  const name = `${method} ${path}`
  const [may, area] = needs.split(' ') as [string, Area | undefined]
  return {
    ...SOUND[name],
    name,
    areas: area ? [area] : [],
    instead,
    may: may === 'write' ? may : 'read',
    // A lease exists only for the callers that may use it, and the example of a transaction writes.
    ...(/\/(leases|sessions|txn)/.test(name) && { servedWith: 'write' }),
  }
})

type More = Partial<RouteCall>

/** `lines` has one or more methods, the path and the query: `GET,POST /a?b=c`. */
function calls(areas: Area | readonly Area[], may: RouteCall['may']) {
  return (lines: string, more: More = {}): RouteCall[] => {
    const [methods = '', path = '', query] = lines.split(/[ ?]/)
    return methods.split(',').map((method) => ({
      name: `${method} ${path}`,
      areas: [areas].flat(),
      may,
      ...(query !== undefined && { query }),
      ...more,
    }))
  }
}

const of = (area: Area) => ({ reads: calls(area, 'read'), writes: calls(area, 'write') })
const [services, keys, tree] = [of('services'), of('keys'), of('namespaces')]
const [coordination, operator] = [of('coordination'), of('operator')]

const APP = 'env=default&zone=z1&appid=web&hostname=a&status=1'
const BILIBILI = [
  services.writes(`POST /discovery/register?${APP}&addrs=http://a:80`),
  services.writes(`POST /discovery/renew?${APP}`),
  services.writes(`POST /discovery/renew?${APP}&replication=true`),
  services.writes(`POST /discovery/set?${APP}`),
  ...['fetch', 'fetchs', 'fetch/all', 'poll', 'polls', 'nodes'].map((call) =>
    services.reads(`GET /discovery/${call}?${APP}&latest_timestamp=0`),
  ),
  services.writes(`POST /discovery/cancel?${APP}`),
]

const body = { env: 'default', appid: 'web', hostname: 'a', addrs: ['http://a:80'], status: 1 }
const ARTICLE = [
  ...['register', 'renew', 'cancel'].map((call) => services.writes(`POST /api/${call}`, { body })),
  ...['fetch', 'fetchall', 'nodes'].map((call) => services.reads(`POST /api/${call}`, { body })),
]

const instance = {
  hostName: 'h',
  app: 'WEB',
  ipAddr: '10.0.0.1',
  dataCenterInfo: { name: 'MyOwn' },
}
const OF_EUREKA = { path: { app: 'WEB', id: 'h', vip: 'web' } }
const EUREKA_READS = [
  'apps',
  'apps/delta',
  'apps/{app}',
  'apps/{app}/{id}',
  'instances/{id}',
  'vips/{vip}',
  'svips/{vip}',
]
const EUREKA = ['/eureka', '/eureka/v2'].flatMap((at) =>
  ['', '/'].flatMap((end) => [
    services.writes(`POST ${at}/apps/{app}${end}`, { ...OF_EUREKA, body: { instance } }),
    ...EUREKA_READS.map((path) => services.reads(`GET ${at}/${path}${end}`, OF_EUREKA)),
    services.writes(`PUT,DELETE ${at}/apps/{app}/{id}/status${end}?value=DOWN`, OF_EUREKA),
    services.writes(`PUT ${at}/apps/{app}/{id}/metadata${end}?a=b`, OF_EUREKA),
    services.writes(`PUT,DELETE ${at}/apps/{app}/{id}${end}`, OF_EUREKA),
  ]),
)

const CONSUL_READS = [
  ...[
    'health/service',
    'health/checks',
    'health/node',
    'catalog/service',
    'catalog/node',
    'catalog/node-services',
  ].map((path) => services.reads(`GET /v1/${path}/{service}`)),
  ...['catalog/nodes', 'catalog/datacenters', 'status/peers', 'agent/self', 'agent/members'].map(
    (path) => services.reads(`GET /v1/${path}`),
  ),
  services.reads('GET /v1/health/state/{state}', { path: { state: 'any' } }),
]

const OF_WEB = { path: { id: 'service:web' } }
const ON_NODE = { Node: 'n', Address: '10.0.0.7', Service: { Service: 'web' } }
const CONSUL_AGENT = [
  services.writes('PUT /v1/agent/service/register', {
    body: { Name: 'web', Check: { TTL: '1m' } },
  }),
  services.reads('GET /v1/catalog/nodes?index=9000000000000000&wait=1s', {
    outcome: 200,
    waits: true,
  }),
  services.writes('PUT /v1/agent/check/register', {
    body: { Name: 'a', ServiceID: 'web', TTL: '1m' },
  }),
  ...['fail', 'warn', 'pass'].map((call) =>
    services.writes(`PUT /v1/agent/check/${call}/{id}`, OF_WEB),
  ),
  services.writes('PUT /v1/agent/check/update/{id}', { body: { Status: 'passing' } }),
  ...[
    'services',
    'checks',
    'service/{service}',
    'health/service/id/{service}',
    'health/service/name/{service}',
  ].map((path) => services.reads(`GET /v1/agent/${path}`)),
  services.writes('PUT /v1/agent/check/deregister/{id}'),
  services.writes('PUT /v1/agent/service/maintenance/{service}?enable=true'),
  services.writes('PUT /v1/agent/maintenance?enable=true'),
  services.writes('PUT /v1/agent/service/deregister/{service}'),
  services.writes('PUT /v1/catalog/register', { body: ON_NODE }),
  services.writes('PUT /v1/catalog/register', {
    body: {
      ...ON_NODE,
      Service: { ID: 'b', Service: 'web' },
      Check: { Name: 'c', ServiceID: 'web' },
    },
  }),
  services.writes('PUT /v1/catalog/deregister', { body: ON_NODE }),
]

const AT_WEB = 'serviceName=web&ip=10.0.0.1&port=81'
const ADMIN = '/nacos/v3/admin'
const NACOS_NAMING = [
  ...['/nacos/v1/ns', '/nacos/v2/ns'].flatMap((at) => [
    services.writes(`POST,PUT,PATCH ${at}/instance?${AT_WEB}&weight=2`),
    services.writes(`PUT ${at}/instance/beat?${AT_WEB}`),
    ...['instance', 'instance/list', 'service', 'service/list', 'operator/metrics'].map((path) =>
      services.reads(`GET ${at}/${path}?${AT_WEB}`),
    ),
    services.writes(`POST ${at}/instance?${AT_WEB}&ephemeral=false&healthy=false`),
    services.writes(`PUT ${at}/health/instance?${AT_WEB}&healthy=true`),
    services.writes(`DELETE ${at}/instance?${AT_WEB}`),
    services.writes(`POST,PUT,DELETE ${at}/service?serviceName=empty&protectThreshold=0`),
  ]),
  services.writes(`POST,PUT ${ADMIN}/ns/instance?${AT_WEB}&weight=2`),
  services.writes(`PUT ${ADMIN}/ns/instance/partial?${AT_WEB}&weight=3`),
  ...['instance', 'instance/list', 'service', 'service/list', 'ops/metrics'].map((path) =>
    services.reads(`GET ${ADMIN}/ns/${path}?${AT_WEB}`),
  ),
  services.writes(`POST ${ADMIN}/ns/instance?${AT_WEB}&ephemeral=false&healthy=false`),
  services.writes(`PUT ${ADMIN}/ns/health/instance?${AT_WEB}&healthy=true`),
  services.writes(`DELETE ${ADMIN}/ns/instance?${AT_WEB}`),
  services.writes(`POST,PUT,DELETE ${ADMIN}/ns/service?serviceName=empty&protectThreshold=0`),
  services.reads(`GET ${ADMIN}/core/cluster/node/list`),
  services.writes(`POST,DELETE /nacos/v3/client/ns/instance?${AT_WEB}`),
  services.reads(`GET /nacos/v3/client/ns/instance/list?${AT_WEB}`),
  // No id has this address, so the node searches for it.
  services.reads(`GET /nacos/v1/ns/instance?${AT_WEB}1`, { outcome: 404 }),
  services.reads('GET /nacos/v1/ns/operator/servers'),
  services.reads(`GET ${ADMIN}/ns/service/list?withInstances=true`),
  ...['', '/namespaceId/{env}', '/namespaceId/{env}/service/{service}'].map((path) =>
    services.reads(`GET /nacos/prometheus${path}`, { path: { env: 'public', service: 'web' } }),
  ),
]

const AT_CONFIG = 'dataId=a&group=g&content=1'
const NACOS_CONFIG = [
  ...['/nacos/v1/cs/configs', '/nacos/v2/cs/config', `${ADMIN}/cs/config`].flatMap((at) => [
    keys.writes(`POST ${at}?${AT_CONFIG}`),
    keys.reads(`GET ${at}?${AT_CONFIG}`),
    keys.writes(`DELETE ${at}?${AT_CONFIG}`),
  ]),
  keys.reads(`GET /nacos/v3/client/cs/config?${AT_CONFIG}`),
  keys.reads('POST /nacos/v1/cs/configs/listener?Listening-Configs=a%02g%02%01'),
]

const ANY = 'GET,POST,PUT,PATCH,DELETE'
const MACHINE = 'app=shop&ip=10.0.0.1&port=8719'
const SENTINEL = [
  services.writes(`${ANY} /registry/machine?${MACHINE}`),
  ...['names', 'briefinfos'].map((list) => services.reads(`GET /app/${list}.json`)),
  services.reads('GET /app/{app}/machines.json', { path: { app: 'shop' } }),
  services.writes(`${ANY} /app/{app}/machine/remove.json?${MACHINE}`, { path: { app: 'shop' } }),
]

const RAFTD = [
  keys.writes('PUT,DELETE /key/{key}', { path: { key: 'a' } }),
  keys.reads('GET /key/{key}', { path: { key: 'a' } }),
  keys.writes('POST /lease/grant?ttl=60&name=n'),
  keys.writes('POST /lease/keepalive/{lease}?key=k&data=v'),
  keys.writes('POST /lease/keepalive/{lease}'),
  keys.reads('GET,POST /lease/timetolive/{lease}', LEASES),
  keys.reads('GET,POST /lease/kv/{key}?prefix=n', { path: { key: 'k' } }),
  keys.reads('GET /lease/list', LEASES),
  keys.writes('POST /lease/revoke/{lease}', LEASES),
  operator.reads('POST /join', {
    body: { id: 'n4', httpAddr: 'h:1', raftAddr: 'h:2' },
    outcome: 404,
  }),
]

const ONE = { path: { key: 'a' } }
const CONSUL_KEYS = [
  ...['', '?recurse', '?keys'].map((query) => keys.reads(`GET /v1/kv/{key}${query}`, ONE)),
  keys.reads('GET /v1/kv/{key}?keys&index=999999&wait=1s', { ...ONE, waits: true }),
  ...['', '?cas=1'].map((query) => keys.writes(`PUT,DELETE /v1/kv/{key}${query}`, ONE)),
  keys.writes('PUT /v1/txn', { body: [{ KV: { Verb: 'set', Key: 'a' } }] }),
  keys.writes('PUT /v1/session/create', LEASES),
  keys.writes('PUT /v1/session/renew/{id}', { ...LEASES, outcome: 404 }),
  keys.writes('PUT /v1/session/destroy/{id}', LEASES),
  ...['list', 'info/{id}', 'node/{id}'].map((at) => keys.reads(`GET /v1/session/${at}`, LEASES)),
  keys.reads('GET /v1/session/list?index=999999&wait=1s', { ...LEASES, outcome: 200, waits: true }),
]

const V1 = '/api/v1'
const DB = { ns: 'db.shop.root', type: 'machine' }
const IN_DB = 'ns=db.shop.root&type=machine'
const update = { os: 'linux' }
const BOTH = ['services', 'namespaces'] as const
const GROUP = 'gname=root.shop-qa'
const PANEL = 'ns=shop.root&dindex=0&pindex=0'
const LODASTACK = [
  tree.writes(`POST ${V1}/ns?ns=shop.root&name=old&type=0`),
  tree.writes(`PUT ${V1}/ns?ns=old.shop.root&name=older`),
  tree.writes(`DELETE ${V1}/ns?ns=older.shop.root`),
  ...['', '/router', '/alarm', '/event'].map((at) => tree.reads(`GET ${V1}${at}/ns`)),
  ...['', '/agent', '/router', '/alarm', '/event'].map((at) =>
    tree.reads(`GET ${V1}${at}/resource?${IN_DB}`),
  ),
  ...['', '/event'].map((at) => tree.reads(`GET ${V1}${at}/resource/search?${IN_DB}&v=h`)),
  tree.writes(`POST ${V1}/resource`, {
    body: { ...DB, resourcelist: ['1', '2'].map((n) => ({ _id: `r${n}`, hostname: `g${n}` })) },
  }),
  tree.writes(`POST ${V1}/resource/add`, { body: { ...DB, resource: { hostname: 'g3' } } }),
  tree.writes(`PUT ${V1}/resource`, { body: { ...DB, resourceid: 'r1', update } }),
  ...['resource/list', 'machine/status'].map((path) =>
    tree.writes(`PUT ${V1}/${path}`, { body: [{ ...DB, resourceid: 'g1', update }] }),
  ),
  tree.writes(`PUT ${V1}/resource/copy?type=machine&from=db.shop.root&to=pool.root&resourceid=r1`),
  tree.writes(`PUT ${V1}/resource/move?type=machine&from=db.shop.root&to=pool.root&resourceid=r2`),
  tree.writes(`DELETE ${V1}/resource?${IN_DB}&resourceid=r1`),
  tree.writes(`DELETE ${V1}/resource/list`, { body: [{ type: 'machine', resourceid: 'g3' }] }),
  tree.writes(`DELETE ${V1}/resource/collect?${IN_DB}&measurements=PROC.nginx.cpu`),
  tree.writes(`POST ${V1}/perm/group?ns=shop.root&gname=qa`),
  tree.writes(`PUT ${V1}/perm/group/member?${GROUP}&members=ann`),
  tree.writes(`PUT ${V1}/perm/group/item?${GROUP}&items=a`),
  tree.writes(`PUT ${V1}/perm/user?username=ann`),
  ...['perm', 'event'].flatMap((at) => [
    tree.reads(`GET ${V1}/${at}/group?${GROUP}`),
    tree.reads(`GET ${V1}/${at}/user/list?usernames=ann`),
  ]),
  tree.reads(`GET ${V1}/perm/group/list?ns=shop.root`),
  tree.reads(`GET ${V1}/perm/user?username=ann`),
  tree.writes(`DELETE ${V1}/perm/user?username=ann`),
  tree.writes(`DELETE ${V1}/perm/group?${GROUP}`),
  tree.reads(`GET ${V1}/perm/check`, { headers: { ns: 'shop.root' } }),
  tree.writes(`POST,PUT,DELETE ${V1}/perm/check`, { headers: { ns: 'shop.root' } }),
  tree.writes(`POST ${V1}/dashboard?${PANEL}`, { body: [] }),
  ...['add', 'panel', 'target'].map((at) =>
    tree.writes(`POST ${V1}/dashboard/${at}?${PANEL}`, { body: {} }),
  ),
  tree.writes(`PUT ${V1}/dashboard/panel/order?${PANEL}`, { body: [0] }),
  tree.reads(`GET ${V1}/dashboard?${PANEL}`),
  ...['/target', '/panel', ''].map((at) =>
    tree.writes(`PUT,DELETE ${V1}/dashboard${at}?${PANEL}&tindex=0&title=t`, { body: {} }),
  ),
  services.writes(`POST ${V1}/agent/ns`, { body: { hostname: 'g4', ip: '10.0.0.4' } }),
  services.writes(`POST,PUT ${V1}/agent/report`, {
    body: { oldhostname: 'g4', newhostname: 'g5', newiplist: ['10.0.0.4'] },
  }),
  services.writes(`PUT ${BASE}/services/{service}/instances/{id}`, {
    path: { service: 'infra.machine', id: 'g6' },
    body: { addresses: ['tcp://10.0.0.6:22'] },
  }),
  services.writes(`POST ${V1}/agent/report`, { body: { newhostname: 'g6' } }),
  services.reads(`GET ${V1}/agents`),
  services.reads(`GET ${V1}/agent?ip=10.0.0.4`),
  calls(BOTH, 'read')(`GET ${V1}/agent?ns=pool.root`),
  ...['peer', 'stats', 'backup', 'db/backup'].map((path) => operator.reads(`GET ${V1}/${path}`)),
]

/** Routes that the description omits, waits and resumed watches, which use other operations than the plain calls. */
const LASTING = [
  // The root cannot be changed.
  tree.writes(`PATCH ${BASE}/namespaces`, { body: { comment: 'c' }, outcome: 403 }),
  tree.writes(`DELETE ${BASE}/namespaces`, { outcome: 403 }),
  services.reads(`GET ${BASE}/overview`),
  services.reads(`GET ${BASE}/watch?service=web`),
  services.reads(`GET ${BASE}/watch?service=web&after=1.1.n0`),
  services.reads(`GET ${BASE}/services/{service}`, { path: { service: 'none' }, outcome: 404 }),
  ...['', '&from=1'].flatMap((from) => [
    keys.reads(`GET ${BASE}/watch?kv=a${from}`),
    tree.reads(`GET ${BASE}/watch?ns=shop${from}`),
  ]),
  calls(BOTH, 'read')(`GET ${BASE}/watch?service=web&ns=shop`),
  tree.writes(`POST ${BASE}/restore?ns=pool&dryRun=1`, { body: fileOf([]).toString() }),
  keys.writes(`POST ${BASE}/txn`, { body: { then: [{ delete: { key: 'a' } }] } }),
  services.writes(`PUT ${BASE}/instances`, {
    body: { instances: [{ service: 'b', id: 'b', addresses: ['http://b:80'] }] },
  }),
  services.writes(`PUT ${BASE}/services/{service}/instances/{id}`, {
    path: { service: 'db', id: 'db-1' },
    body: { addresses: ['tcp://db:5432'], persistent: true },
  }),
  services.writes(`POST ${BASE}/heartbeats`, { body: { instances: [] } }),
  services.writes(`POST ${BASE}/heartbeats`, { body: { instances: [{ service: 'a', id: 'a' }] } }),
  services.writes(`POST ${BASE}/services/{service}/instances/{id}/heartbeat`),
  keys.reads(`GET ${BASE}/kv/{key}`, { path: { key: 'a' }, headers: { 'if-none-match': '"1"' } }),
  coordination.reads(`GET ${BASE}/elections/{name}`, { headers: { accept: 'text/event-stream' } }),
  coordination.reads(`GET ${BASE}/elections/{name}?after=0&wait=1s`, { outcome: 304, waits: true }),
  ...(
    [
      ['a', '', 200],
      ['b', '', 409],
      ['c', '?wait=1s', 409],
    ] as const
  ).map(([owner, query, outcome]) =>
    coordination.writes(`POST ${BASE}/locks/{name}/acquire${query}`, {
      body: { owner, lease: 7 },
      waits: query !== '',
      outcome,
    }),
  ),
  ...['a', 'b'].map((candidate) =>
    coordination.writes(`POST ${BASE}/elections/{name}/campaign?wait=1s`, {
      path: { name: 'other' },
      body: { candidate, lease: 7 },
      outcome: 200,
      waits: candidate === 'b',
    }),
  ),
  coordination.writes(`PUT ${BASE}/groups/{name}`, { body: { source: { count: 1 } } }),
  coordination.writes(`PUT ${BASE}/groups/{name}/members/{member}`, { body: { lease: 7 } }),
  coordination.reads(
    `GET ${BASE}/groups/{name}/members/{member}/assignment?inc=7&after=999999&wait=1s`,
    { outcome: 304, waits: true },
  ),
]

const RESTORES = ['restore', 'db/restore'].map((path) =>
  operator.writes(`POST,PUT ${V1}/${path}`, { body: fileOf([]).toString() }),
)

/** They need the content of `fill`. */
export const OTHER_CALLS: readonly RouteCall[] = [
  ...CONSUL_KEYS.flat(),
  ...CONSUL_AGENT.flat(),
  ...NACOS_CONFIG.flat(),
  ...NACOS_NAMING.flat(),
  ...[BILIBILI, EUREKA, CONSUL_READS, ARTICLE, SENTINEL, RAFTD, LODASTACK, LASTING, RESTORES].flat(
    2,
  ),
]
