/**
 * The resources of a Sentinel application and the forms of their rules in Chromium, with tokens
 * that cover only this application.
 */

import { createHash } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { RollcallClient } from '@rollcall/client'
import type { SentinelRuleKind } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { SentinelStandIn, temporaryFolder } from '@rollcall/runtime/testing'
import type { Page } from 'playwright-core'
import { afterAll, expect, test } from 'vitest'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'
import { call } from '../support/http.ts'
import { startServer } from '../support/spawn-server.ts'
import { flawsOf, openTab, press, sees } from '../support/tab.ts'

const ROOT_TOKEN = 'the-token-of-root'
const POLL = { timeout: 30_000 }
const ORDER = 'POST:/订单/<b>提交</b>'
const STOCK = '库存服务#扣减'
const CART = 'GET:/cart'
/** The clocks of the machines stand still, so their figures do not depend on the test's speed. */
const NOW_MS = 1_800_000_000_000

const hashOf = (token: string) => `sha256:${createHash('sha256').update(token).digest('hex')}`
const folder = await temporaryFolder()
const access = join(folder.path, 'access.yaml')
await writeFile(
  access,
  `principals:
  writer: { tokens: ['${hashOf('writer')}'], policies: [write] }
  reader: { tokens: ['${hashOf('reader')}'], policies: [read] }
policies:
  write: [{ area: sentinel, prefix: shop, may: write }]
  read: [{ area: sentinel, prefix: shop, may: read }]`,
)
const config = join(folder.path, 'config.yaml')
await writeFile(config, 'sentinel: { unhealthyAfterMs: 3600000 }')
const [server, browser, first, second] = await Promise.all([
  startServer({ args: ['--token', ROOT_TOKEN, '--access', access, '--config', config] }),
  launchChromium(),
  SentinelStandIn.open(),
  SentinelStandIn.open(),
])
const client = new RollcallClient({ servers: [server.url], token: ROOT_TOKEN })
afterAll(async () => {
  for (const part of [client, browser, server, first, second, folder])
    await part[Symbol.asyncDispose]()
})
for (const machine of [first, second]) {
  machine.now = () => NOW_MS
  machine.resources = [ORDER, STOCK, CART]
  machine.parents.set(STOCK, ORDER)
  const headers = { authorization: `Bearer ${ROOT_TOKEN}` }
  await call(server.url + machine.heartbeat('shop'), { headers })
}
second.script = (name) => (name === 'jsonTree' ? [401, ''] : undefined)

function load(machine: SentinelStandIn, orders: number): void {
  machine.seconds = Array.from({ length: 60 }, (_, n) => NOW_MS - 1_000 * (59 - n)).flatMap(
    (at) => [
      { at, resource: ORDER, passed: orders, responseMs: 100 },
      { at, resource: STOCK, passed: 9, failed: 1 },
      { at, resource: CART, passed: 2, blocked: 7 },
    ],
  )
}

async function open(token: string): Promise<Page> {
  load(first, 30)
  load(second, 10)
  const context = await browser.newContext({ viewport: { width: 1_440, height: 800 } })
  const tab = await openTab(context, `${server.url}/ui/#application?name=shop&tab=resources`)
  await tab.getByLabel('Token').fill(token)
  await press(tab, 'Sign in')
  return tab
}

const rowOf = (tab: Page, hasText: string) => tab.locator('tr[data-index]', { hasText })
const namesOf = (tab: Page) => tab.locator('.call-row > a').allInnerTexts()
const figuresOf = async (tab: Page, resource: string) =>
  (await rowOf(tab, resource).locator('td > span').allInnerTexts()).join(' ')
const stored = async (kind: SentinelRuleKind) =>
  (await client.sentinel.rules({ app: 'shop', kind })).rules

async function fillRule(tab: Page, name: string, fields: Record<string, string>): Promise<void> {
  await rowOf(tab, ORDER).getByRole('button', { name }).click()
  for (const [label, text] of Object.entries(fields)) {
    await tab.getByRole('dialog').getByLabel(label, { exact: true }).fill(text)
  }
}

