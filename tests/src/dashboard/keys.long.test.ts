/**
 * The editor, the list, the search, the history and the watchers of keys, in Chromium against a real
 * node.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { RollcallClient } from '@rollcall/client'
import type { Page } from 'playwright-core'
import { afterAll, expect, test } from 'vitest'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'
import { startServer } from '../support/spawn-server.ts'
import { edit, editorOf, flawsOf, openTab, press, sees, typeValue } from '../support/tab.ts'

const [server, browser] = await Promise.all([startServer(), launchChromium()])
const context = await browser.newContext()
const client = new RollcallClient({ servers: [server.url] })
afterAll(async () => {
  for (const part of [client, browser, server]) await part[Symbol.asyncDispose]()
})

const POLL = { timeout: 30_000 }
const open = (page: string) => openTab(context, `${server.url}/ui/#${page}`)
const bytesOf = async (key: string) => Buffer.from((await client.kv.get(key))?.value ?? [])
const activeLine = (tab: Page) => tab.locator('.cm-activeLine').innerText()
const configUrl = (dataId: string) => `${server.url}/nacos/v1/cs/configs?dataId=${dataId}&group=G`
const publish = (dataId: string, content: string, type: string) =>
  fetch(configUrl(dataId), { method: 'POST', body: new URLSearchParams({ content, type }) })

async function keys(tab: Page, ...names: string[]): Promise<void> {
  for (const name of names) await tab.keyboard.press(name)
}

async function startEditing(key: string, value: string): Promise<Page> {
  await client.kv.put(key, value)
  const tab = await open(`key?name=${key}`)
  await press(tab, 'Edit')
  await editorOf(tab).and(tab.locator(':focus:not([aria-readonly])')).waitFor()
  return tab
}

async function save(tab: Page): Promise<void> {
  await press(tab, 'Review')
  await press(tab, 'Save')
  await sees(tab, 'Saved')
}

test.each([
  ['app.json', 'JSON', '{\n  "a": 1,\n  "b": oops\n}\n'],
  ['app.yaml', 'YAML', 'a: 1\nb: 2\na: oops\n'],
  ['app.properties', 'properties', 'a=1\nb=2\nc=\\uoops\n'],
  ['app.xml', 'XML', '<a>\n  <b/>\n  <c d=oops/>\n</a>\n'],
  ['app.toml', 'TOML', '[a]\nb = 1\nc = oops\n'],
])('%s is highlighted, and its fault is announced and shown at its line', async (...row) => {
  const [key, format, text] = row
  const tab = await startEditing(key, '')
  await typeValue(tab, text)
  await tab.getByRole('status').getByText(`not valid ${format} in line 3`).waitFor()
  expect(await tab.locator('[data-fault]').innerText()).toContain('oops')
  expect(await editorOf(tab).getAttribute('aria-invalid')).toBe('true')
  expect(await tab.locator('.cm-line span[class]').count()).toBeGreaterThan(0)
  await press(tab, 'Go to line 3')
  expect(await flawsOf(tab, key)).toEqual([])
  await keys(tab, 'Control+Shift+K')
  if (format === 'JSON') await keys(tab, 'ArrowUp', 'End', 'Backspace')
  await tab.getByRole('status').getByText(`Valid ${format}`, { exact: true }).waitFor()
  expect(await tab.locator('[data-fault]').count()).toBe(0)
})

test('the keyboard alone indents, replaces, leaves the editor and saves', async () => {
  const tab = await startEditing('keys.json', '{\n\t"url": "db-1",\n\t"more": {}\n}')
  await keys(tab, 'ArrowDown', 'ArrowDown', 'End', 'ArrowLeft', 'Enter')
  await tab.keyboard.type('"path": "/?"')
  await keys(tab, 'Control+f')
  await tab.keyboard.type('db-1')
  await tab.getByRole('textbox', { name: 'Replace' }).pressSequentially('db-2')
  await tab.getByRole('button', { name: 'replace all' }).press('Enter')
  expect(await flawsOf(tab, 'search panel')).toEqual([])
  await keys(tab, 'Escape', 'Tab')
  expect(await tab.locator('button:focus').innerText()).toBe('Find')
  await keys(tab, 'Control+s')
  await tab.getByRole('button', { name: 'Save' }).press('Enter')
  await editorOf(tab).and(tab.locator(':focus[aria-readonly]')).waitFor()
  expect(String(await bytesOf('keys.json'))).toBe(
    '{\n\t"url": "db-2",\n\t"more": {\n\t\t"path": "/?"\n\t}\n}',
  )
})

test.each([
  ['CRLF and a BOM', '\uFEFFa\r\nb\r\n', '\uFEFFnew\r\na!\r\nb\r\n'],
  ['mixed ends', 'a\nb\r\nc\rd\r\ne', 'new\r\na!\nb\r\nc\rd\r\ne'],
  ['lone CR', 'a\rb\r', 'new\ra!\rb\r'],
  ['odd characters', 'a\0\t\u00A0\uFFFF\u2028 \n\n', 'new\na\0\t\u00A0\uFFFF\u2028 !\n\n'],
])('a value with %s keeps all bytes that were not edited', async (name, text, expected) => {
  const key = name.replaceAll(' ', '-')
  const tab = await startEditing(key, text)
  await keys(tab, 'Control+a', 'Delete', 'Control+z', 'Control+Home')
  await tab.keyboard.type('new\n')
  await keys(tab, 'End', '!')
  await save(tab)
  expect(await bytesOf(key)).toEqual(Buffer.from(expected))
})

test('a pasted text, an input method and a space at the end of a line reach the value', async () => {
  const tab = await startEditing('typed.properties', 'a=1\r\n')
  await context.grantPermissions(['clipboard-read', 'clipboard-write'])
  await tab.evaluate(String.raw`navigator.clipboard.writeText('# note\n\r\nport=80 \nname=')`)
  await keys(tab, 'Control+End', 'Control+v')
  await tab.locator('.cm-trailingSpace').waitFor()
  const input = await context.newCDPSession(tab)
  await input.send('Input.imeSetComposition', { text: 'ding', selectionStart: 4, selectionEnd: 4 })
  await input.send('Input.insertText', { text: '订单' })
  await save(tab)
  expect(String(await bytesOf('typed.properties'))).toBe(
    'a=1\r\n# note\r\n\r\nport=80 \r\nname=订单',
  )
})

test('a draft outlasts a failure of the node, and the deletion of its key', async () => {
  const tab = await startEditing('outlasts', 'old')
  await typeValue(tab, 'draft')
  await tab.route(/\/kv\//, (call) => call.fulfill({ status: 400 }))
  await client.kv.put('outlasts', 'other')
  await tab.getByRole('alert').getByText('400').waitFor()
  await tab.unrouteAll()
  await client.kv.delete('outlasts')
  await sees(tab, 'since you began to edit it')
  await press(tab, 'Review')
  await sees(tab, 'has deleted this key')
  await press(tab, 'Create it again')
  await press(tab, 'Save')
  await sees(tab, 'It has 5 bytes')
})

test('a value that is not UTF-8 cannot be edited, and a rollback restores its bytes', async () => {
  const latin = Buffer.from('site: Köln\n', 'latin1')
  await client.kv.retention.set('latin', 5)
  for (const value of [latin, 'site: Bonn\n']) await client.kv.put('latin.yaml', value)
  const tab = await open('key?name=latin.yaml&tab=history')
  await press(tab, 'Roll back')
  await tab.getByRole('dialog').getByRole('button', { name: 'Roll back' }).click()
  await sees(tab, 'cannot be edited here')
  expect(await tab.getByRole('button', { name: 'Edit' }).count()).toBe(0)
  expect(await bytesOf('latin.yaml')).toEqual(latin)
})

test('the page takes input while a value of 1 MiB is checked', async () => {
  const text = Array.from({ length: 60_000 }, (_, at) => `key${at}: value\r\n`).join('')
  const tab = await startEditing('large.yaml', text)
  await keys(tab, 'Control+End')
  const worker = tab.waitForEvent('worker')
  await tab.keyboard.type('key1: again')
  await worker
  await tab.keyboard.type('!')
  await sees(tab, 'not valid YAML in line 60001')
  expect(await tab.locator('.cm-line').count()).toBeLessThan(500)
  await save(tab)
  expect(String(await bytesOf('large.yaml')) === `${text}key1: again!`).toBe(true)
})

test('a new configuration gets its type, which a later edit can change', async () => {
  const typeOf = async () => (await fetch(configUrl('fresh'))).headers.get('config-type')
  const tab = await open('keys?name=nacos/public/G/')
  await press(tab, 'Add key')
  await tab.getByLabel('Data id').fill('fresh')
  await tab.getByLabel('Type').selectOption('yaml')
  await typeValue(tab, 'a: 1')
  await sees(tab, 'Valid YAML')
  expect(await flawsOf(tab, 'new key')).toEqual([])
  await save(tab)
  await sees(tab, 'It has 4 bytes')
  expect(await typeOf()).toBe('yaml')
  await press(tab, 'Edit')
  await tab.getByLabel('Type').selectOption('properties')
  await client.kv.put('nacos/public/G/fresh', 'a: 2')
  await sees(tab, 'since you began to edit it')
  await save(tab)
  expect([await typeOf(), String(await bytesOf('nacos/public/G/fresh'))]).toEqual([
    'properties',
    'a: 2',
  ])
})

test('keys with odd names are added one after the other', async () => {
  const tab = await open('keys')
  for (const key of ['odd/a,b $%2C', 'odd/a@b:c#?&', 'odd/ spaced ']) {
    await tab.getByRole('navigation').getByRole('link', { name: 'Keys' }).click()
    await press(tab, 'Add key')
    await tab.getByLabel('Key', { exact: true }).fill(key)
    await typeValue(tab, 'new')
    await save(tab)
    await sees(tab, 'It has 3 bytes')
    expect(String(await bytesOf(key))).toBe('new')
  }
})

test('below a rule of syntax, a broken value cannot be saved, also if the rule is newer than the review', async () => {
  await publish('strict', 'a: 1', 'yaml')
  const tab = await open('key?name=nacos/public/G/strict')
  const buttons = () => tab.locator('dialog .actions button').allInnerTexts()
  await edit(tab, 'a: 1\na: 2\nb: 3')
  await sees(tab, 'You can save it all the same')
  await client.kv.syntax.set('nacos/public/G/strict')
  await press(tab, 'Save')
  await sees(tab, 'Its prefix refuses broken values')
  expect(await buttons()).toEqual(['Back to line 2'])
  await keys(tab, 'Enter')
  expect(await activeLine(tab)).toBe('a: 2')
  await press(tab, 'Review')
  await sees(tab, 'The node refuses broken values below')
  expect(await buttons()).toEqual(['Back to line 2'])
  await press(tab, 'Back to line 2')
  await keys(tab, 'x')
  await save(tab)
  expect(String(await bytesOf('nacos/public/G/strict'))).toBe('a: 1\nxa: 2\nb: 3')
})

test('the editor warns about a tag, which only a strict rule refuses', async () => {
  const key = 'nacos/public/G/tagged'
  await publish('tagged', 'a: 1', 'yaml')
  await client.kv.syntax.set(key, { strict: true })
  const tab = await open(`key?name=${key}`)
  await edit(tab, 'a: 1\nb: !Ref Bucket')
  await sees(tab, 'A strict syntax rule refuses such values below')
  expect(await tab.locator('dialog .actions button').allInnerTexts()).toEqual(['Back to line 2'])
  await press(tab, 'Back to line 2')
  await sees(tab, 'Valid YAML, but Spring Boot would refuse line 2')
  expect(await flawsOf(tab, 'warning')).toEqual([])

  await client.kv.syntax.set(key, { strict: false })
  await save(tab)
  expect(String(await bytesOf(key))).toBe('a: 1\nb: !Ref Bucket')
})

test('the list has the format, the size and the last change of each key', async () => {
  await publish('listed', 'a = 1', 'toml')
  const tab = await open('keys?name=nacos/public/G/')
  await tab.getByRole('row', { name: / listed TOML 5 bytes \d+ s ago/ }).waitFor()
  expect(await flawsOf(tab, 'list')).toEqual([])
})

test('the history compares any two versions, which the address keeps', async () => {
  for (const limit of [1, 2, 3, 4]) await publish('limits', `limit: ${limit}`, 'yaml')
  const tab = await open('key?name=nacos/public/G/limits')
  const shows = async (...lines: string[]) => {
    await expect.poll(() => tab.locator('.difference > *').allInnerTexts(), POLL).toEqual(lines)
  }
  await tab.getByRole('link', { name: 'History' }).click()
  await shows('limit: 3', 'limit: 4')
  await press(tab, 'Version 2')
  await shows('limit: 1', 'limit: 2')
  await tab.getByRole('combobox', { name: 'From' }).selectOption({ index: 0 })
  await tab.reload()
  await shows('limit: 4', 'limit: 2')
  expect(await flawsOf(tab, 'history')).toEqual([])
})

test('a search in values is in the address, and leads to the line in the editor', async () => {
  await client.kv.put('found/a/app.yaml', `${'# filler\n'.repeat(500)}url: <b>DB-7.(eu)\n`)
  await client.kv.put('found/db-7.(eu)', 'other')
  const tab = await open('keys?name=found/')
  await tab.getByLabel('Where to search').selectOption('in values')
  await tab.getByLabel('Search in values').fill('db-7.(')
  await tab.reload()
  await sees(tab, 'Searched all values: 1 key found')
  expect(await tab.locator('td mark').innerText()).toBe('DB-7.(')
  expect(await flawsOf(tab, 'search')).toEqual([])
  await tab.getByRole('link', { name: 'a/app.yaml' }).click()
  await expect.poll(() => activeLine(tab), POLL).toBe('url: <b>DB-7.(eu)')
  await press(tab, 'Edit')
  await editorOf(tab).and(tab.locator(':focus:not([aria-readonly])')).waitFor()
  expect(await activeLine(tab)).toBe('url: <b>DB-7.(eu)')
})

test('a search shows what it has found so far, stops, and continues', async () => {
  const puts = Array.from({ length: 1_150 }, (_, at) => ({
    put: { key: `many/${at}`, value: 'hit' },
  }))
  await client.txn({ then: puts })
  const tab = await open('keys')
  // The second page gets no answer.
  await tab.route(/valueContains/, (call) =>
    call.request().url().includes('cursor=') ? undefined : call.continue(),
  )
  await tab.goto(`${server.url}/ui/#keys?name=many/&q=hit&mode=values`)
  await sees(tab, 'Searching: 100 keys found')
  await tab.getByRole('progressbar').waitFor()
  await press(tab, 'Stop')
  await sees(tab, 'Stopped before the end: 100 keys found')
  await tab.unrouteAll({ behavior: 'ignoreErrors' })
  await press(tab, 'Continue')
  await sees(tab, 'Stopped before the end: 1,000 keys found')
  await press(tab, 'Continue')
  await sees(tab, 'Searched all values: 1,150 keys found')
})

test('a rollback restores the type of a configuration with its value', async () => {
  await client.kv.syntax.set('nacos/public/G/retyped')
  await publish('retyped', 'a: 1', 'yaml')
  await publish('retyped', '{}', 'json')
  const tab = await open('key?name=nacos/public/G/retyped&tab=history')
  await sees(tab, 'The type changes from yaml to json.')
  expect(await flawsOf(tab, 'history of types')).toEqual([])
  await press(tab, 'Roll back')
  await sees(tab, 'It gets the type yaml.')
  await tab.getByRole('dialog').getByRole('button', { name: 'Roll back' }).click()
  await sees(tab, 'Saved')
  const served = await fetch(configUrl('retyped'))
  expect([await served.text(), served.headers.get('config-type')]).toEqual(['a: 1', 'yaml'])
})

test('after a save, the watchers show by themselves who has been sent the new version', async () => {
  await publish('watched', 'a: 1', 'yaml')
  const listen = (content: string) =>
    fetch(`${server.url}/nacos/v1/cs/configs/listener`, {
      method: 'POST',
      headers: { 'Long-Pulling-Timeout': '30000', 'Long-Pulling-Timeout-No-Hangup': 'true' },
      body: new URLSearchParams({
        'Listening-Configs': `watched\u0002G\u0002${createHash('md5').update(content).digest('hex')}\u0001`,
      }),
    })
  await listen('a: 1')
  const tab = await open('key?name=nacos/public/G/watched')
  await edit(tab, 'a: 2')
  await press(tab, 'Save')
  await tab.getByRole('link', { name: 'Watchers 0 of 1 current' }).click()
  await tab.getByRole('row', { name: /nacos.* not sent/ }).waitFor()
  expect(await flawsOf(tab, 'watchers')).toEqual([])
  await listen('a: 2')
  await sees(tab, 'has been sent to the only running client')
  await tab.getByRole('cell', { name: 'sent', exact: true }).waitFor()
})
