/**
 * Every way to register an instance, and the instances that are tried with each.
 *
 * @module
 */

import { storedName, type Protocol } from '@rollcall/protocol'
import { registrationsOf, socketOn, surveyOf } from '../../../packages/agent/src/testing/surveys.ts'
import type { Client, Reply } from './node.ts'

export interface Shape {
  readonly name: string
  /** The name under which clients look for it. Default: `name`. */
  readonly asked?: string
  readonly alias?: string
  readonly host: string
  readonly port?: number
}

const ORDINARY = { name: 'orders', host: '10.0.0.5', port: 8080 }

export const SHAPES = {
  ordinary: ORDINARY,
  capitals: { ...ORDINARY, name: 'OrderService' },
  'other capitals': { ...ORDINARY, name: 'OrderService', asked: 'ORDERservice' },
  'an alias': { ...ORDINARY, alias: 'shop', asked: 'shop' },
  'a Chinese name': { ...ORDINARY, name: '订单' },
  IPv6: { ...ORDINARY, host: 'fd00::5' },
  'a host name': { ...ORDINARY, host: 'web-5.example.org' },
  'no port': { name: 'orders', host: '10.0.0.5' },
} satisfies Record<string, Shape>

export type ShapeName = keyof typeof SHAPES

export interface WayIn {
  /** Its folder in `fronts/`. */
  readonly front: string
  readonly protocol: Protocol
  /** The shapes that its request cannot express. */
  readonly lacks: readonly ShapeName[]
  readonly env?: string
  /** The service, if the protocol chooses it. */
  readonly service?: string
  readonly isInCatalog?: boolean
  /** The address of the caller, if the test cannot choose it. */
  readonly from?: string
  register(client: Client, shape: Shape): Promise<Reply>
}

const FORM = { 'content-type': 'application/x-www-form-urlencoded' }

function addressesOf({ host, port }: Shape): string[] {
  return port === undefined ? [] : [`http://${host.includes(':') ? `[${host}]` : host}:${port}`]
}

function form(fields: Record<string, string | number>): string {
  return Object.entries(fields)
    .map(([name, value]) => `${name}=${encodeURIComponent(value)}`)
    .join('&')
}

function native(more: object): WayIn['register'] {
  return (client, shape) =>
    client(`PUT /registry/v1/services/${storedName(shape.name)}/instances/a`, {
      body: { addresses: addressesOf(shape), hostname: shape.host, ...more },
    })
}

function nacos(more: object): WayIn['register'] {
  return (client, { name: serviceName, host: ip, port = 0 }) =>
    client('POST /nacos/v1/ns/instance', {
      body: form({ serviceName, ip, port, ...more }),
      headers: FORM,
    })
}

export const WAYS_IN: Readonly<Record<string, WayIn>> = {
  native: { front: 'native', protocol: 'native', lacks: ['an alias'], register: native({}) },
  persistent: {
    front: 'native',
    protocol: 'native',
    lacks: ['an alias'],
    isInCatalog: true,
    register: native({ persistent: true }),
  },
  agent: {
    front: 'native',
    protocol: 'native',
    lacks: ['an alias', 'capitals', 'other capitals', 'a Chinese name', 'a host name', 'no port'],
    register(client, { name, host, port = 0 }) {
      const [, service] = registrationsOf(surveyOf([socketOn(port, { name, address: host })]))
      const instance = { service: service?.service, id: service?.id, ...service?.body }
      return client('PUT /registry/v1/instances', { body: { instances: [instance] } })
    },
  },
  bilibili: {
    front: 'bilibili',
    protocol: 'bilibili',
    lacks: ['an alias', 'no port'],
    register(client, shape) {
      const [addrs = ''] = addressesOf(shape)
      const body = form({
        env: 'default',
        zone: 'z1',
        appid: shape.name,
        hostname: 'a',
        status: 1,
        addrs,
      })
      return client('POST /discovery/register', { body, headers: FORM })
    },
  },
  article: {
    front: 'article',
    protocol: 'article',
    lacks: ['an alias', 'no port'],
    register: (client, shape) =>
      client('POST /api/register', {
        body: {
          env: 'default',
          appid: shape.name,
          hostname: 'a',
          status: 1,
          addrs: addressesOf(shape),
        },
      }),
  },
  Eureka: {
    front: 'eureka',
    protocol: 'eureka',
    lacks: [],
    register(client, { name, alias, host, port }) {
      const instance = {
        instanceId: 'a',
        app: name.toUpperCase(),
        hostName: host,
        ipAddr: '10.0.0.5',
        vipAddress: alias ?? name,
        secureVipAddress: alias ?? name,
        port: { $: port ?? 80, '@enabled': String(port !== undefined) },
        dataCenterInfo: { name: 'MyOwn' },
      }
      return client(`POST /eureka/apps/${encodeURIComponent(instance.app)}`, { body: { instance } })
    },
  },
  "Consul's agent": {
    front: 'consul',
    protocol: 'consul',
    lacks: ['an alias'],
    isInCatalog: true,
    register: (client, { name: Name, host: Address, port: Port }) =>
      client('PUT /v1/agent/service/register', {
        body: { Name, Address, Port, Check: { TTL: '1m', Status: 'passing' } },
      }),
  },
  "Consul's catalog": {
    front: 'consul',
    protocol: 'consul',
    lacks: ['an alias'],
    isInCatalog: true,
    register: (client, { name: Service, host: Address, port: Port }) =>
      client('PUT /v1/catalog/register', {
        body: { Node: 'db', Address, Service: { Service, Port } },
      }),
  },
  Nacos: { front: 'nacos', protocol: 'nacos', lacks: ['an alias'], register: nacos({}) },
  'Nacos by gRPC': {
    front: 'nacos',
    protocol: 'nacos',
    lacks: ['an alias'],
    from: '127.0.0.1',
    register: (client, { name: serviceName, host: ip, port = 0 }) =>
      client('GRPC InstanceRequest', {
        body: { type: 'registerInstance', serviceName, instance: { ip, port } },
      }),
  },
  'Nacos, persistent': {
    front: 'nacos',
    protocol: 'nacos',
    // The node would look the name up, to decide whether it may check the instance.
    lacks: ['an alias', 'a host name'],
    isInCatalog: true,
    register: nacos({ ephemeral: 'false' }),
  },
  Sentinel: {
    front: 'sentinel',
    protocol: 'sentinel',
    lacks: ['an alias', 'a host name', 'no port'],
    env: 'infra.sentinel',
    isInCatalog: true,
    register: (client, { name: app, host: ip, port = 0 }) =>
      client('POST /registry/machine', {
        body: form({ app, ip, port, hostname: 'a' }),
        headers: FORM,
      }),
  },
  lodastack: {
    front: 'lodastack',
    protocol: 'lodastack',
    lacks: [
      'ordinary',
      'capitals',
      'other capitals',
      'an alias',
      'a Chinese name',
      'IPv6',
      'a host name',
    ],
    service: 'infra.machine',
    isInCatalog: true,
    register: (client, { host }) =>
      client('POST /api/v1/agent/report', { body: { newhostname: host, newiplist: [host] } }),
  },
}
