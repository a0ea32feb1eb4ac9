/**
 * Spring Cloud Alibaba, Dubbo and nacos-client 2 and 3, beside a service on the SDK, at three
 * nodes. The tests run in order.
 */

import { createHash } from 'node:crypto'
import type { SentinelApp } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { until, type Child } from '@rollcall/runtime/testing'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { stop } from '../machine.ts'
import { becomes } from '../steps.ts'
import * as programs from './programs.ts'
import { NODES, Site, type Host } from './site.ts'

const CLIENTS = ['java-2', 'java-3'] as const
type Client = (typeof CLIENTS)[number]

/** Dubbo writes the `$` of a nested interface as `___`. */
const INTERFACE = 'providers:greeter.Greeter___Greetings::'
/** The services to which both clients subscribe, and which no failure of a node may change. */
const STEADY: Readonly<Record<string, unknown>> = {
  stock: 'java-2:8080,java-3:8080',
  workers: 'java-2:1,java-2:2,java-3:1,java-3:2',
  database: 'java-2:8080,java-3:8080',
  cart: expect.stringMatching(/^[^,]+:8080$/),
  orders: expect.stringMatching(/^[^,]+:8080$/),
  'greeter-provider': expect.stringMatching(/^[^,]+:20880$/),
  [INTERFACE]: expect.stringMatching(/^[^,]+:20880$/),
}
const GONE_WITHIN_MS = 2_000
/** Longer than the nodes keep the instance of a client that does not come back to them. */
const KEPT_FOR_MS = 40_000

let site: Site
let running: Record<Client | 'spring' | 'provider' | 'consumer', Child>

beforeAll(async () => {
  site = await Site.open()
  // Clients choose any node that answers. So they start with the one that is killed later.
  await site.startNodes('r1')
  await site.putConfig('orders.properties', 'greeting=hello')
  const startDubbo = async () => ({
    provider: await programs.startDubbo(site, 'provider'),
    consumer: await programs.startDubbo(site, 'consumer'),
  })
  const startOthers = async () => ({
    spring: await programs.startSpring(site),
    'java-2': await programs.startClient(site, 2),
    'java-3': await programs.startClient(site, 3),
  })
  const [dubbo, others] = await Promise.all([startDubbo(), startOthers()])
  running = { ...dubbo, ...others }
  await site.startNodes('r2', 'r3')
  await site.untilWhole()
  programs.startSdk(site)
}, 900_000)

beforeEach(({ onTestFailed }) => {
  onTestFailed(() => {
    process.stderr.write(site.log)
  })
})

afterAll(() => site[Symbol.asyncDispose]())

const received = (host: Client, kind: 'list' | 'config', name: string) =>
  programs.receivedBy(running[host], kind, name)

const receives = (host: Client, [kind, name]: ['list' | 'config', string], expected: unknown) =>
  becomes(async () => received(host, kind, name).at(-1), expected)

/** Returns the different answers to four calls of a service by the application on a machine. */
async function calls(from: Host, service: string): Promise<string[]> {
  const ask = () => site.ask(from, `/call/${service}`)
  return [...new Set([await ask(), await ask(), await ask(), await ask()])].sort()
}

