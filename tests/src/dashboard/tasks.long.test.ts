/**
 * Daily tasks with selected keys and instances, in Chromium against a real node.
 *
 * @module
 */

import { readFile } from 'node:fs/promises'
import { RollcallClient } from '@rollcall/client'
import type { Page } from 'playwright-core'
import { afterAll, expect, test } from 'vitest'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'
import { startServer } from '../support/spawn-server.ts'
import { act, edit, flawsOf, openTab, press, sees } from '../support/tab.ts'

const [server, browser] = await Promise.all([startServer(), launchChromium()])
const context = await browser.newContext()
const client = new RollcallClient({ servers: [server.url], observer: true })
afterAll(async () => {
  for (const part of [client, browser, server]) await part[Symbol.asyncDispose]()
})

const open = (page: string) => openTab(context, `${server.url}/ui/#${page}`)

async function store(keys: Record<string, string>): Promise<void> {
  await client.txn({ then: Object.entries(keys).map(([key, value]) => ({ put: { key, value } })) })
}

async function contentOf(prefix: string): Promise<string[]> {
  const { entries } = await client.kv.list({ prefix })
  return entries.map(({ key, value }) => `${key}=${String(value)}`)
}

async function select(tab: Page, ...names: readonly string[]): Promise<void> {
  for (const name of names) await tab.getByLabel(`Select ${name}`, { exact: true }).check()
}

function follow(tab: Page, name: string): Promise<void> {
  return tab.getByRole('group', { name: 'Selection' }).getByRole('link', { name }).click()
}

function register(service: string, id: string, hostname = 'host-1') {
  const facts = { addresses: ['http://10.0.0.1:80'], hostname, ttlMs: 3_600_000 }
  return client.register({ service, id }, facts)
}

async function drainedIn(service: string): Promise<string[]> {
  const { instances = [] } = (await client.service(service)) ?? {}
  return instances.flatMap(({ id, statusOverride }) => (statusOverride ? id : [])).sort()
}

test('a comparison promotes the selected keys, and leaves the password', async () => {
  await store({ 'dev/limit': '2', 'dev/new': '1', 'dev/password': 'of dev' })
  await store({ 'prod/limit': '1', 'prod/old': '1', 'prod/password': 'of prod' })
  const compare = async () => {
    const tab = await open('transfer?name=dev/&mode=compare')
    await tab.getByLabel('Target folder').fill('prod')
    await press(tab, 'Preview')
    return tab
  }
  const tab = await compare()
  await select(tab, 'prod/limit', 'prod/new')
  expect(await flawsOf(tab, 'comparison')).toEqual([])
  await follow(tab, 'Copy 2 to the target')
  await press(tab, 'Copy 2 keys and overwrite 1')
  await sees(tab, 'Copied 2 keys')

  const again = await compare()
  await select(again, 'prod/old')
  await follow(again, 'Delete 1 from the target')
  await press(again, 'Delete 1 key')
  await sees(again, 'Deleted 1 key')
  expect(await contentOf('prod/')).toEqual(['prod/limit=2', 'prod/new=1', 'prod/password=of prod'])
})

test('the list exports and deletes the selected keys and folders, also after a reload', async () => {
  await store({ 'app/a': '1', 'app/ab': '1', 'app/db/url': '1', 'app/db2/url': '1' })
  const tab = await open('keys?name=app/')
  await select(tab, 'app/a', 'app/db/')
  expect(await flawsOf(tab, 'keys')).toEqual([])
  await follow(tab, 'Export')
  const [download] = await Promise.all([tab.waitForEvent('download'), press(tab, 'Download')])
  const exported = JSON.parse(await readFile(await download.path(), 'utf8')) as { key: string }[]
  expect(exported.map(({ key }) => key)).toEqual(['app/a', 'app/db/url'])

  await tab.goBack()
  await select(tab, 'app/a', 'app/db/')
  await follow(tab, 'Delete')
  await tab.reload()
  await press(tab, 'Delete 2 keys')
  await sees(tab, 'Deleted 2 keys')
  expect(await contentOf('app/')).toEqual(['app/ab=1', 'app/db2/url=1'])

  await tab.goto(`${server.url}/ui/#transfer?name=app/&mode=delete&only=%7B%22keys`)
  await sees(tab, 'only to your selection: nothing')
  expect(await tab.getByRole('button', { name: /^Delete/ }).count()).toBe(0)
})

test('the review shows a space at the end of a line, and the history other line ends', async () => {
  await client.kv.retention.set('ends/', 5)
  for (const value of ['a=1\r\nb=2\r\n', 'a=1\nb=2\n']) await store({ 'ends/a': value })
  const tab = await open('key?name=ends/a')
  await edit(tab, 'a=1 \nb=2\n')
  expect(await tab.locator('dialog ins mark').innerText()).toBe('·')
  await press(tab, 'Back')
  await press(tab, 'Cancel')
  await tab.getByRole('link', { name: 'History' }).click()
  await sees(tab, 'differ only in their line ends: CRLF before, LF after')
})

test('a new key below nacos/ gets a name that Nacos clients read, or a warning', async () => {
  const tab = await open('key?name=nacos/default/pay.yaml&mode=new')
  await sees(tab, 'nacos/public/DEFAULT_GROUP/pay.yaml')
  await tab.getByLabel('Namespace', { exact: true }).fill('prod')
  await sees(tab, 'nacos/prod/DEFAULT_GROUP/pay.yaml')
  expect(await flawsOf(tab, 'new configuration')).toEqual([])

  const plain = await open('key?mode=new')
  await plain.getByLabel('Key', { exact: true }).fill('nacos/prod/pay.yaml')
  await plain.getByRole('textbox', { name: 'Value' }).waitFor()
  await press(plain, 'Review')
  await sees(plain, /cannot read .* Use "nacos\/prod\/DEFAULT_GROUP\/pay.yaml"/)
})

