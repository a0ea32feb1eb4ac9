/**
 * Nacos' SDKs for Rust, Go and Python, and earlier releases of Spring Cloud Alibaba, with their
 * defaults at three nodes. A client that logs an error in normal use has found a fault. The tests run
 * in order.
 */

import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { systemClock } from '@rollcall/runtime'
import type { Child } from '@rollcall/runtime/testing'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { becomes } from '../steps.ts'
import { receivedBy, startNacosSdk, startOldSpring } from './programs.ts'
import { NODES, OLD_SPRINGS, SDKS, Site, type OldSpring, type Sdk } from './site.ts'

type Client = Sdk | OldSpring

const CLIENTS = [...SDKS, ...OLD_SPRINGS]
const STOCK = SDKS.map((host) => `${host}:8080`)
  .sort()
  .join()
/** Longer than the nodes keep the instance of a client that does not come back to them. */
const KEPT_FOR_MS = 40_000
/** After a reconnect, Rust's SDK takes up to a minute to listen to its configurations again. */
const RECEIVED_WITHIN_MS = 120_000
/** Less than the minute after which a client that has dropped a push asks for the list. */
const PUSHED_WITHIN_MS = 30_000
/** Rust's SDK has lower levels for a message that it cannot read or does not know. */
const ERROR = /\bERROR\b|can not convert|unknown server request/
/** Go's SDK complains that the folder of its cache does not exist yet. */
const OF_CACHE = /disk_cache\.go/

let site: Site
const running = {} as Record<Client, Child>

beforeAll(async () => {
  site = await Site.open()
  await site.startNodes('r1')
  await site.startNodes('r2', 'r3')
  await site.untilWhole()
  await site.putConfig('orders.properties', 'greeting=hello')
  for (const host of SDKS) running[host] = await startNacosSdk(site, host)
  for (const host of OLD_SPRINGS) running[host] = await startOldSpring(site, host)
}, 1_800_000)

beforeEach(({ onTestFailed }) => {
  onTestFailed(() => {
    process.stderr.write(site.log)
  })
})

afterAll(() => site[Symbol.asyncDispose]())

const receives = (host: Sdk, [kind, name]: ['list' | 'config', string], expected: string) =>
  becomes(async () => receivedBy(running[host], kind, name).at(-1), expected, RECEIVED_WITHIN_MS)

const statuses = async (service: string) =>
  (await site.instances(service)).map(({ status }) => status)

/** Replaces the one instance of the service `news`. */
const announce = (port: number, address = 'desk') =>
  site.put('/v1/agent/service/register', { Name: 'news', Address: address, Port: port })

/** Returns the errors in the output and in the log files of a client. */
async function errorsOf(host: Client): Promise<string[]> {
  const home = site.homeOf(host)
  const logs = (await readdir(home, { recursive: true })).filter((name) => name.endsWith('.log'))
  const texts = await Promise.all(logs.map((name) => readFile(join(home, name), 'utf8')))
  const lines = [running[host].output, ...texts].flatMap((text) => text.split('\n'))
  return lines.filter((line) => ERROR.test(line) && !OF_CACHE.test(line))
}

describe.each(SDKS)('the SDK on %s', (host) => {
  test('registers, lists and deregisters an instance', async () => {
    await site.make(host, 'register', host, '80')
    await becomes(() => site.call(host, 'list', host), `${host}:80`)
    await site.make(host, 'deregister', host, '80')
    await becomes(() => site.instances(host), [])
  })

  test('follows a service whose instance is replaced', async () => {
    await announce(1)
    await site.make(host, 'subscribe', 'news')
    await receives(host, ['list', 'news'], 'desk:1')
    await announce(2)
    const last = async () => receivedBy(running[host], 'list', 'news').at(-1)
    await becomes(last, 'desk:2', PUSHED_WITHIN_MS)
  })

  test('publishes and removes a configuration, and knows a missing one', async () => {
    await site.make(host, 'publish', `${host}-draft`, 'first')
    expect(await site.call(host, 'get', `${host}-draft`)).toBe('first')
    await site.make(host, 'remove', `${host}-draft`)
    expect(await site.call(host, 'get', `${host}-draft`)).toBe('null')
  })

  // At any server, Rust's SDK logs an error if it listens to a missing one, and skips its first content.
  test('listens to a configuration', async () => {
    await site.make(host, 'publish', host, 'first')
    await site.make(host, 'listen', host)
    await site.putConfig(host, '你好')
    await receives(host, ['config', host], '你好')
    await site.make(host, 'publish', host, 'third')
    await receives(host, ['config', host], 'third')
  })
})

describe.each(['python-0', 'python-1'] as const)('the instance of %s', (host) => {
  const service = `${host}-web`

  test('gets the heartbeats and updates that name no cluster', async () => {
    await site.make(host, 'register-once', service, '80')
    expect(await site.call(host, 'beat', service, '80')).toBe('10200')
    await site.make(host, 'disable', service, '80')
    expect(await site.call(host, 'list', service)).toBe('')
    await becomes(() => statuses(service), ['out_of_service'])
    await site.make(host, 'enable', service, '80')
    expect(await site.call(host, 'list', service)).toBe(`${host}:80`)
  })

  test('loses the label of an update with the next one', async () => {
    await site.make(host, 'register-once', service, '80')
    for (const label of ['canary', 'stable']) {
      await site.make(host, 'label', service, '80', label)
      expect(await site.call(host, 'labels', service, '80')).toBe(label)
    }
  })

  test('is gone at once after a deregistration that names no cluster', async () => {
    await site.make(host, 'register-once', service, '80')
    await site.make(host, 'deregister', service, '80')
    expect(await site.call(host, 'list', service)).toBe('')
  })
})

