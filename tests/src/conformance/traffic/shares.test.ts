/**
 * Counts the calls that two instances receive from real clients: Spring with Eureka, Consul and
 * Nacos, HAProxy with DNS, and the SDK. The tests run in order.
 */

import { join } from 'node:path'
import { FROM_SOURCE, temporaryFolder } from '@rollcall/runtime/testing'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { buildJava } from '../../../../bench/src/tools/maven.ts'
import { Lan } from '../lan.ts'
import { rollcall } from '../machine.ts'
import { becomes, inManual, startHaproxy } from '../steps.ts'
import { Switch } from '../switch.ts'

const SERVER = 'http://r1:7070'
const SHOP = join(import.meta.dirname, '../migrated')
const JVM = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-Xmx128m']
const CALLS = 400
/** Some balancers draw at random. This is more than four standard deviations of their share. */
const TOLERANCE = 0.09
/** The settings that the manual names for weights, and those that make a client see a change soon. */
const SPRING = {
  eureka: [
    'spring.cloud.loadbalancer.configurations=weighted',
    `eureka.client.service-url.defaultZone=${SERVER}/eureka/`,
    'eureka.client.registry-fetch-interval-seconds=1',
  ],
  consul: [
    'spring.cloud.loadbalancer.configurations=weighted',
    'spring.cloud.consul.host=r1',
    'spring.cloud.consul.port=7070',
    'spring.cloud.consul.config.enabled=false',
    'spring.cloud.consul.discovery.query-passing=true',
  ],
  nacos: [
    'spring.cloud.loadbalancer.nacos.enabled=true',
    'spring.cloud.nacos.server-addr=r1:7070',
    'spring.config.import=optional:nacos:nacos.properties',
    'spring.cloud.sentinel.enabled=false',
  ],
} as const
const URLS = {
  eureka: 'http://eureka:8080/call/orders',
  consul: 'http://consul:8080/call/orders',
  nacos: 'http://nacos:8080/call/orders',
  sdk: 'http://sdk:8080/call/orders',
  haproxy: 'http://127.0.0.1:8080/',
} as const
const HOSTS = ['r1', 'old', 'new', 'eureka', 'consul', 'nacos', 'sdk'] as const
type Client = keyof typeof URLS
const CLIENTS = Object.keys(URLS) as Client[]

class Site extends Lan<(typeof HOSTS)[number]> {
  static async open(): Promise<Site> {
    const site = new Site(await Switch.open(), await temporaryFolder())
    await site.openMachines(HOSTS)
    return site
  }
}

let site: Site

function startSdk(host: 'old' | 'new' | 'sdk', service: string): void {
  const command = [process.execPath, ...FROM_SOURCE, join(SHOP, 'sdk-shop.ts'), service]
  site.on(host).start(command, { ROLLCALL_SERVER: SERVER })
}

async function startSpring(registry: keyof typeof SPRING): Promise<void> {
  const classPath = await buildJava(join(SHOP, 'spring'), [`-P${registry}`])
  const settings = [
    `spring.application.name=${registry}-shop`,
    'spring.cloud.loadbalancer.cache.enabled=false',
    ...SPRING[registry],
  ]
  const java = ['java', ...JVM, `-Duser.home=${site.path(registry)}`, '-cp', classPath, 'shop.Shop']
  const child = site.on(registry).start([...java, ...settings.map((one) => `--${one}`)])
  await child.line('that it runs', (line) => line.includes('Started Shop') || undefined, 200_000)
}

beforeAll(async () => {
  site = await Site.open()
  const r1 = site.on('r1')
  const ports = ['--http', `${r1.address}:7070`, '--nacos-grpc', `${r1.address}:8070`]
  const options = [...ports, '--dns', '127.0.0.1:8600', '--insecure', '--data', site.path('data')]
  const node = r1.start(rollcall('server', ...options))
  await node.line('where it listens', (line) => line.startsWith('listening') || undefined)
  startSdk('old', 'orders')
  startSdk('new', 'orders')
  startSdk('sdk', 'sdk-shop')
  const haproxy = await site.file('haproxy.cfg', inManual('use/load-balancers.md', 'haproxy'))
  await startHaproxy(r1, haproxy)
  for (const registry of ['eureka', 'consul', 'nacos'] as const) await startSpring(registry)
}, 900_000)