test('a reader sorts the live figures of all machines or one, and a link keeps the view', async () => {
  const tab = await open('reader')
  await expect.poll(() => figuresOf(tab, ORDER), POLL).toBe('40 0 0 4 100 2,400 0')
  await expect.poll(() => namesOf(tab), POLL).toEqual([ORDER, STOCK, CART])
  expect(await tab.locator('tbody button').count()).toBe(0)
  await press(tab, 'Blocked/s')
  await expect.poll(() => namesOf(tab), POLL).toEqual([CART, ORDER, STOCK])
  await tab.getByLabel('Machine').selectOption(second.id)
  await tab.reload()
  await expect.poll(() => figuresOf(tab, ORDER), POLL).toBe('10 0 0 1 100 600 0')
  await expect.poll(() => namesOf(tab), POLL).toEqual([CART, ORDER, STOCK])
  await press(tab, 'Blocked/s')
  await expect.poll(() => namesOf(tab), POLL).toEqual([ORDER, STOCK, CART])
  load(second, 20)
  await expect.poll(() => figuresOf(tab, ORDER), POLL).toMatch(/^20 /)
})

test('the call tree collapses and is filtered, and names the machine that refuses it', async () => {
  const tab = await open('writer')
  await tab.getByRole('link', { name: 'Call tree' }).click()
  await tab.getByText(`Missing from this tree, wholly or in part: ${second.id}`).click()
  await sees(tab, 'it refuses /jsonTree with status 401')
  await expect.poll(() => figuresOf(tab, 'entrance'), POLL).toMatch(/^32 7 /)
  expect(await rowOf(tab, 'entrance').getByRole('button', { name: 'Limit' }).count()).toBe(0)
  expect(await flawsOf(tab, 'tree')).toEqual([])
  await press(tab, `Collapse ${ORDER}`)
  await expect.poll(() => namesOf(tab), POLL).toEqual([ORDER, CART])
  await press(tab, `Expand ${ORDER}`)
  await expect.poll(() => namesOf(tab), POLL).toEqual([ORDER, STOCK, CART])
  await press(tab, `Collapse ${ORDER}`)
  await tab.getByLabel('Filter resources').fill('库存')
  await expect.poll(() => namesOf(tab), POLL).toEqual([ORDER, STOCK])
})

test('a row adds each kind of rule, with the rates beside the limit and corrected callers', async () => {
  const tab = await open('writer')
  await fillRule(tab, 'Limit', { Limit: '25' })
  await sees(tab, 'They exceed this limit on 1 machine.')
  expect(await tab.locator('.rates tr', { hasText: first.id }).innerText()).toMatch(
    /above the limit\s+30\s/,
  )
  await tab.getByLabel('Caller', { exact: true }).fill('gateway,admin')
  await tab.getByLabel('Save as 2 rules').check()
  expect(await flawsOf(tab, 'form')).toEqual([])
  await press(tab, 'Save')
  await expect
    .poll(() => stored('flow'), POLL)
    .toEqual(['gateway', 'admin'].map((limitApp) => ({ resource: ORDER, count: 25, limitApp })))

  await fillRule(tab, 'Breaker', { 'Slow means above (ms)': '300', 'Stays open (s)': '10' })
  await press(tab, 'Save')
  await expect.poll(() => stored('degrade'), POLL).toMatchObject([{ resource: ORDER, count: 300 }])
  await fillRule(tab, 'Parameter', { Argument: '0', 'Limit for each value': '3' })
  await press(tab, 'Save')
  await expect.poll(() => stored('param'), POLL).toMatchObject([{ resource: ORDER, count: 3 }])

  await fillRule(tab, 'Authority', { Callers: 'gateway、admin' })
  await press(tab, 'Save')
  await expect.poll(() => stored('authority'), POLL).toMatchObject([{ limitApp: 'gateway、admin' }])
  await tab.getByRole('link', { name: 'Rules', exact: true }).click()
  await sees(tab, 'this rule blocks "gateway" and "admin"')
  await tab.getByRole('link', { name: 'Resources' }).click()
  await fillRule(tab, 'Authority', {})
  await tab.getByRole('button', { name: /^Use .*gateway,admin/ }).click()
  await press(tab, 'Save')
  await expect
    .poll(() => stored('authority'), POLL)
    .toEqual([{ resource: ORDER, limitApp: 'gateway,admin' }])
})

test('with a node of an earlier release, the tab still has the names and the forms', async () => {
  const tab = await open('writer')
  const json = { code: 'route_not_found', detail: 'There is no route.' }
  await tab.route('**/activity?*', (route) => route.fulfill({ status: 404, json }))
  await sees(tab, 'Upgrade it to see the rates')
  await fillRule(tab, 'Limit', { Limit: '5' })
  await tab.locator('.rates').waitFor({ state: 'detached' })
  await press(tab, 'Save')
  await expect.poll(() => stored('flow'), POLL).toContainEqual({ resource: ORDER, count: 5 })
})

