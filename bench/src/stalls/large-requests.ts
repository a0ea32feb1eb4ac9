/**
 * The requests of each front whose work may grow with the registry.
 *
 * @module
 */

import { API_BASE, LIMITS } from '@rollcall/protocol'
import { jsonCall } from '../clients/node.ts'
import { JSON_TYPE, requestOf, TOKEN, type Call, type Request } from '../clients/requests.ts'
import type { Reading } from '../drivers/probes/large-reader.ts'
import { batchOf, serviceOf } from '../instances/workload.ts'
import { go } from '../peers/consul-requests.ts'
import { spring } from '../peers/eureka-requests.ts'
import { bulkRegistration, workloadOf, type Size } from './fill.ts'

export interface LargeRequest extends Reading {
  /** For `--only`. */
  readonly name: string
  /** How often a whole answer contains `counted`, at least. */
  readonly least?: number
}

type Expected = Pick<LargeRequest, 'counted' | 'least' | 'endsWith'>
type Entry = readonly [name: string, request: Request, expected?: Expected]

const FETCHS_MAX = 256
const BLOCKING = 'index={index}&wait=2000ms'

export function largeRequests(size: Size): LargeRequest[] {
  const fronts = { consul: ofConsul, eureka: ofEureka, native: ofNative, other: ofOthers }
  return Object.entries(fronts).flatMap(([front, entriesOf]) =>
    entriesOf(size).map(([name, request, expected]) => ({
      name: `${front}-${name}`,
      request,
      ...expected,
    })),
  )
}

function ofConsul({ instances, services, keys }: Size): Entry[] {
  const call = (method: string, path: string, text?: string) =>
    withHeader(go(method, `/v1/${path}`, text), ['X-Consul-Token', TOKEN])
  const get = (path: string) => call('GET', path)
  const checks = each('"ServiceName":"orders-', instances)
  const names = each('"orders-', services)
  const allKeys = each('"config/orders-', keys)
  const tree = JSON.stringify([{ KV: { Verb: 'get-tree', Key: 'config/' } }])
  return [
    ['state-any', get('health/state/any'), checks],
    ['state-blocking', get(`health/state/any?${BLOCKING}`), checks],
    ['state-critical', get('health/state/critical')],
    ['state-filter', get(`health/state/any?filter=${encodeURIComponent('Status != passing')}`)],
    ['services-all', get('catalog/services'), names],
    ['services-blocking', get(`catalog/services?${BLOCKING}`), names],
    ['nodes', get('catalog/nodes'), each('"Node":"10.', Math.min(instances, 62_500) / 2)],
    ['node', get('catalog/node/10.0.0.7'), each('"Service":"orders-', 1)],
    ['service', get('health/service/orders-7'), each('"Service":"orders-7"', instances / services)],
    ['agent', get('agent/services')],
    ['keys-values', get('kv/?recurse='), allKeys],
    ['keys-names', get('kv/?keys='), allKeys],
    ['keys-folders', get('kv/config/?keys=&separator=%2F'), each('"config/orders-', keys / 10)],
    ['keys-txn', call('PUT', 'txn', tree), allKeys],
    ['sessions', get('session/list')],
  ]
}

function ofEureka({ instances, services }: Size): Entry[] {
  const get = (path: string) =>
    withHeader(spring('GET', `/eureka/${path}`), ['Authorization', `Bearer ${TOKEN}`])
  const xml = withHeader(get('apps'), ['Accept', 'application/xml'])
  return [
    ['apps', get('apps/'), each('"instanceId":', instances)],
    ['xml', xml, each('<instanceId>', instances)],
    ['delta', get('apps/delta'), each('"apps__hashcode":', 1)],
    ['vip', get('vips/orders-7'), each('"instanceId":', instances / services)],
    ['instance', get('instances/i-7'), each('"instanceId":', 1)],
  ]
}

function ofNative(size: Size): Entry[] {
  const { instances, services, keys } = size
  const sdk = (call: Call) => requestOf('SDK', call)
  const get = (path: string) => sdk({ method: 'GET', path: `${API_BASE}/${path}` })
  const page = `limit=${LIMITS.pageMax}`
  const watched = namesOf(size, LIMITS.watchServicesMax)
  const renewed = Math.min(instances, LIMITS.heartbeatsMax)
  const body = { type: JSON_TYPE, text: batchOf(workloadOf(size), 0, renewed) }
  const lastPart = { endsWith: '"more":false' }
  return [
    [
      'services',
      get(`services?env=*&${page}`),
      each('"service":', Math.min(services, LIMITS.pageMax)),
    ],
    ['search', get('instances?q=nowhere')],
    ['machine', get('instances?hostname=nowhere')],
    ['explain', get('explain?service=ordres-7&id=i-7'), each('"verdict":', 1)],
    ['changes', get('changes'), each('"firstAt":', 1)],
    ['changes-service', get('changes?service=orders-7'), each('"firstAt":', 1)],
    ['changes-machine', get('changes?machine=10.0.0.7'), each('"firstAt":', 1)],
    ['prometheus', byGo('GET', `${API_BASE}/prometheus/targets`), each('"targets":', instances)],
    ['overview', get('overview'), { ...lastPart, ...each('"service":"orders-', services) }],
    [
      'watch-services',
      get(`watch?service=${watched.join('&service=')}`),
      { endsWith: `"service":"${watched.at(-1)}"` },
    ],
    ['watch-keys', get('watch?kv=config/'), { ...lastPart, ...each('"config/orders-', keys) }],
    ['keys-page', get(`kv?${page}`), each('"config/orders-', LIMITS.pageMax)],
    ['keys-folders', get(`kv?prefix=config/&separator=/&${page}`), each('"config/orders-', 1)],
    ['keys-search', get('kv?contains=nowhere')],
    ['backup', get('backup'), each('"end":true', 1)],
    ['doctor', get('doctor')],
    ['metrics', byGo('GET', '/metrics'), each('\nrollcall_instances ', 1)],
    [
      'heartbeats',
      sdk({ method: 'POST', path: `${API_BASE}/heartbeats`, body }),
      each(`"renewed":${renewed},`, 1),
    ],
    ['register', sdk(bulkRegistration(size, 0))],
  ]
}

function ofOthers(size: Size): Entry[] {
  const all = each('"hostname":', size.instances)
  const apps = namesOf(size, FETCHS_MAX).join('&appid=')
  return [
    ['bilibili-all', byGo('GET', '/discovery/fetch/all'), all],
    [
      'bilibili-many',
      byGo('GET', `/discovery/fetchs?env=default&status=3&appid=${apps}`),
      each('"hostname":', FETCHS_MAX),
    ],
    ['article', requestOf('Go', jsonCall('POST', '/api/fetchall', {})), all],
    ['raftd', byGo('GET', '/lease/list')],
    ['lodastack-agents', byGo('GET', '/api/v1/agents')],
    ['lodastack-backup', byGo('GET', '/api/v1/db/backup'), each('"end":true', 1)],
    ['sentinel', byGo('GET', '/app/briefinfos.json')],
  ]
}

/** Returns a request with a header in place of any of that name. */
export function withHeader(request: Request, header: readonly [string, string]): Request {
  const others = request.headers.filter(([name]) => name.toLowerCase() !== header[0].toLowerCase())
  return { ...request, headers: [...others, header] }
}

function byGo(method: string, path: string): Request {
  return requestOf('Go', { method, path })
}

function each(counted: string, least: number): Expected {
  return { counted, least }
}

function namesOf(size: Size, count: number): string[] {
  return Array.from({ length: count }, (_, n) => serviceOf(workloadOf(size), n))
}
