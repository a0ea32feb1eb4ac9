/**
 * Daily tasks with the table of resources, in Chromium against a real node.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { RollcallClient } from '@rollcall/client'
import type { Resource } from '@rollcall/protocol'
import { temporaryFolder } from '@rollcall/runtime/testing'
import type { Page } from 'playwright-core'
import { afterAll, expect, test } from 'vitest'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'
import { startServer } from '../support/spawn-server.ts'
import { act, flawsOf, openTab, press, sees } from '../support/tab.ts'

const ROOT_TOKEN = 'secret-of-the-test'
const POLL = { timeout: 60_000 }
const type = 'machine'
const folder = await temporaryFolder()
const file = join(folder.path, 'access.json')
const team = [
  { area: 'namespaces', prefix: 'team/', may: 'write' },
  { area: 'namespaces', prefix: 'shared', may: 'read' },
  { area: 'services', prefix: 'team-', may: 'read' },
]
const tokens = [`sha256:${createHash('sha256').update('team').digest('hex')}`]
const principals = { team: { tokens, policies: ['team'] } }
await writeFile(file, JSON.stringify({ principals, policies: { team } }))
const args = ['--token', ROOT_TOKEN, '--access', file]
const [server, browser] = await Promise.all([startServer({ args }), launchChromium()])
const context = await browser.newContext()
const client = new RollcallClient({ servers: [server.url], token: ROOT_TOKEN, observer: true })
afterAll(async () => {
  for (const part of [client, browser, server, folder]) await part[Symbol.asyncDispose]()
})

async function open(page: string, token = ROOT_TOKEN): Promise<Page> {
  const tab = await openTab(context, `${server.url}/ui/#${page}`)
  await tab.getByLabel('Token').fill(token)
  await press(tab, 'Sign in')
  await tab.getByRole('table').waitFor()
  return tab
}

/** Creates a leaf with machines, whose ids are their hostnames. */
async function leaf(ns: string, machines: Record<string, Resource['properties']> = {}) {
  const [name = '', parent = ''] = ns.split('/').reverse()
  await client.namespaces.create(parent, { name, kind: 'leaf' })
  const additions = Object.entries(machines).map(([id, more]) => ({
    add: { ns, id, properties: { hostname: id, ...more } },
  }))
  if (additions.length > 0) await client.resources.batch(type, additions)
}

function many(prefix: string, length: number): Record<string, Resource['properties']> {
  const entryAt = (at: number) => [`${prefix}-${at}`, { rack: `r${at % 30}` }] as const
  return Object.fromEntries(Array.from({ length }, (_, at) => entryAt(at)))
}

async function stored(ns: string, property: string): Promise<(string | undefined)[]> {
  const values = []
  for await (const row of client.resources.every({ type, ns }))
    values.push(row.properties[property])
  return values
}

async function lists(tab: Page, names: readonly string[]): Promise<void> {
  await expect.poll(() => tab.locator('.tick + td > a').allInnerTexts(), POLL).toEqual(names)
}

async function moveTo(tab: Page, target: string): Promise<void> {
  await press(tab, 'Move')
  await tab.getByRole('radio', { name: target, exact: true }).check()
}

async function setProperty(tab: Page, name: string, value: string): Promise<void> {
  await press(tab, 'Set a property')
  await tab.getByLabel('Property', { exact: true }).fill(name)
  await tab.getByLabel('Value').fill(value)
}

async function exported(tab: Page): Promise<string[]> {
  const [download] = await Promise.all([tab.waitForEvent('download'), act(tab, 'Export')])
  const lines = (await readFile(await download.path(), 'utf8')).trim().split('\n')
  return lines.slice(1).map((line) => line.split(',')[0] ?? '')
}

function register(service: string, hostname: string, status: 'up' | 'down' = 'up') {
  return client.register(
    { service, id: 'a' },
    { addresses: [], hostname, status, ttlMs: 3_600_000 },
  )
}

