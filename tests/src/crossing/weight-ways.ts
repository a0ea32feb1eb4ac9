/**
 * Every way to register a weight, and the way in which each kind of balancer reads it.
 *
 * @module
 */

import type { ServiceView } from '@rollcall/protocol'
import type { Client, CrossingNode, Reply } from './node.ts'

type Metadata = Readonly<Record<string, unknown>>

interface Registration {
  readonly service: string
  /** Identifies the instance in all protocols. */
  readonly port: number
  /** Not sent by protocols that have no field for it. */
  readonly weight: number
  readonly metadata: Metadata
}

type Register = (client: Client, registration: Registration) => Promise<Reply>
/** Returns the weight by which a balancer treats each instance. */
type Read = (node: CrossingNode, service: string) => Promise<{ port: number; weight: number }[]>

const IP = '10.0.0.5'
const inQuery = (value: object): string => encodeURIComponent(JSON.stringify(value))

function native(persistent: boolean): Register {
  return (client, { service, port, weight, metadata }) =>
    client(`PUT /registry/v1/services/${service}/instances/i${port}`, {
      body: {
        addresses: [`http://${IP}:${port}`],
        weight,
        metadata,
        ...(persistent && { persistent }),
      },
    })
}

function nacos(ephemeral: boolean): Register {
  return (client, { service, port, weight, metadata }) =>
    client(
      `POST /nacos/v1/ns/instance?serviceName=${service}&ip=${IP}&port=${port}&weight=${weight}&ephemeral=${ephemeral}&metadata=${inQuery(metadata)}`,
    )
}

function consulService({ service, port, weight, metadata }: Registration): object {
  const Weights = { Passing: weight, Warning: 1 }
  return { ID: `${service}-${port}`, Address: IP, Port: port, Meta: metadata, Weights }
}

export const REGISTRARS = {
  native: native(false),
  persistent: native(true),
  Nacos: nacos(true),
  'Nacos, persistent': nacos(false),
  'Nacos by gRPC': (client, { service, ...instance }) =>
    client('GRPC InstanceRequest', {
      body: { type: 'registerInstance', serviceName: service, instance: { ip: IP, ...instance } },
    }),
  'Consul agent': (client, registration) =>
    client('PUT /v1/agent/service/register', {
      body: { ...consulService(registration), Name: registration.service },
    }),
  'Consul catalog': (client, registration) => {
    const Service = { ...consulService(registration), Service: registration.service }
    return client('PUT /v1/catalog/register', { body: { Node: 'db', Address: IP, Service } })
  },
  Eureka: (client, { service, port, metadata }) => {
    const place = { hostName: IP, ipAddr: IP, port, dataCenterInfo: { name: 'MyOwn' } }
    const instance = { instanceId: `i${port}`, app: service, metadata, ...place }
    return client(`POST /eureka/apps/${service}`, { body: { instance } })
  },
  bilibili: (client, { service, port, metadata }) =>
    client(
      `POST /discovery/register?env=default&zone=z1&appid=${service}&hostname=i${port}&status=1&addrs=http://${IP}:${port}&metadata=${inQuery(metadata)}`,
    ),
  article: (client, { service: appid, port }) =>
    client('POST /api/register', {
      body: {
        env: 'default',
        appid,
        hostname: `i${port}`,
        status: 1,
        addrs: [`http://${IP}:${port}`],
      },
    }),
} satisfies Record<string, Register>

async function get<T>(node: CrossingNode, path: string, agent = 'test'): Promise<T> {
  const { text } = await node.client('root')(`GET ${path}`, { headers: { 'user-agent': agent } })
  return JSON.parse(text) as T
}

export function viewOf(node: CrossingNode, service: string): Promise<ServiceView> {
  return get(node, `/registry/v1/services/${service}`)
}

export function portOf([address = '']: readonly string[]): number {
  return Number(new URL(address).port)
}

