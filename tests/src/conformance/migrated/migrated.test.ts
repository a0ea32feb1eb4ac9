/**
 * Spring Cloud applications for Eureka and Consul, the `consul` command, Traefik and Prometheus,
 * beside services on the SDK, at three nodes. The tests run in order. `SPRING_CLOUD=5` selects
 * Spring Cloud 5.1 instead of 4.3.
 */

import { systemClock } from '@rollcall/runtime'
import { until, type Child } from '@rollcall/runtime/testing'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { hang, rollcall, stop } from '../machine.ts'
import { becomes, series } from '../steps.ts'
import * as clients from './clients.ts'
import { Site, TOKEN, type Host } from './site.ts'

/** Eureka's client fetches every 30 s, and Spring's balancer keeps a list for 35 s. */
const FOUND_WITHIN_MS = 100_000
/** Less than the 55 s for which Spring waits at each of its prefixes. */
const REFRESHED_WITHIN_MS = 40_000
const SERVICES: Readonly<Record<string, readonly Host[]>> = {
  billing: ['billing-1'],
  Shipping: ['shipping-1'],
  orders: ['orders-1', 'orders-2'],
  stock: ['stock-1'],
  cart: ['cart-1'],
}
const APPLICATIONS = Object.values(SERVICES).flat()
const CONFIGURED = ['orders-1', 'orders-2', 'stock-1'] as const
/** Prints its word, and holds a lock until a file of that name exists. */
const HOLD = 'echo "$1"; until [ -e "$2" ]; do sleep 0.1; done'

let site: Site
let running: Record<'r1' | 'billing' | 'orders2' | 'stock', Child>

beforeAll(async () => {
  site = await Site.open()
  // Eureka's client stays with a node that answers. So both start with the one that is killed later.
  const r1 = await site.startNode('r1')
  const [billing] = await Promise.all([clients.startBilling(site), clients.startShipping(site)])
  await site.startNode('r2')
  await site.startNode('r3')
  await site.untilThreeVoters()
  site.startSdk('cart-1', 'cart')
  await clients.startBalancer(site, 'desk', 'first')
  await consul('kv', 'put', 'config/application/greeting', 'hello')
  const [orders2, stock] = await Promise.all([
    clients.startOrders(site, 'orders-2'),
    clients.startStock(site),
    clients.startOrders(site, 'orders-1'),
  ])
  running = { r1, billing, orders2, stock }
  await clients.startTraefik(site)
  await clients.startPrometheus(site)
}, 600_000)

beforeEach(({ onTestFailed }) => {
  onTestFailed(() => {
    process.stderr.write(site.log)
  })
})

afterAll(() => site[Symbol.asyncDispose]())

/** Returns the output of a `consul` command that must succeed. */
async function consul(...args: readonly string[]): Promise<string> {
  const child = await clients.consul(site, ...args)
  await child.succeed()
  return child.stdout.join('\n')
}

/** Returns the different answers to four requests, one after the other. */
async function answersOf(ask: () => Promise<string>): Promise<string[]> {
  return [...new Set([await ask(), await ask(), await ask(), await ask()])].sort()
}

const calls = (from: Host, service: string) => answersOf(() => site.ask(from, `/call/${service}`))

const routed = (host: string) =>
  answersOf(() => site.on('desk').get('http://127.0.0.1:8000/', ['-H', `Host: ${host}`]))

const greetings = () => Promise.all(CONFIGURED.map((host) => site.ask(host, '/greeting')))

const statuses = async (service: string) =>
  (await site.instances(service)).map(({ status }) => status)

const scraped = (job: string) =>
  series(site.on('desk'), `sum by (service) (up{job="${job}"})`, 'service')

const prints = (child: Child, text: string) =>
  child.line(text, (line) => line.includes(text) || undefined)

const hold = (word: string) => ['sh', '-c', HOLD, 'sh', word, site.path(word)]

