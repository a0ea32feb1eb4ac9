/**
 * Spring Cloud Gateway with Sentinel's adapter gets its rules from three nodes, and no client gets
 * rules twice. Needs a JDK, Maven and root. The tests run in order.
 */

import type { SentinelAdoption, SentinelApp } from '@rollcall/protocol'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { openTab, press, sees } from '../../support/tab.ts'
import type { Plug } from '../switch.ts'
import { Site, TOKEN, type Gateway } from './site.ts'

const ALL = 20
const POLL = { timeout: 60_000, interval: 500 }
/** Each heartbeat causes a comparison. */
const OFTEN = 'csp.sentinel.heartbeat.interval.ms=1000'
/** Longer than a test, so only a reset of the counters lets more calls pass. */
const HOUR_SEC = 3_600

const byHeader = { parseStrategy: 2, fieldName: 'X-User' }
const GATEWAY_RULES = [
  { resource: 'pay', count: 5, intervalSec: HOUR_SEC },
  { resource: 'search', count: 3, intervalSec: HOUR_SEC, paramItem: byHeader },
  {
    resource: 'search',
    count: 1,
    intervalSec: HOUR_SEC,
    paramItem: { ...byHeader, pattern: 'robot-\\d+', matchStrategy: 2 },
  },
  { resource: '订单', resourceMode: 1, count: 4, burst: 2, intervalSec: HOUR_SEC },
]
const PATHS = [
  { pattern: '/shop/orders/**', matchStrategy: 1 },
  { pattern: '/shop/cart', matchStrategy: 0 },
  { pattern: '/shop/v\\d+', matchStrategy: 2 },
]

let site: Site

beforeAll(async () => {
  site = await Site.open()
  await site.startNodes()
})
afterAll(() => site[Symbol.asyncDispose]())

async function afterTwoComparisons(machine: Plug, command: string): Promise<void> {
  const before = await site.timesCalled(machine, command)
  await expect.poll(() => site.timesCalled(machine, command), POLL).toBeGreaterThan(before + 2)
}

test.each(['current', 'old'] as const)(
  'a rule for the last argument keeps its counters in the %s client',
  async (release) => {
    const app = `last-${release}`
    const shop = await site.startShop({ app, release, node: 'n1', settings: [OFTEN] })
    onTestFinished(() => shop.kill9())
    const rule = { resource: 'item', count: 5, durationInSec: HOUR_SEC }
    // With one argument, the last is the first, and the third from the end does not exist.
    await site.store(app, 'param', [
      { ...rule, paramIdx: -1 },
      { ...rule, paramIdx: -3 },
    ])
    expect(await shop.passed('item')).toBe(5)
    await afterTwoComparisons(shop.machine, 'getParamFlowRules')
    expect(await shop.passed('item')).toBe(0)
    expect(await site.timesCalled(shop.machine, 'setParamFlowRules')).toBe(1)
  },
)

