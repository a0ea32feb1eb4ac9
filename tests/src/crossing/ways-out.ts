/**
 * Every way to learn of an instance.
 *
 * @module
 */

import { storedName } from '@rollcall/protocol'
import { soon } from '@rollcall/server/testing'
import { openEvents } from '../../../packages/server/src/testing/connections/watch-reader.ts'
import type { Client, CrossingNode, Reply } from './node.ts'

interface Asking {
  readonly node: CrossingNode
  readonly client: Client
  /** As a client of another protocol writes it. */
  readonly name: string
  readonly env: string
}

/** Returns what the caller has learned. */
type Look = () => Promise<string>

export interface WayOut {
  /** Its folder in `fronts/`. */
  readonly front: string
  /** What the answer says about an instance: its host and port, only its host, or only its service. */
  readonly shows: 'place' | 'host' | 'service'
  /** Whether the request names the service. Otherwise the answer has all. */
  readonly isByName: boolean
  /** Runs before the registration, so that a watch receives it as a change and a cache gets outdated. */
  readonly begin: (asking: Asking) => Promise<Look>
}

type Begin = WayOut['begin']
type Line = (asking: Asking) => string

const NATIVE = '/registry/v1'
const textOf = ({ status, text }: Reply): string => (status === 200 ? text : '')
const inUrl = encodeURIComponent

function read(line: Line, body?: (asking: Asking) => object): Begin {
  return async (asking) => {
    const look = async (): Promise<string> =>
      textOf(await asking.client(line(asking), { body: body?.(asking) }))
    await look()
    return look
  }
}

/** `next` returns the query that waits for a change of a first answer. Without it, `line` waits. */
function poll(line: Line, next?: (first: Reply) => string): Begin {
  return async (asking) => {
    const { client, node } = asking
    const waits = line(asking) + (next?.(await client(line(asking))) ?? '')
    const waiting = node.app.waiters.count
    let isAnswered = false
    const answer = client(waits).finally(() => (isAnswered = true))
    await soon('the poll waits', () => isAnswered || node.app.waiters.count > waiting)
    // A poll of an unknown service may end at once. Its client then sends it again.
    const hasWaited = node.app.waiters.count > waiting
    return async () => textOf(await (hasWaited ? answer : client(waits)))
  }
}

function stream(path: Line): Begin {
  return async (asking) => {
    const { port } = asking.node
    const events = await openEvents(port, path(asking), { authorization: 'Bearer root' })
    return async () => {
      await events.ended
      return JSON.stringify(events.pending())
    }
  }
}

const subscription: Begin = async ({ client, name, env }) => {
  const body = { namespace: env, serviceName: name, subscribe: true }
  const { connection } = await client('GRPC SubscribeServiceRequest', { body })
  return async () => {
    // A push waits for the acknowledgement of the one before, which takes a round trip.
    await connection?.ask('HealthCheckRequest')
    await connection?.ask('SubscribeServiceRequest', { ...body, subscribe: false })
    return JSON.stringify(connection?.pushes.at(-1)?.body['serviceInfo'] ?? {})
  }
}

function dns(...types: readonly ('A' | 'AAAA' | 'SRV')[]): Begin {
  return ({ node, name, env }) => {
    const asked = `${storedName(name)}.service.${env.replace('.', '-')}.env.rollcall`
    const look = (): Promise<string> =>
      Promise.resolve(
        JSON.stringify(
          types
            .map((type) => node.dns.ask(asked, type))
            .flatMap((one) => [one.answers, one.additionals]),
        ),
      )
    return look().then(() => look)
  }
}

const blocking = (line: Line): Begin =>
  poll(line, ({ headers }) => `?index=${String(headers['x-consul-index'])}`)

const way =
  (front: string, isByName: boolean) =>
  (shows: WayOut['shows'], begin: Begin): WayOut => ({ front, shows, isByName, begin })
const [native, nativeOfAll] = [way('native', true), way('native', false)]
const [eureka, eurekaOfAll] = [way('eureka', true), way('eureka', false)]
const [consul, consulOfAll] = [way('consul', true), way('consul', false)]
const [nacos, nacosOfAll] = [way('nacos', true), way('nacos', false)]
const bilibili = way('bilibili', true)

const service = ({ name, env }: Asking): string => `service=${storedName(name)}&env=${env}`
const app = ({ name, env }: Asking): string => `env=${env}&appid=${inUrl(name)}&status=1`
const inNacos = ({ name, env }: Asking): string => `namespaceId=${env}&serviceName=${inUrl(name)}`
const ofService: Line = ({ name, env }) => `GET ${NATIVE}/services/${storedName(name)}?env=${env}`

