/**
 * Sentinel's own client gets its rules from three nodes, and they chart its calls. Needs a JDK and
 * root. The tests run in order.
 */

import type {
  SentinelAdoption,
  SentinelApp,
  SentinelAppList,
  SentinelMetrics,
  SentinelResources,
  SentinelRuleKind,
} from '@rollcall/protocol'
import { until } from '@rollcall/runtime/testing'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { openTab, press, sees } from '../../support/tab.ts'
import { NODES, Site, TOKEN, type Shop, type ShopOptions } from './site.ts'

const ALL = 20
/** A client sends its first heartbeat after 5 s, and then one every 10 s. */
const TWO_HEARTBEATS = { timeout: 25_000, interval: 500 }
const CHINESE = '订单/查询 a+b&c=100%'
const FORCE_UTF8 = 'server.servlet.encoding.force=true'

let site: Site
let shop: Shop

beforeAll(async () => {
  site = await Site.open()
  await site.startNodes()
  shop = await start('shop', { hasRule: true })
})
afterAll(() => site[Symbol.asyncDispose]())

/** Starts an application, and waits until it is listed. */
async function start(app: string, options: Partial<ShopOptions> = {}) {
  const started = await site.startShop({ app, release: 'current', node: 'n1', ...options })
  await until(`${app} has reported`, async () => {
    await started.passed('start')
    const words = ['list', '--search', `${started.machine.address}:8719`]
    return (await site.sentinel<SentinelAppList>(words)).apps[0]
  })
  return started
}

async function senderOfShop(): Promise<string> {
  const { machines } = await site.sentinel<SentinelApp>(['get', 'shop', '--wait', '60s'])
  expect(machines).toMatchObject([{ delivery: 'current', node: expect.toBeOneOf([...NODES]) }])
  return machines[0]?.node ?? ''
}

async function restartShop(node: string): Promise<void> {
  await shop.kill9()
  const { machine } = shop
  shop = await site.startShop({ app: 'shop', release: 'current', node, machine, hasRule: true })
}

test('a limit of 5 calls a second, set in the dashboard, blocks calls, and the chart shows it', async () => {
  expect(await shop.passed('checkout')).toBe(ALL)
  const browser = await site.launchBrowser('n2')
  onTestFinished(() => browser.close())
  const tab = await openTab(await browser.newContext(), 'http://127.0.0.1:7070/ui/#sentinel')
  await tab.getByLabel('Token').fill(TOKEN)
  await press(tab, 'Sign in')
  await tab.getByRole('link', { name: 'shop', exact: true }).click()
  const card = tab.locator('section', { has: tab.getByRole('heading', { name: 'checkout' }) })
  await card.getByRole('button', { name: 'Limit this resource' }).click()
  await tab.getByRole('dialog').getByLabel('Limit', { exact: true }).fill('5')
  await press(tab, 'Save')
  await sees(tab, 'Each has the stored rules.')

  expect(await shop.passed('checkout')).toBe(5)
  const chart = card.getByRole('figure').filter({ hasText: 'Calls a second' })
  await tab.mouse.move(0, 0)
  await expect.poll(() => chart.innerText(), TWO_HEARTBEATS).toMatch(/\b25 passed\s+15 blocked/)
})

test('every node has the same sums, and lists the resource', async () => {
  for (const node of NODES) {
    const words = ['metrics', 'shop', '--resource', 'checkout']
    const blocked = async () => {
      const { resources, missing } = await site.sentinel<SentinelMetrics>(words, node)
      const points = resources.flatMap((resource) => resource.points)
      const sum = (field: 'passed' | 'blocked') => points.reduce((all, one) => all + one[field], 0)
      return { passed: sum('passed'), blocked: sum('blocked'), missing }
    }
    await expect.poll(blocked, TWO_HEARTBEATS).toEqual({ passed: 25, blocked: 15, missing: [] })
    const { resources } = await site.sentinel<SentinelResources>(['resources', 'shop'], node)
    expect(resources).toContainEqual({ resource: 'checkout', machines: 1 })
  }
})

test('a rule from code survives rules of other kinds, and reaches a new machine once adopted', async () => {
  expect(await shop.passed('admin', 'robot')).toBe(0)
  const first = await start('legacy', { hasRule: true })
  const second = await start('legacy', { node: 'n2' })
  expect(await second.passed('admin', 'robot')).toBe(ALL)

  const machine = `${first.machine.address}:8719`
  expect(
    await site.sentinel<SentinelAdoption>(['adopt', 'legacy', '--machine', machine]),
  ).toMatchObject({
    adopted: [{ kind: 'authority', rules: [{ resource: 'admin', limitApp: 'robot' }] }],
  })
  await site.sentinel(['get', 'legacy', '--wait', '20s'])
  expect(await second.passed('admin', 'robot')).toBe(0)
  for (const one of [first, second]) await one.kill9()
})