describe.each(['current', 'old'] as const)('the %s gateway', (release) => {
  const app = `edge-${release}`
  // The old one does not report its type.
  const settings = [OFTEN, ...(release === 'current' ? ['csp.sentinel.app.type=1'] : [])]
  const options = { app, release, node: 'n2', settings }
  let gateway: Gateway

  beforeAll(async () => {
    gateway = await site.startGateway(options)
  }, 600_000)
  afterAll(() => gateway.kill9())

  test('limits routes, API groups and the values of a header, and keeps its counters', async () => {
    expect(await gateway.passed('/pay/1')).toBe(ALL)
    await site.store(app, 'param', [{ resource: 'other', paramIdx: 0, count: 1 }])
    await site.store(app, 'api', [{ apiName: '订单', predicateItems: PATHS }])
    await site.store(app, 'gateway', GATEWAY_RULES)
    const passed = async () => [
      await gateway.passed('/pay/1'),
      await gateway.passed('/search/a', 'X-User: ann'),
      await gateway.passed('/search/a', 'X-User: robot-7'),
      await gateway.passed('/shop/orders/1'),
      await gateway.passed('/shop/cart'),
      await gateway.passed('/shop/v2'),
      await gateway.passed('/shop/other'),
      await gateway.passed('/search/without-header'),
    ]
    expect(await passed()).toEqual([5, 3, 1, 6, 0, 0, ALL, ALL])

    await afterTwoComparisons(gateway.machine, 'gateway/getRules')
    expect(await passed()).toEqual([0, 0, 0, 0, 0, 0, ALL, ALL])
    const sets = ['gateway/updateRules', 'gateway/updateApiDefinitions', 'setParamFlowRules']
    const times = sets.map((command) => site.timesCalled(gateway.machine, command))
    expect(await Promise.all(times)).toEqual([1, 1, 1])
  })

  test('gives its rules back, without the parameter rules that it derives from them', async () => {
    const { adopted } = await site.sentinel<SentinelAdoption>(['adopt', app, '--replace'])
    expect(adopted).toMatchObject([
      { kind: 'param', rules: [{ resource: 'other' }] },
      { kind: 'gateway', rules: { length: GATEWAY_RULES.length } },
      { kind: 'api', rules: [{ apiName: '订单', predicateItems: expect.arrayContaining(PATHS) }] },
    ])
    await site.sentinel(['get', app, '--wait', '60s'])
  })

  test('has its rules again after a restart, and loses them with an empty list', async () => {
    await gateway.kill9()
    gateway = await site.startGateway({ ...options, machine: gateway.machine })
    await expect.poll(() => gateway.passed('/shop/cart'), POLL).toBe(0)
    await site.store(app, 'api', [])
    expect([await gateway.passed('/shop/cart'), await gateway.passed('/pay/1')]).toEqual([ALL, 5])
    await site.store(app, 'gateway', [])
    expect(await gateway.passed('/pay/1')).toBe(ALL)
  })
})

test('a gateway gets a group and its limit from the dashboard, beside a machine that is none', async () => {
  const app = 'mixed'
  const settings = ['csp.sentinel.app.type=1']
  const gateway = await site.startGateway({ app, release: 'current', node: 'n3', settings })
  const shop = await site.startShop({ app, release: 'current', node: 'n3' })
  const browser = await site.launchBrowser('n1')
  onTestFinished(() => browser.close())
  const page = `http://127.0.0.1:7070/ui/#application?name=${app}&tab=rules`
  const tab = await openTab(await browser.newContext(), page)
  await tab.getByLabel('Token').fill(TOKEN)
  await press(tab, 'Sign in')
  await expect.poll(() => tab.getByText('2 of 2 machines healthy').count(), POLL).toBe(1)

  await press(tab, 'Add API group')
  await tab.getByLabel('Name', { exact: true }).fill('orders')
  await tab.getByLabel('Path 1').fill('/shop/orders')
  await tab.getByLabel('Match 1').selectOption('1')
  await press(tab, 'Save')
  await sees(tab, 'Path 1 has no wildcard')
  await tab.getByLabel('Path 1').fill('/shop/orders/**')
  await press(tab, 'Save')
  await sees(tab, 'Saved the API group')
  await press(tab, 'Add gateway rule')
  await tab.getByLabel('Resource', { exact: true }).fill('orders')
  await tab.getByLabel('The resource is').selectOption('an API group')
  await tab.getByLabel('Limit', { exact: true }).fill('2')
  await tab.getByLabel('Period (s)').fill(String(HOUR_SEC))
  await tab.getByLabel('Count each value of an attribute').selectOption('yes')
  await press(tab, 'Save')
  await sees(tab, 'Saved the gateway rule')

  const { machines } = await site.sentinel<SentinelApp>(['get', app, '--wait', '60s'])
  expect(await gateway.passed('/shop/orders/1')).toBe(2)
  expect(machines.find(({ id }) => id === `${shop.machine.address}:8719`)).toMatchObject({
    delivery: 'current',
    reason: expect.stringContaining('not a gateway'),
  })
  const words = ['adopt', app, '--machine', `${shop.machine.address}:8719`]
  expect(await site.sentinel(words)).toMatchObject({ adopted: [], skipped: { length: 5 } })
})