test('all machines of a rack, and no others, move to a picked leaf and get an owner', async () => {
  await leaf('机房')
  await leaf('机房/北京', many('bj', 900))
  await leaf('机房/上海', many('sh', 300))
  await leaf('机房/订单')
  const tab = await open('machines')
  await tab.getByLabel('Filter machines').fill('rack=r2 机房')
  expect(await exported(tab)).toHaveLength(40)
  await tab.goto(`${server.url}/ui/#namespaces?type=machine&q=rack%3Dr2+机房`)
  await tab.getByRole('table', { name: 'Resources' }).waitFor()
  await tab.getByLabel('Select all').check()
  await moveTo(tab, '机房/订单')
  await sees(tab, '40 to move')
  expect(await flawsOf(tab, 'move')).toEqual([])
  expect(await stored('机房/订单', 'rack')).toEqual([])
  await press(tab, 'Move')
  await sees(tab, 'Moved 40 resources to 机房/订单.')
  await setProperty(tab, 'owner', '张伟')
  await sees(tab, '40 to change')
  await press(tab, 'Set a property')
  await sees(tab, 'Set owner on 40 resources.')
  expect(await stored('机房/订单', 'owner')).toEqual(Array.from({ length: 40 }, () => '张伟'))
  expect(new Set(await stored('机房/订单', 'rack'))).toEqual(new Set(['r2']))
  await tab.getByRole('listitem').filter({ hasText: '订单40' }).getByRole('link').click()
  await tab.getByRole('heading', { name: '订单' }).waitFor()
  expect(await tab.getByLabel('Filter or search').inputValue()).toBe('rack=r2 机房')
})

test('a link keeps the filter, columns and order, and an export follows the filter', async () => {
  await leaf('view', {
    'v-10': { ip: '10.0.0.9', os: 'linux' },
    'v-2': { ip: '10.0.0.10', os: 'linux', status: 'offline' },
    'v-3': { ip: '9.0.0.1', os: 'bsd' },
  })
  await register('web', 'V-2')
  const tab = await open('namespaces?ns=view')
  await lists(tab, ['v-2', 'v-3', 'v-10'])
  await tab.getByRole('row', { name: 'v-2 offline 10.0.0.10 1 of 1 up' }).waitFor()
  await register('db', '10.0.0.10', 'down')
  await sees(tab, '1 of 2 up')
  expect(await flawsOf(tab, 'table')).toEqual([])
  await press(tab, 'ip')
  await lists(tab, ['v-3', 'v-10', 'v-2'])
  await press(tab, 'Columns')
  await tab.getByLabel('os', { exact: true }).uncheck()
  await press(tab, 'Done')
  await tab.getByLabel('Filter or search').fill('os=linux')
  await tab.reload()
  await lists(tab, ['v-10', 'v-2'])
  expect(await tab.locator('th').allTextContents()).toEqual([
    'hostname',
    'status',
    'ip',
    'Instances',
  ])
  expect(await exported(tab)).toEqual(['v-10', 'v-2'])
  await tab.getByLabel('Select all').check()
  await tab.getByLabel('Kind of search').selectOption('regex')
  await tab.getByLabel('Filter or search').fill('^v-.$')
  await lists(tab, ['v-3', 'v-2'])
  expect(await exported(tab)).toEqual(['v-2'])
  expect(await act(tab, 'Delete')).toContain('→ Deleted 1 resource.')
  expect(await stored('view', 'hostname')).toEqual(['v-10', 'v-3'])
})

test('the page Machines finds a pasted list, and changes a range in all its leaves', async () => {
  const active = { status: 'active', owner: 'Ann Lee', rack: 'q1' }
  await leaf('day')
  await leaf('day/a', { 'd-1': active, 'd-2': active, 'd-3': { rack: 'q10' }, 'd-4': {} })
  await leaf('day/b', { 'd-2': active })
  const agent = { addresses: [], hostname: 'd-1', ttlMs: 3_600_000 }
  await client.register({ service: 'infra.machine', id: 'd-1' }, agent)
  const tab = await open('namespaces?ns=day&q=rack%3Dq1')
  await sees(tab, 'Rows where rack is “q1”.')
  expect(await exported(tab)).toHaveLength(3)
  await tab.getByRole('link', { name: 'Machines' }).click()
  await tab.locator('.outcome').waitFor({ state: 'detached' })
  const filter = tab.getByLabel('Filter machines')
  await filter.focus()
  await tab.context().grantPermissions(['clipboard-write'])
  await tab.evaluate('navigator.clipboard.writeText("d-4\\nd-1\\nd-2\\nd-3\\nd-9\\n")')
  await filter.press('Control+v')
  await expect.poll(() => filter.inputValue()).toBe('hostname=d-4,d-1,d-2,d-3,d-9 ')
  await sees(tab, '1 not found: d-9')
  await tab.getByRole('row', { name: /d-2 active no agent .*day\/a, day\/b/ }).waitFor()
  expect(await tab.getByText('no agent').count()).toBe(1)
  await tab.getByLabel('Select all').check()
  await filter.fill('day owner!=Ann Lee')
  await lists(tab, ['d-3', 'd-4'])
  await tab.getByLabel('Select all').uncheck()
  await filter.fill('day/')
  await tab.getByLabel('Select d-4').check()
  await press(tab, 'Clear')
  await tab.getByLabel('Select d-1').click({ modifiers: ['Shift'] })
  await sees(tab, '1 selected')
  await tab.getByLabel('Select d-3').click({ modifiers: ['Shift'] })
  await setProperty(tab, 'Owner', 'Bob')
  await tab.getByRole('button', { name: /^Use .*owner/ }).click()
  await press(tab, 'Set a property')
  await sees(tab, 'Set owner on 4 resources.')
  expect(await stored('day', 'owner')).toEqual(['Bob', 'Bob', 'Bob', undefined, 'Bob'])
})

