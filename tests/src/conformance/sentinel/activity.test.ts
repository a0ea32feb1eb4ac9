/**
 * Four real Sentinel clients run the known load of `SteadyShop.java`, and three nodes report it.
 * Needs a JDK and root. The tests run in order.
 */

import type { SentinelActivity } from '@rollcall/protocol'
import { pause, systemClock } from '@rollcall/runtime'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { NODES, Site, type Shop } from './site.ts'

/** The calls per second of each client. The Spring application refuses `/jsonTree`. */
const RATES = { current: 100, old: 80, netty: 60, spring: 40 }
type Release = keyof typeof RATES
const RELEASES = Object.keys(RATES) as Release[]
const TOTAL = 280
const LIMIT = 20
const ORDER = 'GET|/下单'
/** A node reuses a reading for one second. */
const NEW_READING_MS = 1_150
const PATIENTLY = { timeout: 180_000, interval: 700 }

let site: Site
const shops = new Map<Release, Shop>()
const shopOf = (release: Release) => shops.get(release) ?? expect.unreachable()
const idOf = (release: Release) => `${shopOf(release).machine.address}:8719`
const read = (query: Record<string, string> = {}, node?: string) =>
  site.get<SentinelActivity>(
    `/sentinel/apps/shop/activity?${new URLSearchParams(query).toString()}`,
    node,
  )
const byName = ({ resources }: SentinelActivity) =>
  Object.fromEntries(resources.map((row) => [row.resource, row]))
const near = (wanted: number, tolerance = 0.03): unknown =>
  expect.toSatisfy((value: number) => Math.abs(value / wanted - 1) <= tolerance, `near ${wanted}`)

/** On a busy host, a machine or a node may be too slow for some of the requests. */
function readAllMachines(node?: string): Promise<SentinelActivity> {
  return vi.waitFor(async () => {
    const answer = await read({}, node)
    expect(answer).toMatchObject({ machines: RELEASES.length })
    return answer
  }, PATIENTLY)
}

beforeAll(async () => {
  site = await Site.open()
  await site.startNodes()
  for (const release of RELEASES) {
    const settings = [
      `shop.rate=${RATES[release]}`,
      'shop.refusedPath=/jsonTree',
      'file.encoding=UTF-8',
      'server.servlet.encoding.force=true',
    ]
    shops.set(release, await site.startShop({ app: 'shop', release, node: 'n1', settings }))
  }
  await readAllMachines()
  await site.store('shop', 'flow', [{ resource: 'limited', count: LIMIT }])
})
afterAll(() => site[Symbol.asyncDispose]())

test('every node reports the load of all machines', async () => {
  // The readings must be right in a row, since Sentinel's QPS counters are also right at times.
  await vi.waitFor(async () => {
    for (const node of NODES) {
      await pause(systemClock, NEW_READING_MS)
      const answer = await readAllMachines(node)
      expect(byName(answer)).toMatchObject({
        [ORDER]: { passedQps: near(TOTAL), blockedQps: 0, failedQps: 0 },
        db: { passedQps: near(1.5 * TOTAL) },
        limited: { passedQps: near(4 * LIMIT), blockedQps: near(TOTAL - 4 * LIMIT) },
        failing: { failedQps: near(40) },
        slow: { responseMs: near(90, 0.15) },
        stuck: { threads: 8, passedQps: 0 },
      })
    }
  }, PATIENTLY)
})

test('each machine has its own rates', async () => {
  const byMachine = RELEASES.map((release) => ({
    machine: idOf(release),
    passedQps: near(LIMIT),
    blockedQps: near(RATES[release] - LIMIT),
  }))
  await expect.poll(() => read({ resource: 'limited' }), PATIENTLY).toMatchObject({ byMachine })
  await expect
    .poll(() => read({ machine: idOf('old') }).then(byName), PATIENTLY)
    .toMatchObject({ [ORDER]: { passedQps: near(RATES.old) }, stuck: { threads: 2 } })
})

test('the tree divides a resource among its entrances, and names the client that refuses it', async () => {
  const rate = TOTAL - RATES.spring
  const tree = (search: string) => read({ view: 'tree', search, sort: 'resource' })
  await expect
    .poll(() => tree('db'), PATIENTLY)
    .toMatchObject({
      resources: [
        { depth: 0, resource: 'job' },
        { depth: 1, resource: 'db', passedQps: near(rate / 2) },
        { depth: 0, resource: 'web', failedQps: near(30) },
        { depth: 1, resource: ORDER, passedQps: near(rate) },
        { depth: 2, resource: 'db', passedQps: near(rate) },
      ],
      missing: [{ machine: idOf('spring'), reason: expect.stringContaining('refuses /jsonTree') }],
    })
  // This entrance has the name of its resource.
  await expect
    .poll(() => tree('slow'), PATIENTLY)
    .toMatchObject({ resources: [0, 1].map((depth) => ({ depth, passedQps: near(15) })) })
})

test('mistyped callers and their corrections have the effects that the warnings name', async () => {
  const shop = shopOf('current')
  await site.store('shop', 'authority', [
    { resource: 'mistyped', limitApp: 'gateway、admin' },
    { resource: 'corrected', limitApp: 'gateway,admin' },
  ])
  await site.store('shop', 'flow', [
    { resource: 'limited', count: LIMIT },
    { resource: 'joined', limitApp: 'gateway,admin', count: 0 },
    ...['gateway', 'admin'].map((limitApp) => ({ resource: 'split', limitApp, count: 0 })),
  ])
  const passed = { mistyped: 0, corrected: 20, joined: 20, split: 0 }
  for (const [resource, calls] of Object.entries(passed)) {
    expect([resource, await shop.passed(resource, 'admin')]).toEqual([resource, calls])
  }
})

test('after a minute, the totals are those of 60 seconds', async () => {
  await expect
    .poll(() => read().then(byName), PATIENTLY)
    .toMatchObject({
      [ORDER]: { minutePassed: near(60 * TOTAL), minuteBlocked: 0 },
      limited: {
        minutePassed: near(60 * 4 * LIMIT),
        minuteBlocked: near(60 * (TOTAL - 4 * LIMIT)),
      },
    })
})

test('a killed machine is named and leaves the sums, also after the loss of a node', async () => {
  await shopOf('netty').kill9()
  const resources = [{ passedQps: near(TOTAL - RATES.netty) }]
  const orders = () => site.sentinel(['activity', 'shop', '--resource', ORDER])
  const missing = [{ machine: idOf('netty') }]
  await expect.poll(orders, PATIENTLY).toMatchObject({ resources, missing })
  await site.kill('n3')
  await expect.poll(orders, PATIENTLY).toMatchObject({ resources, machines: 3 })
})
