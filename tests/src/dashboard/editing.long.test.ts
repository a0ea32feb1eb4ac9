/**
 * Dialogs, drafts and the editors of keys, machines and namespaces, in Chromium against a real node.
 *
 * @module
 */

import { RollcallClient } from '@rollcall/client'
import type { Page } from 'playwright-core'
import { afterAll, expect, test } from 'vitest'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'
import { startServer } from '../support/spawn-server.ts'
import { act, edit, editorOf, flawsOf, openTab, press, sees, typeValue } from '../support/tab.ts'

const [server, browser] = await Promise.all([startServer(), launchChromium()])
const context = await browser.newContext()
const client = new RollcallClient({ servers: [server.url] })
for (const key of ['a', 'b']) await client.kv.put(key, `value of ${key}`)
afterAll(async () => {
  for (const part of [client, browser, server]) await part[Symbol.asyncDispose]()
})

const POLL = { timeout: 30_000 }
const open = (page: string) => openTab(context, `${server.url}/ui/#${page}`)
const heading = (tab: Page, name: string) =>
  tab.getByRole('heading', { level: 1, name, exact: true }).waitFor()
const closed = (tab: Page) => tab.locator('dialog').waitFor({ state: 'detached' })
const run = (tab: Page, script: string) => () => tab.evaluate(`void setTimeout(() => ${script})`)

/** Answers the question of the browser that `step` causes, and returns its kind. */
async function answer(tab: Page, reply: 'accept' | 'dismiss', step: () => Promise<unknown>) {
  const answered = tab.waitForEvent('dialog').then(async (question) => {
    await question[reply]()
    return question.type()
  })
  await step()
  return await answered
}

async function openSecondKey(): Promise<Page> {
  const tab = await open('key?name=a')
  await sees(tab, 'value of a')
  await tab.goto(`${server.url}/ui/#key?name=b`)
  await sees(tab, 'value of b')
  return tab
}

test('Back and Escape close a dialog without input, and ask nothing', async () => {
  const tab = await openSecondKey()
  await press(tab, 'Edit')
  await typeValue(tab, 'other')
  await typeValue(tab, 'value of b')
  await tab.goBack()
  await heading(tab, 'a')
  await tab.goForward()
  await heading(tab, 'b')
  await press(tab, 'Delete')
  await tab.keyboard.press('Escape')
  await closed(tab)
  await press(tab, 'Delete')
  await tab.goBack()
  await heading(tab, 'a')
  await closed(tab)
  await tab.keyboard.press('/')
  await tab.getByLabel('Find', { exact: true }).last().fill('typed')
  await tab.goForward()
  await heading(tab, 'b')
  await closed(tab)
})

test('a dialog that loads slowly does not open over the next page', async () => {
  const tab = await open('machines')
  await heading(tab, 'Machines')
  let release = () => {}
  const released = new Promise<void>((resolve) => (release = resolve))
  await tab.route(/\/namespaces/, (request) => released.then(() => request.continue()))
  await press(tab, 'Add machine')
  await tab.getByRole('link', { name: 'Keys' }).click()
  await heading(tab, 'Keys')
  let reads = 0
  tab.on('requestfinished', (request) => (reads += Number(request.url().includes('/namespaces'))))
  release()
  await expect.poll(() => reads, POLL).toBe(2)
  await tab.evaluate('new Promise((done) => requestIdleCallback(done))')
  expect(await tab.locator('dialog').count()).toBe(0)
})

test('Back, a link and a reload ask before they discard the draft of a key, each time', async () => {
  const tab = await openSecondKey()
  const link = () => tab.getByRole('link', { name: 'Machines' }).click()
  const back = run(tab, 'history.back()')
  await press(tab, 'Edit')
  await typeValue(tab, 'my draft')
  for (const step of [link, back, back]) {
    expect(await answer(tab, 'dismiss', step)).toBe('confirm')
    await expect.poll(() => tab.evaluate('location.hash'), POLL).toBe('#key?name=b')
  }
  expect(await answer(tab, 'dismiss', run(tab, 'location.reload()'))).toBe('beforeunload')
  await press(tab, 'Review')
  await tab.locator('dialog ins', { hasText: 'my draft' }).waitFor()
  await tab.keyboard.press('Escape')
  await closed(tab)
  expect(await editorOf(tab).innerText()).toBe('my draft')
  await press(tab, 'Review')
  await answer(tab, 'accept', back)
  await heading(tab, 'a')
  await closed(tab)
  await tab.goForward()
  await sees(tab, 'value of b')
})