export const WAYS_OUT: Readonly<Record<string, WayOut>> = {
  'native service': native('place', read(ofService)),
  'native long poll': native(
    'place',
    poll(ofService, () => '&wait=1m'),
  ),
  'native watch': native(
    'place',
    stream((asking) => `/watch?${service(asking)}`),
  ),
  'native list': nativeOfAll(
    'service',
    read(({ env }) => `GET ${NATIVE}/services?env=${env}`),
  ),
  explain: native(
    'place',
    read((asking) => `GET ${NATIVE}/explain?${service(asking)}`),
  ),
  Prometheus: native(
    'place',
    read((asking) => `GET ${NATIVE}/prometheus/targets?${service(asking)}`),
  ),
  'Prometheus with a port': native(
    'host',
    read((asking) => `GET ${NATIVE}/prometheus/targets?${service(asking)}&port=9100`),
  ),
  'Prometheus machines': nativeOfAll(
    'host',
    read(() => `GET ${NATIVE}/prometheus/targets?kind=machines&port=9100`),
  ),
  dashboard: nativeOfAll(
    'service',
    stream(() => '/overview'),
  ),
  audit: nativeOfAll(
    'service',
    read(() => `GET ${NATIVE}/audit`),
  ),
  'audit of the cluster': nativeOfAll(
    'service',
    read(() => `GET ${NATIVE}/cluster/audit`),
  ),
  backup: nativeOfAll('host', ({ client }) =>
    Promise.resolve(async () => {
      const lines = (await client(`GET ${NATIVE}/backup`)).text.trim().split('\n')
      const entries = lines.map((line) => JSON.parse(line) as { k?: string; v?: string })
      return entries.map(({ k = '', v = '' }) => k + Buffer.from(v, 'base64').toString()).join()
    }),
  ),
  'bilibili fetch': bilibili(
    'place',
    read((asking) => `GET /discovery/fetch?${app(asking)}`),
  ),
  'bilibili fetchs': bilibili(
    'place',
    read((asking) => `GET /discovery/fetchs?${app(asking)}`),
  ),
  'bilibili poll': bilibili(
    'place',
    poll((asking) => `GET /discovery/poll?${app(asking)}&hostname=c&latest_timestamp=0`),
  ),
  'bilibili polls': bilibili(
    'place',
    poll((asking) => `GET /discovery/polls?${app(asking)}&hostname=c&latest_timestamp=0`),
  ),
  'bilibili all': way('bilibili', false)(
    'place',
    read(() => 'GET /discovery/fetch/all'),
  ),
  'article fetch': way('article', true)(
    'place',
    read(
      () => 'POST /api/fetch',
      ({ name, env }) => ({ env, appid: name }),
    ),
  ),
  'Eureka apps': eurekaOfAll(
    'place',
    read(() => 'GET /eureka/apps'),
  ),
  'Eureka delta': eurekaOfAll(
    'place',
    read(() => 'GET /eureka/apps/delta'),
  ),
  'Eureka app': eureka(
    'place',
    read(({ name }) => `GET /eureka/apps/${inUrl(name)}`),
  ),
  'Eureka vip': eureka(
    'place',
    read(({ name }) => `GET /eureka/vips/${inUrl(name)}`),
  ),
  'Eureka secure vip': eureka(
    'place',
    read(({ name }) => `GET /eureka/svips/${inUrl(name)}`),
  ),
  'Consul health': consul(
    'place',
    read(({ name }) => `GET /v1/health/service/${inUrl(name)}?passing`),
  ),
  'Consul blocking health': consul(
    'place',
    blocking(({ name }) => `GET /v1/health/service/${inUrl(name)}`),
  ),
  'Consul catalog': consul(
    'place',
    read(({ name }) => `GET /v1/catalog/service/${inUrl(name)}`),
  ),
  'Consul blocking services': consulOfAll(
    'service',
    blocking(() => 'GET /v1/catalog/services'),
  ),
  'Consul nodes': consulOfAll(
    'host',
    read(() => 'GET /v1/catalog/nodes'),
  ),
  'Consul checks': consulOfAll(
    'service',
    read(() => 'GET /v1/health/state/any'),
  ),
  'Nacos list': nacos(
    'place',
    read((asking) => `GET /nacos/v1/ns/instance/list?${inNacos(asking)}&healthyOnly=true`),
  ),
  'Nacos list of v3': nacos(
    'place',
    read((asking) => `GET /nacos/v3/client/ns/instance/list?${inNacos(asking)}`),
  ),
  'Nacos query by gRPC': nacos(
    'place',
    read(
      () => 'GRPC ServiceQueryRequest',
      ({ name, env }) => ({ namespace: env, serviceName: name }),
    ),
  ),
  'Nacos subscription': nacos('place', subscription),
  'Nacos services': nacosOfAll(
    'service',
    read(({ env }) => `GET /nacos/v1/ns/service/list?namespaceId=${env}`),
  ),
  'Nacos targets': nacosOfAll(
    'place',
    read(() => 'GET /nacos/prometheus'),
  ),
  'DNS address': way('dns', true)('host', dns('A', 'AAAA')),
  'DNS SRV': way('dns', true)('place', dns('SRV')),
  'Sentinel machines': way('sentinel', true)(
    'place',
    read(({ name }) => `GET /app/${inUrl(name)}/machines.json`),
  ),
  'lodastack agents': way('lodastack', false)(
    'host',
    read(() => 'GET /api/v1/agents'),
  ),
}