test('the button of a chart limits the resource under its real name, and asks if there are two', async () => {
  await using machine = await SentinelStandIn.open()
  machine.resources = ['支付|pay', 'a|b', 'a_b']
  const at = systemClock.wallMs() - 90_000
  machine.seconds = ['支付_pay', 'a_b'].map((resource) => ({ at, resource, passed: 5 }))
  await call(server.url + machine.heartbeat('shop-bars'), {
    headers: { authorization: `Bearer ${ROOT_TOKEN}` },
  })
  const tab = await open('writer')
  await tab.getByRole('link', { name: 'Call tree' }).waitFor()
  await tab.goto(`${server.url}/ui/#application?name=shop-bars`)
  const cardOf = (hasText: string) => tab.locator('section.card', { hasText })
  for (const [chart, choice] of [['支付_pay'], ['a_b', 'a|b']] as const) {
    await cardOf(chart).getByRole('button', { name: 'Limit this resource' }).click()
    if (choice) await tab.getByRole('dialog').getByRole('button', { name: choice }).click()
    await tab.getByRole('dialog').getByLabel('Limit', { exact: true }).fill('77')
    await press(tab, 'Save')
    await expect.poll(() => cardOf(chart).locator('h2').innerText(), POLL).toContain('77')
  }
  const { rules } = await client.sentinel.rules({ app: 'shop-bars', kind: 'flow' })
  expect(rules).toMatchObject([{ resource: '支付|pay' }, { resource: 'a|b' }])
})

test('the charts, the list and the form warn of a process that reports the log of another', async () => {
  await using idle = await SentinelStandIn.open()
  await using busy = await SentinelStandIn.open()
  for (const machine of [idle, busy]) {
    machine.now = () => NOW_MS
    machine.resources = [ORDER, STOCK, CART]
    load(machine, 2)
    const path = machine.heartbeat('shop-twice').replace(/host-\d+/, 'web-1')
    await call(server.url + path, { headers: { authorization: `Bearer ${ROOT_TOKEN}` } })
  }
  const counters = JSON.stringify([{ resource: ORDER, oneMinutePass: 1_200, timestamp: NOW_MS }])
  busy.script = (name) => (name === 'clusterNode' ? [200, counters] : undefined)
  const warning = `${busy.id}: its metric log contradicts its counters`
  const tab = await open('writer')
  await tab.getByRole('link', { name: 'Call tree' }).waitFor()
  await tab.goto(`${server.url}/ui/#application?name=shop-twice`)
  await sees(tab, warning)
  await tab.getByRole('link', { name: 'Resources' }).click()
  await expect.poll(() => figuresOf(tab, ORDER), POLL).toMatch(/^22 /)
  await sees(tab, warning)
  await fillRule(tab, 'Limit', {})
  await tab.locator('.rates').getByText(warning).waitFor()
  expect(await tab.locator('.rates .notice').innerText()).not.toContain(idle.id)
  expect(await flawsOf(tab, 'shared-log')).toEqual([])
})

test("a reader sees a machine's own rules, and that a stored rule lacks its token server", async () => {
  await using machine = await SentinelStandIn.open()
  machine.rules.set('flow', [{ resource: 'from-nacos', count: 4 }])
  machine.script = (name) => (name === 'getClusterMode' ? [200, '{"mode":-1}'] : undefined)
  const headers = { authorization: `Bearer ${ROOT_TOKEN}` }
  await call(server.url + machine.heartbeat('shop-own'), { headers })
  const tab = await open('reader')
  await tab.getByRole('link', { name: 'Call tree' }).waitFor()
  await tab.goto(`${server.url}/ui/#application?name=shop-own&tab=rules`)
  await sees(tab, `These are the own rules of ${machine.id}`)
  await sees(tab, 'At most 4 calls')
  await sees(tab, `${machine.id} has none.`)
  const shared = { resource: 'pay', count: 10, clusterMode: true, clusterConfig: { flowId: 1 } }
  await client.sentinel.putRules({ app: 'shop-own', kind: 'flow' }, [shared])
  await sees(tab, 'on 1 of 1 machine, so each machine limits by itself')
  expect(await flawsOf(tab, 'own-rules')).toEqual([])
})
