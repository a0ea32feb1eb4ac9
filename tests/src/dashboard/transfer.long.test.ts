/**
 * Copying, moving, comparing, importing, exporting and deleting keys, in Chromium against a real node.
 *
 * @module
 */

import { readFile } from 'node:fs/promises'
import { RollcallClient } from '@rollcall/client'
import type { Page } from 'playwright-core'
import { afterAll, expect, test } from 'vitest'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'
import { startServer } from '../support/spawn-server.ts'
import { flawsOf, openTab, press, sees } from '../support/tab.ts'

const [server, browser] = await Promise.all([startServer(), launchChromium()])
const context = await browser.newContext()
const client = new RollcallClient({ servers: [server.url] })
afterAll(async () => {
  for (const part of [client, browser, server]) await part[Symbol.asyncDispose]()
})

async function store(keys: Record<string, string | Uint8Array>): Promise<void> {
  await client.txn({ then: Object.entries(keys).map(([key, value]) => ({ put: { key, value } })) })
}

async function contentOf(prefix: string): Promise<Record<string, string>> {
  const { entries } = await client.kv.list({ prefix, limit: 1_000 })
  return Object.fromEntries(entries.map(({ key, value }) => [key, String(value)]))
}

/** Follows the link of a task on the page of a folder or a key. */
async function begin(name: string, task: string): Promise<Page> {
  const page = name.endsWith('/') ? 'keys' : 'key'
  const tab = await openTab(context, `${server.url}/ui/#${page}?name=${name}`)
  await tab.getByRole('link', { name: task, exact: true }).click()
  return tab
}

async function preview(tab: Page, target: string): Promise<void> {
  await tab.getByLabel(/^(Target|With the)/).fill(target)
  await press(tab, 'Preview')
}

const choose = (tab: Page, buffer: Buffer) =>
  tab
    .getByLabel('File', { exact: true })
    .setInputFiles({ name: 'keys.json', mimeType: 'application/json', buffer })

test('copies a folder after a preview, and overwrites only when told to', async () => {
  await store({ 'dev/new': '1', 'dev/same': '1', 'dev/a.yaml': 'limit: 200' })
  await store({ 'prod/same': '1', 'prod/a.yaml': 'limit: 100' })
  const tab = await begin('dev/', 'Copy')
  await preview(tab, 'prod')
  await sees(tab, 'Choose Overwrite')
  expect(await tab.locator('main .tabs button').allInnerTexts()).toEqual([
    'all 3',
    'new 1',
    'changed 1',
    'equal 1',
  ])
  expect(await tab.locator('del, ins').allInnerTexts()).toEqual(['limit: 100', 'limit: 200'])
  expect(await flawsOf(tab, 'copy')).toEqual([])
  await press(tab, 'Copy 1 key')
  await sees(tab, 'Copied 1 key.')
  expect(await contentOf('prod/')).toMatchObject({ 'prod/new': '1', 'prod/a.yaml': 'limit: 100' })

  const again = await begin('dev/', 'Copy')
  await again.getByLabel('Overwrite').check()
  await preview(again, 'prod/')
  await sees(again, 'Copy 1 key and overwrite 1')
  await store({ 'prod/a.yaml': 'limit: 150' })
  await press(again, 'Copy 1 key and overwrite 1')
  await sees(again, 'Another client has changed "prod/a.yaml"')
  await press(again, 'Preview')
  await sees(again, 'limit: 150')
  await press(again, 'Copy 1 key and overwrite 1')
  await again.getByRole('heading', { name: 'prod/' }).waitFor()
  expect(await contentOf('prod/')).toMatchObject({ 'prod/a.yaml': 'limit: 200' })
})

test('copies and moves a configuration to another group and name, with its type', async () => {
  await store({ 'nacos/dev/G/app.yaml': 'a: 1' })
  const tab = await begin('nacos/dev/G/app.yaml', 'Copy')
  await preview(tab, 'nacos/dev/H/app')
  await press(tab, 'Copy 1 key')
  await tab.getByRole('heading', { name: 'nacos/dev/H/app' }).waitFor()
  await tab.getByRole('link', { name: 'Move', exact: true }).click()
  await preview(tab, 'nacos/dev/I/')
  await press(tab, 'Move 1 key')
  await sees(tab, 'Moved 1 key.')
  const { entries } = await client.kv.list({ prefix: 'nacos/dev/' })
  expect(entries.map(({ key, flags }) => [key, flags])).toEqual([
    ['nacos/dev/G/app.yaml', undefined],
    ['nacos/dev/I/app', '3'],
  ])
})

test('compares two folders and two keys, and moves a folder', async () => {
  await store({ 'qa/a': '1', 'qa/b': '1', 'test/b': '2', 'test/c': '1' })
  const tab = await begin('qa/', 'Compare')
  await preview(tab, 'test/')
  await press(tab, 'only in the target 1')
  await expect.poll(() => tab.locator('td bdi').allInnerTexts()).toEqual(['test/c'])
  await tab.getByRole('link', { name: 'Move', exact: true }).click()
  await sees(tab, 'A move keeps')
  await preview(tab, 'test/qa/')
  await press(tab, 'Move 2 keys')
  await sees(tab, 'Moved 2 keys.')
  expect(await contentOf('qa/')).toEqual({})

  const keys = await begin('test/qa/a', 'Compare')
  await preview(keys, 'test/c')
  await sees(keys, 'Both sides are equal.')
})

test('exports a folder, and imports the file under another prefix', async () => {
  const logo = Uint8Array.of(0, 255, 10)
  await store({ 'out/logo': logo, 'out/a.json': '{', 'outer/x': '1' })
  await client.kv.syntax.set('strict/')
  const tab = await begin('out/', 'Export')
  const [download] = await Promise.all([tab.waitForEvent('download'), press(tab, 'Download')])
  await sees(tab, 'Exported 2 keys')
  expect(download.suggestedFilename()).toBe('keys-out.json')

  await tab.getByRole('link', { name: 'Import', exact: true }).click()
  await choose(tab, Buffer.from('[{"key": "out/a", "value": "100%"}]'))
  await preview(tab, 'in/')
  await sees(tab, 'is not base64')
  await choose(tab, await readFile(await download.path()))
  await preview(tab, 'strict/')
  await sees(tab, '"strict/a.json" is not valid JSON in line 1')
  expect(await tab.getByRole('button', { name: /^Import/ }).count()).toBe(0)
  expect(await flawsOf(tab, 'import')).toEqual([])
  await preview(tab, 'in/')
  await press(tab, 'Import 2 keys')
  await sees(tab, 'Imported 2 keys.')
  expect((await client.kv.get('in/logo'))?.value).toEqual(Buffer.from(logo))
})

test('deletes a folder after it has counted the keys, and not its namesake', async () => {
  const keys = Array.from({ length: 1_200 }, (_, at) => [`old/sub/${at}`, ''] as const)
  await store({ ...Object.fromEntries(keys), 'old/': '', 'old2/x': '1' })
  const tab = await begin('old/', 'Delete folder')
  await press(tab, 'Preview')
  await press(tab, 'Delete 1,201 keys')
  await sees(tab, 'Deleted 1,201 keys.')
  expect(await contentOf('old')).toEqual({ 'old2/x': '1' })
})