describe('with three nodes', () => {
  test('the command writes, reads and deletes keys', async () => {
    await consul('kv', 'put', '-flags=18446744073709551615', 'shop/a', 'grüße')
    await consul('kv', 'put', 'shop/b/c', '2')
    const detailed = await consul('kv', 'get', '-detailed', 'shop/a')
    expect(detailed).toMatch(/^Flags +18446744073709551615$/m)
    expect(await consul('kv', 'get', '-keys', 'shop/')).toBe('shop/a\nshop/b/')
    const native = rollcall('kv', 'get', 'shop/a', '--server', 'http://r2:7070', '--token', TOKEN)
    expect(await site.on('desk').output(native)).toBe('grüße')

    const cas = ['kv', 'put', '-cas', `-modify-index=${/ModifyIndex +(\d+)/.exec(detailed)?.[1]}`]
    await consul(...cas, 'shop/a', '1')
    await expect(consul(...cas, 'shop/a', 'too late')).rejects.toThrow('CAS failed')
    expect(await consul('kv', 'get', '-recurse', 'shop/')).toBe('shop/a:1\nshop/b/c:2')

    await consul('kv', 'delete', '-recurse', 'shop/')
    await expect(consul('kv', 'get', 'shop/a')).rejects.toThrow('No key exists')
    await expect(consul('kv', 'get', '-token=wrong', 'shop/a')).rejects.toThrow('403')
  })

  test('the command shares a lock between two holders, and refuses a third', async () => {
    const share = (...rest: readonly string[]) => clients.lock(site, '-n=2', ...rest)
    const holders = [await share('pool', ...hold('in')), await share('pool', ...hold('in'))]
    for (const holder of holders) await prints(holder, 'in')
    await expect((await share('-timeout=1s', 'pool', 'true')).succeed()).rejects.toThrow('timeout')
    await site.file('in', '')
    for (const holder of holders) await holder.succeed()
    await (await share('-timeout=10s', 'pool', 'true')).succeed()
  })

  test('Spring reads its configuration from keys, and follows a change', async () => {
    expect(await greetings()).toEqual(['hello', 'hello', 'hello'])
    await consul('kv', 'put', 'config/application/greeting', 'welcome')
    await becomes(greetings, ['welcome', 'welcome', 'welcome'], REFRESHED_WITHIN_MS)
  })

  test.each(APPLICATIONS)('%s calls every instance of every service', async (from) => {
    for (const [service, hosts] of Object.entries(SERVICES))
      await becomes(() => calls(from, service), hosts, FOUND_WITHIN_MS)
  })

  test('Spring reports itself healthy, although its health check sends no token', async () => {
    for (const host of ['billing-1', 'shipping-1', ...CONFIGURED] as const)
      expect(JSON.parse(await site.ask(host, '/actuator/health'))).toMatchObject({ status: 'UP' })
    expect(await site.on('stock-1').get('http://registry:7070/v1/catalog/services')).toBe('{}')
  })

  test('Traefik routes to both replicas by the long rule in their tags', async () => {
    await becomes(() => routed('shop-40.example.org'), SERVICES['orders'])
    expect(await routed('shop-41.example.org')).toEqual(['404 page not found'])
  })

  test('Prometheus scrapes all instances through both protocols', async () => {
    await becomes(() => scraped('consul'), {
      billing: '1',
      Shipping: '1',
      orders: '2',
      stock: '1',
      cart: '1',
    })
    await becomes(() => scraped('eureka'), {
      BILLING: '1',
      SHIPPING: '1',
      ORDERS: '2',
      STOCK: '1',
      CART: '1',
    })
  })
})

