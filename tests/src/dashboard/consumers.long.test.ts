/**
 * Consumers, watchers and silent instances in the dashboard, in Chromium against a real node.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { RollcallClient } from '@rollcall/client'
import { HEADERS } from '@rollcall/protocol'
import { temporaryFolder } from '@rollcall/runtime/testing'
import { afterAll, expect, test } from 'vitest'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'
import { consumeSample } from '../demo/consumers.ts'
import { fillSample } from '../demo/sample.ts'
import { call, registration, REPEATED } from '../support/http.ts'
import { startServer } from '../support/spawn-server.ts'
import { flawsOf, openTab, press, sees } from '../support/tab.ts'

const [server, browser] = await Promise.all([startServer(), launchChromium()])
const context = await browser.newContext()
const client = new RollcallClient({ servers: [server.url], observer: true })
const done = new AbortController()
await fillSample(client)
await consumeSample(server.url, done.signal)
afterAll(async () => {
  done.abort()
  for (const part of [client, browser, server]) await part[Symbol.asyncDispose]()
})

const open = (page: string) => openTab(context, `${server.url}/ui/#${page}`)
const lookUp = (url: string, service: string, headers: Record<string, string>) =>
  call(`${url}/registry/v1/services/${service}`, { ...REPEATED, headers })

test('the keyboard leads to both neighbourhoods, where a dependency without an instance up is marked', async () => {
  const tab = await open('service?service=orders')
  await sees(tab, /It uses (coupons, reviews|reviews, coupons), which have no instance up/)
  await tab.getByRole('link', { name: 'Consumers' }).press('Enter')
  const side = (name: string) => tab.getByRole('list', { name, exact: true })
  await side('Used by').getByText('1 caller of no known service').waitFor()
  expect((await side('Used by').getByRole('link').allInnerTexts()).sort()).toEqual([
    'checkout-web',
    'mailer',
    'search-index',
  ])
  expect((await side('Uses').locator('.broken a').allInnerTexts()).sort()).toEqual([
    'coupons',
    'reviews',
  ])
  await tab.getByRole('row', { name: /checkout-web .*native .*watching/ }).waitFor()
  await tab.getByRole('row', { name: /unknown service .*consul/ }).waitFor()
  await tab
    .getByRole('table', { name: 'Callers of all services' })
    .getByRole('cell', { name: 'eureka', exact: true })
    .waitFor()
  for (const caveat of (await client.consumers('orders')).caveats)
    await sees(tab, caveat.slice(0, 20))
  expect(await flawsOf(tab, 'consumers')).toEqual([])
  await side('Uses').getByRole('link', { name: 'coupons' }).press('Enter')
  await side('Used by').getByRole('link', { name: 'orders' }).waitFor()
})

test('the dashboard is no consumer of what it shows', async () => {
  const tab = await open('service?service=checkout-web')
  await sees(tab, 'c-1')
  expect((await client.consumers('checkout-web')).total).toBe(0)
})

test('the dialogs that take the last instance name who is affected', async () => {
  for (const id of ['a', 'b'])
    await client.register({ service: 'ledger', id }, registration({ hostname: 'last' }))
  await lookUp(server.url, 'ledger', { [HEADERS.consumer]: 'billing' })
  const tab = await open('instance?service=ledger&id=a')
  await press(tab, 'Delete')
  await sees(tab, 'ledger then has 1 instance up')
  expect(await tab.locator('.affected').count()).toBe(0)
  await press(tab, 'Delete')
  await sees(tab, 'Cancelled a')
  for (const [page, label] of [
    ['instance?service=ledger&id=b', 'Take out of service'],
    ['instance?service=ledger&id=b', 'Delete'],
    ['machine?name=last', 'Drain all'],
  ] as const) {
    const other = await open(page)
    await press(other, label)
    await sees(other, 'Affected by the loss of ledger: billing.')
  }
})

test('with 10,000 consumers, the drawing and the table stay small and say what they omit', async () => {
  await using proxied = await startServer({ args: ['--trusted-proxies', '127.0.0.1'] })
  await using owner = new RollcallClient({ servers: [proxied.url] })
  await owner.register({ service: 'cache', id: 'a' }, registration({ ttlMs: 3_600_000 }))
  const numbers = Array.from({ length: 10_000 }).keys()
  const work = async () => {
    for (const at of numbers) {
      await lookUp(proxied.url, 'cache', {
        [HEADERS.consumer]: `client-${at % 500}`,
        'x-forwarded-for': `10.0.${at >> 8}.${at & 255}`,
      })
    }
  }
  await Promise.all(Array.from({ length: 8 }, work))
  const tab = await openTab(context, `${proxied.url}/ui/#service?service=cache&tab=consumers`)
  await sees(tab, 'the latest 1,000 of 10,000 callers')
  await tab.getByText('List 500 services that use it').press('Enter')
  await tab.locator('.neighbours').getByRole('link', { name: 'client-499' }).waitFor()
  expect(await tab.locator('.neighbourhood li').count()).toBeLessThan(12)
  expect(await tab.getByRole('row').count()).toBeLessThan(50)
  expect(await flawsOf(tab, 'many')).toEqual([])
})

test('the page of a key names its watchers', async () => {
  const tab = await open('key?name=config/orders&tab=watchers')
  const watcher = tab.getByRole('table', { name: 'Watchers' }).locator('tr[data-index]')
  expect(await watcher.innerText()).toMatch(/orders.*start with.*config\/.*watching/s)
  expect(await flawsOf(tab, 'key')).toEqual([])
})

test('a silent instance is shown as overdue, and then its service counts in the headline', async () => {
  const at = { env: 'quiet', service: 'cart', id: 'c-1' }
  const pages = [
    'services?',
    'service?service=cart&',
    'machine?name=quiet&',
    'instance?service=cart&id=c-1&',
  ]
  const tabs = await Promise.all(pages.map((page) => open(`${page}env=quiet`)))
  await client.register(at, registration({ hostname: 'quiet', ttlMs: 30_000 }))
  await Promise.all(tabs.map((tab) => tab.locator('.square.overdue').first().waitFor()))
  const tab = await open('services?env=quiet')
  await sees(tab, '1 service has failures. 1 service has no instance up.')
  await sees(tab, 'lost its last instance')
})

test('a reader is told why it sees no consumers or watchers, and who changed a key', async () => {
  await using folder = await temporaryFolder()
  const file = join(folder.path, 'access.yaml')
  writeFileSync(
    file,
    `principals:
  office: { networks: [127.0.0.1], policies: [read] }
  alice: { tokens: ['sha256:${createHash('sha256').update('alice').digest('hex')}'], policies: [all] }
policies:
  read: [{ area: keys, prefix: '', may: read }, { area: services, prefix: '', may: read }]
  all: [{ area: keys, prefix: '', may: write }, { area: operator, prefix: '', may: write }]`,
  )
  await using guarded = await startServer({ args: ['--access', file] })
  await using alice = new RollcallClient({ servers: [guarded.url], token: 'alice' })
  await alice.kv.retention.set('kept', 5)
  for (const key of ['kept', 'other']) await alice.kv.put(key, '1')
  const tab = await openTab(context, `${guarded.url}/ui/#service?service=web&tab=consumers`)
  await sees(tab, 'Only those who may write this service')
  await tab.goto(`${guarded.url}/ui/#key?name=kept&tab=watchers`)
  await sees(tab, 'Only those who may write this key')
  await sees(tab, /It last changed \d+ s ago, by alice/)
  await tab.goto(`${guarded.url}/ui/#key?name=other&tab=history`)
  await sees(tab, 'An operator can turn it on')
  expect(await tab.getByRole('alert').count()).toBe(0)
})
