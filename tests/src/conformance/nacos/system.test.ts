/**
 * A Spring Cloud Alibaba system at three nodes: a gateway and two instances of a service, with
 * settings, routes and Sentinel rules from Nacos. `deploy.sh` manages the system with the admin API
 * of Nacos 3, under load. The tests run in order.
 */

import { join } from 'node:path'
import { systemClock } from '@rollcall/runtime'
import { FROM_SOURCE, until, type Child } from '@rollcall/runtime/testing'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { stop } from '../machine.ts'
import { becomes } from '../steps.ts'
import { startGateway, startOrders } from './programs.ts'
import { NODES, SHOPS, Site, TOKEN, type Shop } from './site.ts'

/** The gateway takes its instances in turn, so this many calls reach each instance that it knows. */
const RECENT_CALLS = 40
/** Spring's balancer keeps a list for 35 s. */
const CACHED_MAX_MS = 60_000
const START_MAX_MS = 900_000

/** The load uses the route `orders`, so rules for the route `offers` do not block it. */
const ROUTES = `spring.cloud.gateway.server.webflux.routes:
  - { id: orders, uri: 'lb://orders', predicates: ['Path=/orders/**'], filters: [StripPrefix=1] }
  - { id: offers, uri: 'lb://orders', predicates: ['Path=/offers/**'], filters: [StripPrefix=1] }
`

let site: Site
let load: Child
const shops = new Map<Shop, Child>()

beforeAll(async () => {
  site = await Site.open()
  await site.startNodes(...NODES)
  await site.untilWhole()
  await deploy('publish', 'edge.yaml', 'yaml', ROUTES)
  await deploy('publish', 'orders.properties', 'properties', 'greeting=hello')
  await Promise.all([startGateway(site), startShop('shop-1').then(() => startShop('shop-2'))])
  // The gateway caches the list of its first call, which must therefore be complete.
  await becomes(async () => (await site.instances('orders')).length, SHOPS.length)
  const script = join(import.meta.dirname, 'load.ts')
  load = site
    .on('desk')
    .start([process.execPath, ...FROM_SOURCE, script, 'http://edge:8080/orders/'])
  await untilCallsReach(SHOPS)
}, START_MAX_MS)

beforeEach(({ onTestFailed }) => {
  onTestFailed(() => {
    process.stderr.write(site.log)
  })
})

afterAll(() => site[Symbol.asyncDispose]())

async function deploy(...args: readonly string[]): Promise<void> {
  const command = ['sh', join(import.meta.dirname, 'deploy.sh'), ...args]
  await site.on('desk').start(command, { NACOS: 'http://r2:8848', PASSWORD: TOKEN }).succeed()
}

async function startShop(host: Shop): Promise<void> {
  shops.set(host, await startOrders(site, host))
  await deploy('enable', 'orders', site.on(host).address)
}

/** Waits until the latest calls of the load have reached these instances, and no other. */
async function untilCallsReach(hosts: readonly Shop[]): Promise<void> {
  const from = load.stdout.length
  await until('more calls are answered', () => load.stdout[from + RECENT_CALLS])
  const recent = async (): Promise<string[]> =>
    [...new Set(load.stdout.slice(-RECENT_CALLS))].sort()
  const expected = hosts.map((host) => `200 ${host}`)
  await becomes(recent, expected, CACHED_MAX_MS)
}

const failedCalls = (): string[] => load.stdout.filter((line) => !/^200 shop-\d$/.test(line))

async function shopsAnswer(expected: unknown): Promise<void> {
  for (const host of SHOPS) await becomes(() => site.ask(host, '/greeting'), expected)
}

test('both instances get a setting that the script publishes', async () => {
  expect(await site.ask('edge', '/orders/greeting')).toBe('hello')
  await deploy('publish', 'orders.properties', 'properties', 'greeting=welcome')
  await shopsAnswer('welcome')
})

test('the service and the gateway follow the Sentinel rules that the script publishes', async () => {
  const blocked = expect.stringContaining('Blocked')
  await deploy('publish', 'orders-flow-rules', 'json', '[{"resource": "/greeting", "count": 0}]')
  await shopsAnswer(blocked)

  expect(await site.ask('edge', '/offers/')).toMatch(/^shop-\d$/)
  await deploy('publish', 'edge-gateway-rules', 'json', '[{"resource": "offers", "count": 0}]')
  await becomes(() => site.ask('edge', '/offers/'), blocked)
  expect(failedCalls()).toEqual([])
})

test.for([
  ['shop-1', 'SIGTERM'],
  ['shop-2', 'SIGKILL'],
] as const)(
  'no call fails while the script replaces %s, which ends with %s',
  { timeout: START_MAX_MS },
  async ([host, signal], { annotate }) => {
    await deploy('disable', 'orders', site.on(host).address)
    const disabledAtMs = systemClock.monotonicMs()
    await untilCallsReach(SHOPS.filter((other) => other !== host))
    const tookMs = Math.round(systemClock.monotonicMs() - disabledAtMs)
    await annotate(`The gateway stopped calling ${host} within ${tookMs} ms.`)

    await stop(shops.get(host) as Child, signal)
    await startShop(host)

    await untilCallsReach(SHOPS)
    expect(failedCalls()).toEqual([])
  },
)

test('the new processes have the rules and the setting', async () => {
  await shopsAnswer(expect.stringContaining('Blocked'))
  await deploy('publish', 'orders-flow-rules', 'json', '[]')
  await shopsAnswer('welcome')
  expect(failedCalls()).toEqual([])
})