test('the page Machines deletes only in the leaves that match, and moves equal copies as one', async () => {
  await leaf('twin')
  await leaf('twin/a', { 'w-1': {}, 'w-2': {}, 'w-3': { rack: 'r1' } })
  await leaf('twin/b', { 'w-1': {}, 'w-3': {} })
  await leaf('twin/c', { 'w-2': {} })
  await leaf('twin/x', { 'w-1': {} })
  const tab = await open('machines?q=twin/x')
  await tab.getByLabel('Select all').check()
  expect(await act(tab, 'Delete')).toContain('→ Deleted 1 resource.')
  await tab.getByLabel('Filter machines').fill('twin/')
  await lists(tab, ['w-1', 'w-2', 'w-3'])
  await tab.getByLabel('Select all').check()
  await press(tab, 'Move')
  await tab.getByRole('dialog').getByLabel('Find in the tree').fill('twin/c')
  await tab.getByRole('radio', { name: 'twin/c', exact: true }).check()
  await sees(tab, 'Its copies differ in rack.')
  await press(tab, 'Move')
  await sees(tab, 'Moved 4 resources to twin/c. Remaining: w-3.')
  expect(await stored('twin', 'hostname')).toEqual(['w-3', 'w-3', 'w-1', 'w-2'])
})

test('the forms of one resource suggest the property that other resources have', async () => {
  await leaf('names', { 'n-1': { cost_centre: '7' }, 'n-2': {} })
  const tab = await open('namespaces?ns=names')
  const save = async (label: string, value: string): Promise<void> => {
    await tab.getByLabel('Name 1').fill('Cost Centre')
    await tab.getByLabel('Value 1').fill(value)
    await tab.getByRole('button', { name: /^Use .*cost_centre/ }).click()
    await press(tab, label)
    await tab.locator('.outcome').waitFor()
  }
  await press(tab, 'Add resource')
  await tab.getByRole('dialog').getByLabel('hostname').fill('n-3')
  await save('Add resource', '9')
  await tab.getByRole('link', { name: 'n-2' }).click()
  await press(tab, 'Edit')
  await press(tab, 'Add a property')
  await save('Edit', '8')
  expect(new Set(await stored('names', 'cost_centre'))).toEqual(new Set(['7', '8', '9']))
})

test('the message of an action is in sight and covers no row of a scrolled table', async () => {
  await leaf('scrolled', many('o', 200))
  const tab = await open('namespaces?ns=scrolled')
  await tab.getByLabel('Select all').check()
  await tab.mouse.wheel(0, 3_000)
  await setProperty(tab, 'owner', 'me')
  await press(tab, 'Set a property')
  const message = await tab.locator('.outcome').boundingBox()
  const table = await tab.getByRole('table').boundingBox()
  expect(table?.y).toBeLessThan(0)
  expect(message?.y).toBeGreaterThan(0)
  expect(message && message.x + message.width).toBeLessThan(table?.x ?? 0)
  expect(await flawsOf(tab, 'message')).toEqual([])
})

test('the edits of a colleague stay, and their rows are named and remain selected', async () => {
  const ns = 'race'
  await leaf(ns, many('c', 4))
  const tab = await open(`namespaces?ns=${ns}`)
  await tab.getByLabel('Select all').check()
  await setProperty(tab, 'owner', 'me')
  await sees(tab, '4 to change')
  await client.resources.delete({ type, ns, id: 'c-3' })
  // This edit comes between the last check and the write.
  await tab.route('**/batch', async (call) => {
    await client.resources.merge({ type, ns, id: 'c-1' }, { owner: 'colleague' })
    await call.continue()
  })
  await press(tab, 'Set a property')
  await sees(tab, 'Set owner on 2 resources. Remaining: c-1, c-3.')
  await sees(tab, 'c-1 in race Another client has changed it')
  await sees(tab, 'c-3 in race Another client has moved or deleted it')
  expect(await stored(ns, 'owner')).toEqual(['me', 'colleague', 'me'])
  await tab.getByRole('cell', { name: 'colleague' }).waitFor()
  await press(tab, 'Set a property')
  await tab.getByLabel('Property', { exact: true }).fill('owner')
  await tab.getByLabel('Remove it instead').check()
  await press(tab, 'Remove the property')
  await sees(tab, 'Removed owner from 1 resource.')
  expect(await stored(ns, 'owner')).toEqual(['me', undefined, 'me'])
})