test.each([
  ['machines', 'Add machine', 'hostname'],
  ['namespaces', 'Add namespace', 'Comment'],
  ['services', 'Add a persistent instance', 'Address'],
  ['application?name=shop&tab=rules', 'Add flow rule', 'Resource'],
])('on %s, "%s" guards its draft', async (page, label, field) => {
  const tab = await open(page)
  const input = tab.getByRole('dialog').getByLabel(field).first()
  await press(tab, label)
  await input.fill('draft')
  for (let time = 0; time < 3; time += 1)
    await answer(tab, 'dismiss', () => tab.keyboard.press('Escape'))
  expect(await input.inputValue()).toBe('draft')
  await answer(tab, 'accept', () => tab.keyboard.press('Escape'))
  await closed(tab)
})

test('a link asks before it discards an import', async () => {
  const tab = await open('import?ns=pool')
  const file = {
    name: 'a.csv',
    mimeType: 'text/csv',
    buffer: Buffer.from('hostname,ip\nh-1,10.0.0.999\n'),
  }
  await tab.getByLabel('File', { exact: true }).setInputFiles(file)
  await press(tab, 'Preview')
  await tab.locator('.caution', { hasText: '10.0.0.999' }).waitFor()
  await answer(tab, 'dismiss', () => tab.getByRole('link', { name: 'Keys' }).click())
  await expect.poll(() => tab.evaluate('location.hash'), POLL).toBe('#import?ns=pool')
  await press(tab, 'Import')
  await sees(tab, 'Imported: 1 added')
  await heading(tab, 'pool')
})

test('the dialogs of a key say that history is off, and the first edit after the offer is undone', async () => {
  await client.kv.put('config/billing', 'good')
  const tab = await open('key?name=config/billing')
  const dialog = tab.getByRole('dialog')
  await sees(tab, /It last changed \d+ s ago/)
  await press(tab, 'Delete')
  await dialog.getByText('History is off').waitFor()
  await press(tab, 'Cancel')
  await edit(tab, 'wrong')
  await dialog.getByRole('button', { name: 'Save' }).waitFor()
  expect(await flawsOf(tab, 'offer')).toEqual([])
  await dialog.getByRole('button', { name: 'Turn history on' }).click()
  await dialog.getByText('this change can be undone').waitFor()
  await press(tab, 'Save')
  await sees(tab, 'Saved')
  await client.kv.rollback('config/billing')
  await editorOf(tab).getByText('good').waitFor()
  expect((await client.kv.retention.list()).rules).toEqual([{ prefix: 'config/', versions: 10 }])
})

test.each([
  ['orders', 'yaml', 'a: 1\nb: 2\n', 'a: 1\nb: [3\n', true],
  ['orders.properties', 'text', 'a: 1\nb: 2\n', 'a: 1\nb: 2\nc=订单\n', false],
])('the configuration %s keeps its type and can be undone', async (...row) => {
  const [dataId, type, content, edited, isBroken] = row
  const url = `${server.url}/nacos/v1/cs/configs?dataId=${dataId}&group=G`
  await fetch(url, { method: 'POST', body: new URLSearchParams({ content, type }) })
  const served = async () => {
    const answer = await fetch(url)
    return [answer.headers.get('config-type'), await answer.text()]
  }
  const tab = await open(`key?name=nacos/public/G/${dataId}&tab=history`)
  await sees(tab, 'keeps up to 20 earlier versions')
  await edit(tab, edited)
  await tab.locator('dialog ins').first().waitFor()
  const shown = await tab.getByRole('dialog').innerText()
  expect([shown.includes('not valid YAML'), shown.includes('History is off')]).toEqual([
    isBroken,
    false,
  ])
  await press(tab, 'Save')
  await sees(tab, 'Saved')
  expect(await served()).toEqual([type, edited])
  await client.kv.rollback(`nacos/public/G/${dataId}`)
  expect(await served()).toEqual([type, content])
})