/** Spring and Kratos 1 parse a string, and use their default unless it is a positive integer. */
function parsedWeight({ weight = '' }: Metadata, fallback: number): number {
  if (typeof weight !== 'string') throw new TypeError('The metadata must be strings.')
  return /^[1-9]\d*$/.test(weight) ? Number(weight) : fallback
}

/** Kratos 2 accepts the weight 0, and counts a missing key as 100. */
function kratos2Weight(metadata: Metadata): number {
  return metadata['weight'] === '0' ? 0 : parsedWeight(metadata, 100)
}

function apisixWeight({ weight = 100 }: Metadata): number {
  if (!Number.isInteger(weight)) throw new TypeError('APISIX needs an integer.')
  return weight as number
}

function eureka(agent: string, weightIn: (metadata: Metadata) => number): Read {
  type App = { name: string; instance: { port: { $: number }; metadata: Metadata }[] }
  return async (node, service) => {
    const list = await get<{ applications: { application: App[] } }>(node, '/eureka/apps', agent)
    return list.applications.application
      .flatMap(({ name, instance }) => (name === service.toUpperCase() ? instance : []))
      .map(({ port, metadata }) => ({ port: port.$, weight: weightIn(metadata) }))
  }
}

type ConsulService = { Port: number; Meta: Metadata; Weights: { Passing: number } }

function consul(weightIn: (service: ConsulService) => number): Read {
  return async (node, service) => {
    const rows = await get<{ Service: ConsulService }[]>(node, `/v1/health/service/${service}`)
    return rows.map(({ Service }) => ({ port: Service.Port, weight: weightIn(Service) }))
  }
}

function bilibili(weightIn: (metadata: Metadata) => number): Read {
  type Answer = { data: { instances: Record<string, { addrs: string[]; metadata: Metadata }[]> } }
  return async (node, service) => {
    const path = `/discovery/fetch?env=default&appid=${service}&status=1`
    return Object.values((await get<Answer>(node, path)).data.instances)
      .flat()
      .map(({ addrs, metadata }) => ({ port: portOf(addrs), weight: weightIn(metadata) }))
  }
}

/** Returns a Consul and a Eureka balancer that count a missing key as `fallback`. */
export function balancersWithDefault(fallback: number): Read[] {
  const weightIn = ({ weight = fallback }: Metadata): number => Number(weight)
  return [consul(({ Meta }) => weightIn(Meta)), eureka('test', weightIn)]
}

export const BALANCERS = {
  async SDK(node, service) {
    const { instances } = await viewOf(node, service)
    return instances.map((one) => ({
      port: portOf(one.addresses),
      weight: one.exactWeight ?? one.weight,
    }))
  },
  async DNS(node, service) {
    const { answers } = node.dns.ask(`${service}.service.rollcall`, 'SRV')
    return answers.flatMap((one) =>
      one.type === 'SRV' ? { port: one.data.port, weight: one.data.weight ?? 0 } : [],
    )
  },
  async Nacos(node, service) {
    const path = `/nacos/v1/ns/instance/list?serviceName=${service}`
    return (await get<{ hosts: { port: number; weight: number }[] }>(node, path)).hosts
  },
  Consul: consul(({ Weights }) => Weights.Passing),
  'Spring with Consul': consul(({ Meta }) => parsedWeight(Meta, 1)),
  'Spring with Eureka': eureka('Java/17', (metadata) => parsedWeight(metadata, 1)),
  'APISIX with Eureka': eureka('lua-resty-http/0.16.1 (Lua) ngx_lua/10026', apisixWeight),
  'Kratos 2 with Consul': consul(({ Meta }) => kratos2Weight(Meta)),
  'Kratos 2 with Eureka': eureka('go-eureka-client', kratos2Weight),
  'Kratos 1 with bilibili': bilibili((metadata) => parsedWeight(metadata, 10)),
  'Kratos 2 with bilibili': bilibili(kratos2Weight),
} satisfies Record<string, Read>