test.each(['current', 'netty', 'old', 'spring'] as const)(
  'all five kinds take effect in the %s client, and read back',
  async (release) => {
    const app = `all-${release}`
    const client = await start(app, { release, node: 'n3', settings: [FORCE_UTF8] })
    const rules = {
      flow: [{ resource: CHINESE, count: 3 }],
      degrade: [{ resource: 'failing', grade: 2, count: 1, timeWindow: 600 }],
      system: [{ qps: 7 }],
      authority: [{ resource: 'admin', limitApp: 'robot', strategy: 1 }],
      param: [{ resource: 'item', paramIdx: 0, count: 2 }],
    }
    for (const [kind, list] of Object.entries(rules))
      await site.store(app, kind as SentinelRuleKind, list)

    expect(await client.passed(CHINESE)).toBe(3)
    expect(await client.passed('failing')).toBeLessThan(7)
    // Older releases let one more call pass.
    expect(await client.passed('inbound')).toBeOneOf([7, 8])
    expect([await client.passed('admin', 'robot'), await client.passed('admin')]).toEqual([0, ALL])
    expect(await client.passed('item')).toBe(2)

    const metrics = () => site.sentinel(['metrics', app, '--resource', CHINESE])
    await expect.poll(metrics, TWO_HEARTBEATS).toMatchObject({ resources: [{ resource: CHINESE }] })
    expect(await site.sentinel(['resources', app, '--search', '订单'])).toMatchObject({
      resources: [{ resource: CHINESE }],
    })
    const { adopted } = await site.sentinel<SentinelAdoption>(['adopt', app, '--replace'])
    expect(Object.fromEntries(adopted.map((one) => [one.kind, one.rules]))).toMatchObject(rules)
    await client.kill9()
  },
)

test('Spring without UTF-8 gets its rules, and the answers say that it garbles names', async () => {
  const client = await start('latin', { release: 'spring' })
  await site.store(
    'latin',
    'flow',
    [CHINESE, 'café'].map((resource) => ({ resource, count: 3 })),
  )
  expect([await client.passed(CHINESE), await client.passed('café')]).toEqual([3, 3])
  for (const command of ['metrics', 'resources']) {
    const read = () => site.sentinel([command, 'latin', '--search', 'café'])
    await expect.poll(read, TWO_HEARTBEATS).toMatchObject({
      resources: [{ resource: 'café' }],
      missing: [{ reason: expect.stringContaining(FORCE_UTF8) }],
    })
  }
  await client.kill9()
})

test('Spring with a context path serves no command, and the answers say what to do', async () => {
  const settings = ['server.servlet.context-path=/shop']
  const client = await start('nested', { release: 'spring', settings })
  // No other path would help.
  expect(await site.statusOf(`http://${client.machine.address}:8719/shop/version`)).toBe(404)
  const failure = { reason: expect.stringContaining('no context path') }
  await site.sentinel(['rules', 'set', 'nested', 'param', '--file', await site.file('none', '[]')])
  await expect
    .poll(() => site.sentinel(['get', 'nested']), TWO_HEARTBEATS)
    .toMatchObject({ machines: [{ delivery: 'failed', ...failure }] })
  for (const command of ['metrics', 'resources']) {
    expect(await site.sentinel([command, 'nested'])).toMatchObject({ missing: [failure] })
  }
  await client.kill9()
})

test('the limit holds again after a restart of the client, and without the node that sent it', async () => {
  const sender = await senderOfShop()
  // A client reports only to one node.
  const other = sender === 'n1' ? 'n2' : 'n1'
  await restartShop(other)
  await expect.poll(() => shop.passed('checkout'), TWO_HEARTBEATS).toBe(5)
  expect(await senderOfShop()).toBe(sender)

  await site.kill(sender)
  expect(await shop.passed('checkout')).toBe(5)
  await restartShop(other)
  await expect.poll(() => shop.passed('checkout'), { timeout: 60_000 }).toBe(5)
  expect(await senderOfShop()).not.toBe(sender)

  await site.store('shop', 'flow', [{ resource: 'checkout', count: 9 }])
  expect(await shop.passed('checkout')).toBe(9)
  await site.store('shop', 'flow', [])
  expect(await shop.passed('checkout')).toBe(ALL)
})