test('if a later batch fails, repeating the action finishes the remaining rows', async () => {
  await leaf('half', many('h', 502))
  const tab = await open('namespaces?ns=half')
  await tab.getByLabel('Select all').check()
  await tab.route('**/batch', (call) =>
    call.request().postData()?.includes('h-501') ? call.abort() : call.continue(),
  )
  expect(await act(tab, 'Delete')).toContain('Deleted 500 resources. Remaining: h-500, h-501.')
  await sees(tab, 'may or may not be saved')
  await tab.unrouteAll({ behavior: 'wait' })
  expect(await act(tab, 'Delete')).toContain('Deleted 2 resources.')
  expect(await stored('half', 'hostname')).toEqual([])
})

test('a reload asks first, and closing the dialog stops a change after the batch in flight', async () => {
  let asksBeforeReload = false
  await leaf('stopped', many('p', 502))
  const tab = await open('namespaces?ns=stopped')
  await tab.getByLabel('Select all').check()
  await tab.route(
    '**/batch',
    async (call) => {
      asksBeforeReload = await tab.evaluate(
        '!dispatchEvent(new Event("beforeunload", { cancelable: true }))',
      )
      await tab.keyboard.press('Escape')
      await tab.locator('dialog').waitFor({ state: 'detached' })
      await call.continue()
    },
    { times: 1 },
  )
  await press(tab, 'Delete')
  await press(tab, 'Delete')
  expect(await tab.locator('.outcome').innerText()).toContain('Deleted 500 resources.')
  expect(await stored('stopped', 'hostname')).toEqual(['p-500', 'p-501'])
  expect(asksBeforeReload).toBe(true)
})

test('a team sees and changes only its part, and the preview names the other rows', async () => {
  await leaf('team')
  await leaf('team/old', many('t', 2))
  await leaf('team/new', many('t', 1))
  await leaf('shared', many('s', 1))
  await leaf('secret', many('x', 1))
  for (const service of ['team-web', 'hr']) await register(service, 't-1')
  const tab = await open('namespaces?type=machine', 'team')
  await lists(tab, ['s-0', 't-0', 't-0', 't-1'])
  await sees(tab, '1 of 1 up')
  await sees(tab, 'only the instances that you may read')
  await tab.getByLabel('Select s-0').check()
  const buttons = tab.getByRole('group', { name: 'Selection' }).getByRole('button')
  await expect.poll(() => buttons.allInnerTexts(), POLL).toEqual(['Export', 'Clear'])
  await tab.getByLabel('Select all').check()
  await moveTo(tab, 'team/new')
  expect(await tab.getByRole('radio', { name: 'shared' }).isDisabled()).toBe(true)
  expect(await tab.getByText('secret').count()).toBe(0)
  await sees(tab, '1 to move. 1 without a change. 2 will be skipped.')
  await sees(tab, 'You may not write shared.')
  await sees(tab, /t-0 in team\/old .* already exists/)
  await press(tab, 'Move')
  await sees(tab, 'Moved 1 resource to team/new. Remaining: s-0, t-0.')
  expect(await stored('team/old', 'hostname')).toEqual(['t-0'])
  await tab.getByRole('link', { name: 't-1' }).click()
  await sees(tab, 'Revision')
  await moveTo(tab, 'team/old')
  await press(tab, 'Move')
  await sees(tab, /Moved .*t-1.* to team\/old/)
})

test('a change does not make a collect incomplete', async () => {
  const properties = { name: 'cpu', measurement_type: 'CPU' }
  await client.resources.add({ type: 'collect', ns: 'pool' }, { properties })
  const tab = await open('namespaces?ns=pool&type=collect')
  await tab.getByLabel('Select cpu').check()
  await setProperty(tab, 'interval', '5分钟')
  await sees(tab, 'It would be incomplete: interval must be a number of seconds')
  await sees(tab, '0 to change')
})