describe('after the node that all clients use is killed', () => {
  let started: Record<'holder' | 'waiter' | 'keyWatch' | 'serviceWatch', Child>

  beforeAll(async () => {
    const holder = await clients.lock(site, 'job', ...hold('first'))
    await prints(holder, 'first')
    await consul('kv', 'put', 'motto', 'before')
    started = {
      holder,
      waiter: await clients.lock(site, 'job', ...hold('second')),
      keyWatch: await clients.consul(site, 'watch', '-type=key', '-key=motto', 'cat'),
      serviceWatch: await clients.consul(site, 'watch', '-type=services', 'cat'),
    }
    await prints(started.keyWatch, btoa('before'))
    await prints(started.serviceWatch, '"orders"')
    for (const service of ['billing', 'Shipping'])
      expect(await site.instances(service)).toMatchObject([{ home: 'r1' }])
    await stop(running.r1, 'SIGKILL')
    site.startSdk('late-1', 'late', ['traefik.enable=true'])
  })

  test('every instance stays up until the clients have renewed at other nodes', async () => {
    const seen = new Set<string>()
    const killedMs = systemClock.wallMs()
    await until('all have renewed', async () => {
      const lists = await Promise.all(Object.keys(SERVICES).map((name) => site.instances(name)))
      const all = lists.flat()
      seen.add(all.map(({ status }) => status).join())
      // The ttl of `stock` is 15 s.
      if (systemClock.wallMs() < killedMs + 20_000) return undefined
      const renewing = all.filter(({ persistent }) => !persistent)
      const timesMs = await Promise.all(renewing.map((one) => site.renewedAtMs(one)))
      return Math.min(...timesMs) > killedMs || undefined
    })
    expect([...seen]).toEqual([APPLICATIONS.map(() => 'up').join()])
  })

  test('the holder of a lock keeps it, and then passes it on', async () => {
    const { holder, waiter } = started
    expect([holder.hasEnded, holder.output, waiter.output]).toEqual([false, 'first', ''])
    await site.file('first', '')
    await holder.succeed()
    await prints(waiter, 'second')
    await site.file('second', '')
    await waiter.succeed()
  })

  test('the watches of the command go on', async () => {
    await consul('kv', 'put', 'motto', 'after')
    expect(await prints(started.keyWatch, btoa('after'))).toBe(true)
    expect(await prints(started.serviceWatch, '"late"')).toBe(true)
  })

  test('all applications, Traefik and Prometheus find a new service', async () => {
    await consul('kv', 'put', 'config/application/greeting', 'still here')
    for (const from of APPLICATIONS)
      await becomes(() => calls(from, 'late'), ['late-1'], FOUND_WITHIN_MS)
    await becomes(() => routed('late'), ['late-1'])
    await becomes(() => scraped('consul'), expect.objectContaining({ late: '1', orders: '2' }))
    await becomes(() => scraped('eureka'), expect.objectContaining({ LATE: '1', ORDERS: '2' }))
  })

  test('an instance whose heartbeats lapse is critical, and its next one revives it', async () => {
    const health = (state: string) => consul('watch', '-type=checks', `-state=${state}`)
    const resume = hang(running.stock)
    await becomes(() => statuses('stock'), ['down'])
    expect(await health('critical')).toContain('"service:stock"')
    resume()
    await becomes(() => statuses('stock'), ['up'])
    expect(await health('critical')).toBe('[]')
  })

  test('Spring follows a change of its configuration', async () => {
    await becomes(greetings, ['still here', 'still here', 'still here'], REFRESHED_WITHIN_MS)
  })

  test('a replica that stops leaves, and the other with the same id stays', async () => {
    const listed = async () => {
      const text = await consul('watch', '-type=service', '-service=orders')
      const entries = JSON.parse(text) as { Service: { ID: string; Address: string } }[]
      return entries.map(({ Service }) => `${Service.ID} ${Service.Address}`).sort()
    }
    expect(await listed()).toEqual(['orders orders-1', 'orders orders-2'])
    await stop(running.orders2, 'SIGTERM')
    await becomes(listed, ['orders orders-1'], 5_000)
    await becomes(() => routed('shop-40.example.org'), ['orders-1'])
    expect(await calls('cart-1', 'orders')).toEqual(['orders-1'])
  })

  test("Eureka's client signs off when it stops", async () => {
    await stop(running.billing, 'SIGTERM')
    await becomes(() => statuses('billing'), [], 5_000)
  })
})
