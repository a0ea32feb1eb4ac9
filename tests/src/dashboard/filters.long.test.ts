/**
 * Filters by tag, version and metadata in the dashboard, in Chromium against a real node.
 *
 * @module
 */

import { RollcallClient } from '@rollcall/client'
import type { RegisterBody } from '@rollcall/protocol'
import type { Page } from 'playwright-core'
import { afterAll, expect, test } from 'vitest'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'
import { startServer } from '../support/spawn-server.ts'
import { flawsOf, openTab, sees } from '../support/tab.ts'

const [server, browser] = await Promise.all([startServer(), launchChromium()])
const context = await browser.newContext()
const client = new RollcallClient({ servers: [server.url], observer: true })
afterAll(async () => {
  for (const part of [client, browser, server]) await part[Symbol.asyncDispose]()
})

const register = (service: string, id: string, facts: Partial<RegisterBody>) =>
  client.register(
    { service, id },
    { addresses: ['http://10.0.0.1:80'], ttlMs: 3_600_000, ...facts },
  )
const shop = { team: 'shop', owner: 'Ann Lee' }
await register('orders', 'o1', { tags: ['blue'], version: '1.4', metadata: shop })
await register('orders', 'o2', { tags: ['blue', 'canary'], version: '1.5', metadata: shop })
await register('orders', 'o3', { tags: ['canary'], version: '1.5', status: 'down' })
await register('billing', 'b1', { tags: ['blue'], version: '1.4', metadata: { team: 'pay' } })
await register('mailer', 'm1', {})

const open = (page: string) => openTab(context, `${server.url}/ui/#${page}`)
const filterOf = (tab: Page) => tab.getByLabel(/^Filter/)

async function lists(tab: Page, table: string, names: readonly string[]): Promise<void> {
  const links = tab.getByRole('table', { name: table }).getByRole('link')
  const shown = async () => (await links.allInnerTexts()).map((text) => text.split(' ')[0]).sort()
  await expect.poll(shown, { timeout: 60_000 }).toEqual(names)
}

test('the list has the services with a matching instance, also after a reload and a change', async () => {
  const tab = await open('services')
  await filterOf(tab).fill('tag:blue')
  await lists(tab, 'Services', ['billing', 'orders'])
  await filterOf(tab).fill('tag:blue meta:owner')
  await sees(tab, 'Write metadata as meta:KEY=VALUE')
  await filterOf(tab).fill('tag:blue meta:owner="Ann Lee" meta:team=shop')
  await tab.reload()
  await lists(tab, 'Services', ['orders'])
  await sees(tab, '2 matching, 2 of them up')
  expect(await flawsOf(tab, 'services')).toEqual([])
  await register('cart', 'c1', { tags: ['blue'], metadata: shop })
  await lists(tab, 'Services', ['cart', 'orders'])
  await filterOf(tab).fill('tag:blue ord')
  await lists(tab, 'Services', ['orders'])
  await filterOf(tab).fill('version:1')
  await sees(tab, 'No service matches.')
  await filterOf(tab).clear()
  await lists(tab, 'Services', ['billing', 'cart', 'infra.discovery', 'mailer', 'orders'])
})

test('the page of a service keeps the filter of the list, and shows shares of all traffic', async () => {
  const tab = await open('services?tag=canary')
  await sees(tab, '2 matching, 1 of them up')
  await tab.getByRole('link', { name: 'orders' }).press('Enter')
  await lists(tab, 'Instances', ['o2', 'o3'])
  await tab.getByRole('row', { name: / o2 .*50\s?%/ }).waitFor()
  expect(await flawsOf(tab, 'service')).toEqual([])
  await filterOf(tab).press('End')
  await tab.keyboard.type(' tag:blue')
  await lists(tab, 'Instances', ['o2'])
  await tab.keyboard.type(' version:1.4')
  await sees(tab, 'No instance matches.')
  expect(tab.url()).toContain('q=tag%3Acanary+tag%3Ablue+version%3A1.4')
  await register('orders', 'o4', { tags: ['canary', 'blue'], version: '1.4', status: 'starting' })
  await lists(tab, 'Instances', ['o4'])
})

test('a filter that the node refuses shows its reason, and no list', async () => {
  const tab = await open(`services?version=${'1'.repeat(2_000)}`)
  await sees(tab, /"version" must be/)
  await lists(tab, 'Services', [])
})
