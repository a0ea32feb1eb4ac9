/**
 * The ways in which a program registers itself as `orders`, with a published client where npm has
 * one. They use different nodes. Each loads its client on demand, since many programs start at once.
 *
 * @module
 */

import { createRequire } from 'node:module'
import { hostname } from 'node:os'
import { promisify } from 'node:util'
import { start, systemClock } from '@rollcall/runtime'

export type Deregister = () => Promise<unknown>

interface Place {
  readonly ip: string
  readonly port: number
}

type EurekaClient = Record<'start' | 'stop', (done: (error?: Error) => void) => void>
type NacosNaming = Record<
  'registerInstance' | 'deregisterInstance',
  (service: string, place: Place) => Promise<void>
>

const RENEW_EVERY_MS = 2_000
const load = createRequire(import.meta.url)
const ignore = (): void => {}
const logger = { warn: ignore, info: ignore, debug: ignore, error: ignore }

async function sdk({ port }: Place): Promise<Deregister> {
  const { connect } = await import('@rollcall/client')
  const registry = connect()
  await registry.register('orders', { port })
  return () => registry.close()
}

/** Registers its hostname, as Spring does by default. */
async function eureka({ ip, port }: Place, server: object): Promise<Deregister> {
  const { Eureka } = load('eureka-js-client') as { Eureka: new (config: object) => EurekaClient }
  const client = new Eureka({
    logger,
    instance: {
      instanceId: `${hostname()}:orders:${port}`,
      app: 'ORDERS',
      vipAddress: 'orders',
      hostName: hostname(),
      ipAddr: ip,
      port: { $: port, '@enabled': 'true' },
      leaseInfo: { durationInSecs: 15 },
      dataCenterInfo: { name: 'MyOwn' },
    },
    eureka: { ...server, heartbeatInterval: RENEW_EVERY_MS, fetchRegistry: false },
  })
  await promisify(client.start.bind(client))()
  return promisify(client.stop.bind(client))
}

/** Registers no address, so the node takes that of the caller. */
async function consul({ ip, port }: Place): Promise<Deregister> {
  const { default: Consul } = await import('consul')
  const { service } = new Consul({ host: 'node3', port: 7070, secure: true }).agent
  const id = `orders-${hostname()}-${port}`
  const check = { name: 'web', http: `http://${ip}:${port}/`, interval: '1s', timeout: '5s' }
  await service.register({ name: 'orders', id, port, check })
  return () => service.deregister(id)
}

async function nacos(place: Place): Promise<Deregister> {
  const { NacosNamingClient } = load('nacos') as {
    NacosNamingClient: new (options: object) => NacosNaming
  }
  const client = new NacosNamingClient({ logger, serverList: 'node2:7070', ssl: true })
  await client.registerInstance('orders', place)
  return () => client.deregisterInstance('orders', place)
}

async function nacosByGrpc(instance: Place): Promise<Deregister> {
  const { NacosClient } =
    await import('../../../../../packages/server/src/testing/protocols/nacos-client.ts')
  const client = await NacosClient.connect({ host: 'node3', port: 8070, tls: {} })
  const send = (type: string): Promise<unknown> =>
    client.ask('InstanceRequest', { type, serviceName: 'orders', instance })
  await send('registerInstance')
  let deregister: Deregister = () => send('deregisterInstance')
  // The node closes the connection of a frozen program, and a real client then connects again.
  void client.closed.then(async () => (deregister = await nacosByGrpc(instance)))
  return () => deregister()
}

/** Renews by repeating the registration, which also works after an eviction. */
async function byRequests(base: string, request: RequestInit): Promise<Deregister> {
  const send = async (action: string): Promise<string> =>
    (await fetch(`${base}/${action}`, { method: 'POST', ...request })).text()
  await send('register')
  const renewals = start({
    async run(signal) {
      while (await systemClock.sleep(RENEW_EVERY_MS, signal)) await send('register').catch(ignore)
    },
  })
  return async () => {
    await renewals[Symbol.asyncDispose]()
    await send('cancel')
  }
}

function fieldsOf({ port }: Place): Record<string, string> {
  return { env: 'default', appid: 'orders', hostname: `${hostname()}-${port}` }
}

const urlOf = ({ ip, port }: Place): string => `http://${ip}:${port}`

export const SELF_REGISTRATIONS: Readonly<Record<string, (place: Place) => Promise<Deregister>>> = {
  sdk,
  consul,
  nacos,
  'nacos-grpc': nacosByGrpc,
  eureka: (place) => eureka(place, { host: 'node2', port: 7070, ssl: true }),
  mirrored: (place) => eureka(place, { host: 'workstation', port: 8761 }),
  bilibili: (place) =>
    byRequests('https://node1:7070/discovery', {
      body: new URLSearchParams({
        ...fieldsOf(place),
        zone: 'default',
        status: '1',
        addrs: urlOf(place),
      }),
    }),
  article: (place) =>
    byRequests('https://node3:7070/api', {
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ ...fieldsOf(place), status: 1, addrs: [urlOf(place)] }),
    }),
}