beforeEach(({ onTestFailed }) => {
  onTestFailed(() => {
    process.stderr.write(site.log)
  })
})

afterAll(() => site[Symbol.asyncDispose]())

/** Runs a command on the instance of a machine, and returns stdout and stderr. */
async function operate(verb: string, host: 'old' | 'new', ...args: string[]): Promise<string> {
  const text = await site.on('r1').get(`${SERVER}/registry/v1/services/orders`)
  const { instances } = JSON.parse(text) as { instances: { id: string; addresses: string[] }[] }
  const { address } = site.on(host)
  const { id } =
    instances.find(({ addresses }) => addresses.join().includes(`//${address}:`)) ??
    expect.fail(`${host} is not registered.`)
  const child = site.on('r1').start(rollcall(verb, 'orders', id, ...args, '--server', SERVER))
  await child.succeed()
  return child.output
}

/** Waits until the instance `old` gets this share of the calls of a client, and `new` the rest. */
async function expectShareOfOld(client: Client, share: number, service = 'orders'): Promise<void> {
  const url = URLS[client].replace('orders', service)
  const check = async () => {
    // curl repeats the request for each number, and does not send the fragment.
    const text = await site.on('r1').get(`${url}#[1-${CALLS}]`, ['--write-out', '\n'])
    const [old, others] = ['old', 'new'].map(
      (host) => text.split('\n').filter((line) => line === host).length,
    ) as [number, number]
    expect(old + others).toBe(CALLS)
    expect(Math.abs(old / CALLS - share)).toBeLessThanOrEqual(share === 0 ? 0 : TOLERANCE)
    process.stdout.write(`${client}: ${old} and ${others} calls\n`)
    return true
  }
  await becomes(check, true)
}

test.each(CLIENTS)('with equal weights, %s calls both instances equally', (client) =>
  expectShareOfOld(client, 0.5),
)

describe('with the weights 1 and 3', () => {
  test('the command promises three quarters', async () => {
    expect(await operate('weight', 'new', '3')).toContain('It has a share of 75% by weight.')
  })

  test.each(CLIENTS)('%s follows the weights', (client) => expectShareOfOld(client, 0.25))
})

describe('with the weights 0 and 3', () => {
  test('the command names the consumers that still call the instance', async () => {
    const output = await operate('weight', 'old', '0')
    expect(output).toMatch(/Consul clients still call .*?, which affects consul-shop\./)
    expect(output).toMatch(/Eureka clients still call .*?, which may affect eureka-shop\./)
    expect(output).toMatch(
      /Nacos clients such as Dubbo still call .*?, which may affect nacos-shop/,
    )
    expect(output).not.toMatch(/DNS|SDK/)
  })

  test.each(['nacos', 'sdk', 'haproxy'] as const)('%s skips the instance', (client) =>
    expectShareOfOld(client, 0),
  )

  test.each(['eureka', 'consul'] as const)('%s treats the weight 0 as 1', (client) =>
    expectShareOfOld(client, 0.25),
  )
})

describe('after a drain', () => {
  test('the command succeeds', async () => {
    expect(await operate('drain', 'old')).toContain('is drained')
  })

  test.each(CLIENTS)('%s skips the instance', (client) => expectShareOfOld(client, 0))
})

describe('two Consul registrations with the weight 30, of which one is lowered to 10', () => {
  test('the command promises a quarter', async () => {
    for (const host of ['old', 'new'] as const) {
      const Weights = { Passing: 30, Warning: 1 }
      const body = { Name: 'pay', ID: host, Address: site.on(host).address, Port: 8080, Weights }
      const options = ['--request', 'PUT', '--data', JSON.stringify(body)]
      await site.on(host).get(`${SERVER}/v1/agent/service/register`, options)
    }
    const command = rollcall(
      'weight',
      'pay',
      `old:${site.on('old').address}`,
      '10',
      '--server',
      SERVER,
    )
    expect(await site.on('r1').output(command)).toContain('It has a share of 25% by weight.')
  })

  test.each(['eureka', 'consul', 'nacos', 'sdk'] as const)('%s follows the weights', (client) =>
    expectShareOfOld(client, 0.25, 'pay'),
  )
})