describe.each(CLIENTS)('the client on %s', (host) => {
  test('registers an instance, and gets it back as it was sent', async () => {
    await site.make(host, 'subscribe', 'single')
    await site.make(host, 'register', 'single', '80')
    await receives(host, ['list', 'single'], `${host}:80`)
    expect(await site.call(host, 'describe', 'single')).toBe('east 0.5 true {city=杭州}')
    expect((await site.call(host, 'services', 'DEFAULT_GROUP')).split(',')).toContain('single')
    await site.make(host, 'deregister', 'single', '80')
    await receives(host, ['list', 'single'], '')
  })

  test('replaces a batch, and deregisters from it until it is empty', async () => {
    await site.make(host, 'subscribe', 'batch')
    await site.make(host, 'batch', 'batch', '1,2')
    await receives(host, ['list', 'batch'], `${host}:1,${host}:2`)
    await site.make(host, 'batch', 'batch', '2,3')
    await site.make(host, 'deregister', 'batch', '2')
    await receives(host, ['list', 'batch'], `${host}:3`)
    await site.make(host, 'deregister', 'batch', '3')
    await receives(host, ['list', 'batch'], '')
  })

  test('registers and deregisters a persistent instance', async () => {
    await site.make(host, 'persist', 'archive', '8080')
    await becomes(() => site.call(host, 'list', 'archive'), `${host}:8080`)
    expect(await site.call(host, 'describe', 'archive')).toBe('east 0.5 false {city=杭州}')
    await site.make(host, 'unpersist', 'archive', '8080')
    await becomes(() => site.instances('archive'), [])
  })

  test('publishes with a condition, and its listener gets every kind of change', async () => {
    const md5 = createHash('md5').update('你好').digest('hex')
    expect(await site.call(host, 'get', host)).toBe('null')
    await site.make(host, 'listen', host)
    await site.make(host, 'publish', host, '你好')
    await receives(host, ['config', host], '你好')
    await site.make(host, 'cas', host, 'second', md5)
    expect(await site.call(host, 'cas', host, 'too late', md5)).toBe('false')
    expect(await site.rollcall('kv', 'get', `nacos/public/DEFAULT_GROUP/${host}`)).toBe('second')
    await site.putConfig(host, 'native')
    await receives(host, ['config', host], 'native')
    await site.make(host, 'remove', host)
    await receives(host, ['config', host], 'null')
  })
})

describe('with three nodes', () => {
  beforeAll(async () => {
    for (const host of CLIENTS) {
      await site.make(host, 'register', 'stock', '8080')
      await site.make(host, 'batch', 'workers', '1,2')
      await site.make(host, 'persist', 'database', '8080')
      await site.make(host, 'listen', 'orders.properties')
      for (const service of [...Object.keys(STEADY), 'news'])
        await site.make(host, 'subscribe', service)
    }
  })

  test('both clients find the services of all programs', async () => {
    for (const host of CLIENTS)
      for (const [name, list] of Object.entries(STEADY)) await receives(host, ['list', name], list)
  })

  test('Spring balances its calls, and it and the SDK call each other', async () => {
    await becomes(() => calls('spring', 'stock'), CLIENTS)
    await becomes(() => calls('spring', 'cart'), ['sdk'])
    await becomes(() => calls('sdk', 'orders'), ['spring'])
    expect(JSON.parse(await site.ask('spring', '/actuator/health'))).toMatchObject({ status: 'UP' })
  })

  test("Consul's and Eureka's APIs list Spring, and Spring calls a service of Consul", async () => {
    const { address } = site.on('spring')
    expect(await site.read('/v1/health/service/orders?passing')).toMatchObject([
      { Service: { Address: address, Port: 8080 } },
    ])
    expect(await site.read('/eureka/apps/ORDERS')).toMatchObject({
      application: { instance: [{ ipAddr: address, status: 'UP' }] },
    })
    await site.put('/v1/agent/service/register', { Name: 'tax', Address: 'sdk', Port: 8080 })
    await becomes(() => calls('spring', 'tax'), ['sdk'])
  })

  test('Spring reads its configuration, and follows a change', async () => {
    expect(await site.ask('spring', '/greeting')).toBe('hello')
    await site.make('java-2', 'publish', 'orders.properties', 'greeting=welcome')
    await becomes(() => site.ask('spring', '/greeting'), 'welcome')
  })

  test('Sentinel follows the rules of its Nacos data source', async () => {
    await site.putConfig('orders-flow-rules', '[{"resource": "/greeting", "count": 0}]')
    await becomes(() => site.ask('spring', '/greeting'), expect.stringContaining('Blocked'))
    await site.putConfig('orders-flow-rules', '[]')
    await becomes(() => site.ask('spring', '/greeting'), 'welcome')
  })

  test('Sentinel reports to Rollcall as its dashboard, and gets another kind of rules', async () => {
    const rules = await site.file('system.json', '[{"qps": 100000}]')
    await site.rollcall('sentinel', 'rules', 'set', 'orders', 'system', '--file', rules)
    const shown = await site.rollcall('sentinel', 'get', 'orders', '--wait', '60s', '--json')
    expect((JSON.parse(shown) as SentinelApp).machines).toMatchObject([{ delivery: 'current' }])
  })

  test("Dubbo's consumer calls the provider, which has published its mapping", async () => {
    await until('a call is answered', () => running.consumer.stdout.find(isAnswer))
    const key = 'nacos/public/mapping/greeter.Greeter___Greetings'
    expect(await site.rollcall('kv', 'get', key)).toBe('greeter-provider')
  })

  test('a client logs in, registers and publishes at a node that takes only TLS', async () => {
    const client = await programs.startTlsClient(site, await site.startTlsNode())
    await site.make('tls', 'register', 'secret', '443')
    await site.make('tls', 'publish', 'secret', 'safe')
    expect(await site.call('tls', 'list', 'secret')).toBe('tls:443')
    expect(await site.call('tls', 'get', 'secret')).toBe('safe')
    await stop(client, 'SIGKILL')
  })
})