describe("a persistent instance of Go's SDK", () => {
  test('becomes healthy by its check, although it is registered as unhealthy', async () => {
    await site.make('go', 'persist', 'database', '8080')
    await becomes(() => statuses('database'), ['up'])
    await becomes(() => site.call('go', 'list', 'database'), 'go:8080')
  })

  test('is checked after it was registered as disabled and then enabled', async () => {
    await site.make('go', 'persist-disabled', 'closed', '1')
    await becomes(() => statuses('closed'), ['out_of_service'])
    await site.make('go', 'enable', 'closed', '1')
    await becomes(() => statuses('closed'), ['down'])
    await site.make('go', 'unpersist', 'closed', '1')
    await becomes(() => site.instances('closed'), [])
  })
})

test.each(['rust', 'go'] as const)('the SDK on %s lists the services', async (host) => {
  expect((await site.call(host, 'services', 'DEFAULT_GROUP')).split(',')).toContain('news')
})

test.each(OLD_SPRINGS)('%s is healthy, is configured, and calls the others', async (host) => {
  expect(JSON.parse(await site.ask(host, '/actuator/health'))).toMatchObject({ status: 'UP' })
  expect(await site.ask(host, '/greeting')).toBe('hello')
  for (const other of OLD_SPRINGS) await becomes(() => site.ask(host, `/call/${other}`), other)
})

describe('with all clients at work', () => {
  /** The index of the first whole list of `stock` that a subscriber has got. */
  const steadyFrom = new Map<Sdk, number>()
  let changes = 0

  /** Changes a service and a configuration, and waits until all clients have seen both. */
  async function expectAllToFollow(): Promise<void> {
    const greeting = String((changes += 1))
    const target = OLD_SPRINGS[changes % OLD_SPRINGS.length]
    await announce(8080, target)
    await site.putConfig('orders.properties', `greeting=${greeting}`)
    for (const host of SDKS) {
      await receives(host, ['list', 'news'], `${target}:8080`)
      await receives(host, ['config', 'orders.properties'], `greeting=${greeting}`)
    }
    for (const host of OLD_SPRINGS) {
      await becomes(() => site.ask(host, '/call/news'), target)
      await becomes(() => site.ask(host, '/greeting'), greeting)
    }
  }

  beforeAll(async () => {
    for (const host of SDKS) await site.make(host, 'register', 'stock', '8080')
    for (const host of SDKS) {
      await site.make(host, 'subscribe', 'stock')
      await receives(host, ['list', 'stock'], STOCK)
      steadyFrom.set(host, receivedBy(running[host], 'list', 'stock').indexOf(STOCK))
      await site.make(host, 'listen', 'orders.properties')
    }
  })

  test('all follow a change', expectAllToFollow)

  test.each(CLIENTS)('%s has logged no error', async (host) => {
    expect(await errorsOf(host)).toEqual([])
  })

  test('all follow a change after a rolling restart', async () => {
    for (const node of NODES) {
      await site.stopNodes('SIGTERM', node)
      await site.startNodes(node)
      await site.untilWhole()
    }
    await expectAllToFollow()
  })

  test('their instances stay, no subscriber has missed one, and no client logs further errors', async () => {
    const errors = () => Promise.all(CLIENTS.map(errorsOf))
    const before = await errors()
    await systemClock.sleep(KEPT_FOR_MS, new AbortController().signal)
    await expectAllToFollow()

    for (const host of OLD_SPRINGS) expect(await statuses(host)).toEqual(['up'])
    for (const [host, start] of steadyFrom)
      expect(new Set(receivedBy(running[host], 'list', 'stock').slice(start))).toEqual(
        new Set([STOCK]),
      )
    expect(await errors()).toEqual(before)
  })
})

// The subscriptions of Python's SDK end for good when no node answers, so it has no part in this.
test('clients accept the lists of restarted nodes, after a clock was ahead and was corrected', async () => {
  async function expectToFollow(target: OldSpring): Promise<void> {
    await announce(8080, target)
    for (const host of ['rust', 'go'] as const)
      await receives(host, ['list', 'news'], `${target}:8080`)
    for (const host of OLD_SPRINGS) await becomes(() => site.ask(host, '/call/news'), target)
  }

  await site.stopNodes('SIGTERM', ...NODES)
  const corrections = await Promise.all(NODES.map((node) => site.startAhead(node)))
  await site.untilWhole()
  await expectToFollow('spring-2022')
  for (const correct of corrections) await correct()
  await expectToFollow('spring-2021-1')

  await site.stopNodes('SIGTERM', ...NODES)
  await site.startNodes(...NODES)
  await site.untilWhole()
  await expectToFollow('spring-2021-5')
})