test('a row drains its instance, and a selection several', async () => {
  for (const id of ['a', 'b', 'c']) await register('shop', id)
  const tab = await open('service?service=shop')
  await press(tab, 'Drain a')
  await press(tab, 'Drain')
  await tab.getByRole('button', { name: 'Undrain a' }).waitFor()

  await select(tab, 'all')
  expect(await flawsOf(tab, 'service')).toEqual([])
  await press(tab, 'Drain')
  await sees(tab, '2 instances: b, c.')
  await sees(tab, 'No instance of shop is then up.')
  await press(tab, 'Drain')
  await sees(tab, 'Drained 2 instances.')
  expect(await drainedIn('shop')).toEqual(['a', 'b', 'c'])
  await tab.getByRole('button', { name: 'Undrain c' }).waitFor()

  await select(tab, 'all')
  await tab.getByLabel('Filter instances').fill('tag:none')
  await tab.getByRole('group', { name: 'Selection' }).waitFor({ state: 'detached' })
  await tab.getByLabel('Filter instances').clear()
  await tab.getByLabel('Select b', { exact: true }).uncheck()
  await act(tab, 'Undrain')
  expect(await drainedIn('shop')).toEqual(['b'])
})

test('an undo right after a drain puts all instances back, although the page lags', async () => {
  for (let at = 0; at < 40; at += 1) await register('many', `m${at}`, 'host-2')
  const tab = await open('machine?name=host-2')
  await press(tab, 'Drain all')
  await tab.getByRole('dialog').waitFor()
  const json = await client.machines.get('host-2')
  await tab.route(/machine\?host=host-2$/, (call) => call.fulfill({ json }))
  await press(tab, 'Drain all')
  await sees(tab, 'Drained 40')

  expect(await act(tab, 'Undo the drain')).toContain('Put back 40')
  expect(await drainedIn('many')).toEqual([])
})

test('the instances at the address of a machine are on its page, and are drained with it', async () => {
  const ip = '192.0.2.7'
  const properties = { hostname: 'pay-7', ip }
  await client.resources.add({ type: 'machine', ns: 'pool' }, { properties })
  await register('pay', 'named', 'pay-7')
  await client.register({ service: 'pay', id: 'local' }, { addresses: ['http://127.0.0.1:1'] })
  const instance = { app: 'pay', hostName: 'box', ipAddr: ip, dataCenterInfo: { name: 'MyOwn' } }
  for (const [method, path, body] of [
    ['POST', `nacos/v1/ns/instance?serviceName=pay&ip=${ip}&port=81`, {}],
    ['PUT', 'v1/agent/service/register', { Name: 'pay', Address: ip, Port: 82 }],
    ['POST', 'eureka/apps/pay', { instance }],
  ] as const) {
    const headers = { 'content-type': 'application/json' }
    await fetch(`${server.url}/${path}`, { method, headers, body: JSON.stringify(body) })
  }

  const tab = await open('instance?service=pay&id=box')
  await tab.getByRole('link', { name: 'pay-7' }).click()
  await sees(tab, '4 up of 4 instances')
  await tab.goto(`${server.url}/ui/#machine?name=${ip}`)
  await tab.getByRole('heading', { name: 'pay-7' }).waitFor()
  await sees(tab, 'Several machines have its address.')
  expect(await act(tab, 'Drain all')).toContain('Drained 4 instances')
  await tab.reload()
  await sees(tab, '0 up of 4 instances')
  expect(await act(tab, 'Undo the drain')).toContain('Put back 4 instances')
  expect(await drainedIn('pay')).toEqual([])
})

test('the dialog of a drain names another registration of the same address', async () => {
  for (const id of ['old', 'new']) await register('moving', id)
  const tab = await open('service?env=default&service=moving')
  await press(tab, 'Drain old')
  await sees(tab, 'also registered as new,')
  await press(tab, 'Drain')
  await sees(tab, 'Drained 1 instance.')
  expect(await drainedIn('moving')).toEqual(['old'])
})

test("the dialog of a drain names the agent's instance of the port in another service", async () => {
  const addresses = ['http://192.0.2.77:80']
  const ofAgent = { hostname: 'copy-1', tags: ['agent'] }
  const machine = { ...ofAgent, addresses: [], metadata: { addresses: '192.0.2.77' } }
  await client.register({ service: 'infra.machine', id: 'copy-1' }, machine)
  const listener = { ...ofAgent, addresses, metadata: { bind: '::' } }
  await client.register({ service: 'zz-folder', id: 'copy-1:80' }, listener)
  await client.register({ service: 'zz-copied', id: 'c' }, { addresses })
  const tab = await open('service?env=default&service=zz-copied')
  await press(tab, 'Drain c')
  await sees(tab, 'also registered as copy-1:80 of zz-folder,')
})

test('a phone shows the first service without scrolling, and explanations have relative times', async () => {
  await register('gone', 'g')
  await client.cancel({ service: 'gone', id: 'g' })
  const tab = await open('services')
  await tab.setViewportSize({ width: 390, height: 664 })
  const row = await tab.locator('tr[data-index="0"]').boundingBox()
  expect((row?.y ?? Infinity) + (row?.height ?? 0)).toBeLessThan(664)

  await tab.goto(`${server.url}/ui/#instance?service=gone&id=g`)
  await sees(tab, /was cancelled \d+ s ago/)
  expect(await tab.locator('.command').isVisible()).toBe(false)
  await tab.getByText('On the command line').click()
  await sees(tab, 'rollcall explain gone g')
})