const isAnswer = (line: string) => line === 'answer provider'

describe('through failures of the nodes', () => {
  const answers = new Set<string>()
  const stopped = new AbortController()
  let traffic: Promise<void>
  let listsBefore: unknown
  let changes = 0

  const steadyLists = () =>
    CLIENTS.map((host) => Object.keys(STEADY).map((name) => received(host, 'list', name)))

  async function keepCalling(): Promise<void> {
    while (await systemClock.sleep(200, stopped.signal)) {
      answers.add(await site.ask('spring', '/call/stock'))
      answers.add(await site.ask('spring', '/call/cart'))
      answers.add(await site.ask('sdk', '/call/orders'))
    }
  }

  /** Changes a service and a configuration. Once all have seen both, their clients are back. */
  async function expectNoHarm(): Promise<void> {
    const port = (changes += 1)
    const dubboCalls = running.consumer.stdout.filter(isAnswer).length
    await site.put('/v1/agent/service/register', { Name: 'news', Address: 'desk', Port: port })
    await site.putConfig('orders.properties', `greeting=${port}`)
    for (const host of CLIENTS) {
      await receives(host, ['list', 'news'], `desk:${port}`)
      await receives(host, ['config', 'orders.properties'], `greeting=${port}`)
    }
    await becomes(() => site.ask('spring', '/greeting'), String(port))
    await until('Dubbo calls again', () => running.consumer.stdout.filter(isAnswer)[dubboCalls])

    expect(steadyLists()).toEqual(listsBefore)
    expect([...answers].sort()).toEqual([...CLIENTS, 'sdk', 'spring'])
    expect(running.consumer.stdout.filter((line) => line.startsWith('failure'))).toEqual([])
  }

  beforeAll(async () => {
    listsBefore = steadyLists()
    traffic = keepCalling()
    await until('all have answered', () => answers.size >= 4 || undefined)
  })

  afterAll(async () => {
    stopped.abort()
    await traffic
  })

  test('nothing fails when the node of all clients is killed', async () => {
    expect(await site.instances('stock')).toMatchObject([{ home: 'r1' }, { home: 'r1' }])
    await site.stopNodes('SIGKILL', 'r1')
    await expectNoHarm()
    await site.startNodes('r1')
    await site.untilWhole()
  })

  test('nothing fails in a rolling restart', async () => {
    for (const node of ['r2', 'r3', 'r1'] as const) {
      await site.stopNodes('SIGTERM', node)
      await site.startNodes(node)
      await site.untilWhole()
    }
    await expectNoHarm()
  })

  test.each(['SIGTERM', 'SIGKILL'] as const)(
    'nothing fails when all nodes end by %s',
    async (signal) => {
      await site.stopNodes(signal, ...NODES)
      await site.startNodes(...NODES)
      await site.untilWhole()
      await expectNoHarm()
    },
  )

  test('the instances stay, since their clients have registered them again', async () => {
    await systemClock.sleep(KEPT_FOR_MS, stopped.signal)
    await expectNoHarm()
  })
})

describe('when a process is killed', () => {
  test.each([
    ['provider', { 'greeter-provider': '', [INTERFACE]: '' }],
    ['spring', { orders: '' }],
    ['java-2', { stock: 'java-3:8080', workers: 'java-3:1,java-3:2' }],
  ] as const)('a subscriber loses the instances of %s within 2 s', async (host, left) => {
    const last = async () =>
      Object.keys(left).map((service) => received('java-3', 'list', service).at(-1))
    await stop(running[host], 'SIGKILL')
    await becomes(last, Object.values(left), GONE_WITHIN_MS)
  })

  test('its persistent instance stays', async () => {
    expect(await site.instances('database')).toHaveLength(2)
  })
})