test('the page of a machine shows and edits its properties in each namespace', async () => {
  for (const [ns, rack] of Object.entries({ web: 'r1', backups: 'r2' })) {
    await client.namespaces.create('', { name: ns, kind: 'leaf' })
    await client.resources.add({ type: 'machine', ns }, { properties: { hostname: 'm-1', rack } })
  }
  const tab = await open('machine?name=m-1')
  const card = (ns: string) => tab.getByRole('region', { name: `Properties in ${ns}` })
  await card('web').getByRole('button', { name: 'Edit' }).click()
  await tab.getByRole('dialog').getByLabel('ip (optional)').fill('10.0.0.9')
  await press(tab, 'Edit')
  await card('web').getByText('10.0.0.9').waitFor()
  expect(await card('backups').locator('dl').innerText()).toMatch(/^(?!.*10\.0\.0\.9).*rack\sr2/s)
  expect(await flawsOf(tab, 'machine')).toEqual([])
})

test('a namespace has a Chinese name, and changes its kind while it is empty', async () => {
  const tab = await open('namespaces')
  expect(await act(tab, 'Add namespace', { Name: '订单', pattern: '^dd-' })).toContain(
    '→ Created 订单',
  )
  await tab.getByRole('link', { name: '订单' }).click()
  await sees(tab, 'This leaf of the tree')
  await press(tab, 'Turn into a branch')
  await sees(tab, 'Its hostname pattern is removed')
  await press(tab, 'Turn into a branch')
  await sees(tab, 'This branch of the tree')
  expect(await act(tab, 'Add namespace', { Name: '北京' })).toContain('→ Created 订单/北京')
  await tab.getByRole('link', { name: '北京' }).click()
  await heading(tab, '北京')
  expect(await act(tab, 'Add namespace', { Name: '一号' })).toContain('→ Created 订单/北京/一号')
  const ns = '订单/北京/一号'
  await client.resources.add({ type: 'rack', ns }, { properties: { name: 'r1' } })
  await tab.getByRole('link', { name: '一号' }).click()
  await sees(tab, 'contains 1 resource')
  expect(await act(tab, 'Turn into a branch')).not.toContain('is now a branch')
  expect(await client.namespaces.get(ns)).toMatchObject({ kind: 'leaf' })
})

/** Lets the node apply each write of the tab, and drops its answers until the user tries again. */
async function saveThroughOutage(tab: Page, label: string): Promise<void> {
  await tab.route(/\/registry\/v1\//, async (call) => {
    if (call.request().method() === 'GET') return call.continue()
    await call.fetch()
    await call.abort()
  })
  await press(tab, label)
  await sees(tab, 'may or may not be saved')
  expect(await tab.getByRole('dialog').innerText()).not.toContain('idempotency')
  await tab.unrouteAll({ behavior: 'wait' })
  await press(tab, 'Try again')
  await closed(tab)
}

test('a rule whose answer was lost is added once when the user tries again', async () => {
  const at = { app: 'outage', kind: 'flow' } as const
  await client.sentinel.putRules(at, [{ resource: 'first', count: 1 }])
  const tab = await open('application?name=outage&tab=rules')
  await press(tab, 'Add flow rule')
  await tab.getByRole('dialog').getByLabel('Resource').first().fill('cart')
  await tab.getByRole('dialog').getByLabel('Limit').first().fill('5')
  await saveThroughOutage(tab, 'Save')
  expect((await client.sentinel.rules(at)).rules).toMatchObject([{}, { resource: 'cart' }])
})

test('a key and a resource whose answers were lost are saved once', async () => {
  await client.kv.put('outage', 'old')
  const [ofKey, ofResource] = [
    await open('key?name=outage'),
    await open('namespaces?ns=pool&type=machine'),
  ]
  await edit(ofKey, 'new')
  await press(ofResource, 'Add resource')
  await ofResource.getByRole('dialog').getByLabel('hostname').first().fill('outage-1')
  await Promise.all([
    saveThroughOutage(ofKey, 'Save'),
    saveThroughOutage(ofResource, 'Add resource'),
  ])
  await sees(ofKey, 'Saved')
  await sees(ofResource, 'Added')
  expect(String((await client.kv.get('outage'))?.value)).toBe('new')
  const { resources } = await client.resources.list({ type: 'machine', ns: 'pool' })
  expect(resources.filter(({ properties }) => properties['hostname'] === 'outage-1')).toHaveLength(
    1,
  )
})
