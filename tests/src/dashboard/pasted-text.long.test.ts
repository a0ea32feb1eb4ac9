/**
 * Text as people paste and type it, in Chromium against a real node, with a narrow token.
 *
 * @module
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { RollcallClient } from '@rollcall/client'
import type { Page } from 'playwright-core'
import { afterAll, expect, test } from 'vitest'
import { zipOf } from '../../../packages/cli/src/testing/zip.ts'
import { accessText } from '../../../packages/server/src/testing/security/access.ts'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'
import { registration } from '../support/http.ts'
import { startServer } from '../support/spawn-server.ts'
import { flawsOf, openTab, press, sees, typeValue } from '../support/tab.ts'

const TOKEN = 'secret-of-the-test'
const folder = mkdtempSync(join(tmpdir(), 'rollcall-pasted-'))
const accessFile = join(folder, 'access.yaml')
writeFileSync(
  accessFile,
  accessText({
    team: [
      { area: 'namespaces', prefix: 'shop', may: 'write' },
      { area: 'keys', prefix: 'nacos/dev/', may: 'write' },
      { area: 'services', prefix: 'order', may: 'write' },
    ],
  }),
)
const [server, browser] = await Promise.all([
  startServer({ args: ['--token', TOKEN, '--access', accessFile] }),
  launchChromium(),
])
const context = await browser.newContext()
const client = new RollcallClient({ servers: [server.url], token: TOKEN })
afterAll(async () => {
  for (const part of [client, browser, server]) await part[Symbol.asyncDispose]()
  rmSync(folder, { recursive: true })
})
await client.namespaces.create('', { name: 'shop', kind: 'inner' })
await client.namespaces.create('shop', { name: 'web', kind: 'leaf' })

async function open(page: string): Promise<Page> {
  const tab = await openTab(context, `${server.url}/ui/#${page}`)
  await tab.getByLabel('Token').fill('team')
  await press(tab, 'Sign in')
  return tab
}

const choose = (tab: Page, name: string, buffer: Buffer) =>
  tab
    .getByLabel('File', { exact: true })
    .setInputFiles({ name, mimeType: 'application/octet-stream', buffer })
const fill = (tab: Page, label: string, text: string) =>
  tab.getByRole('dialog').getByLabel(label).first().fill(text)
const offer = (tab: Page, text: string) => tab.locator('.correction button', { hasText: text })
const storedValue = async (key: string) => String((await client.kv.get(key))?.value)
const stored = async (type: string, ns: string) =>
  (await client.resources.list({ type, ns })).resources.map(({ properties }) => properties)

test('a GBK file is chosen by its sample, and its namespaces are created', async () => {
  const tab = await open('import?ns=shop')
  await choose(
    tab,
    '机器.csv',
    Buffer.from('hostname,path\r\norder-db,shop/\xb1\xb1\xbe\xa9/db\r\n', 'latin1'),
  )
  await sees(tab, 'whose sample is right.')
  expect(await flawsOf(tab, 'encodings')).toEqual([])
  await press(tab, '北京 Chinese, GBK')
  await tab.getByLabel('path shop').fill('ns')
  await press(tab, 'Preview')
  await sees(tab, 'To create it, use “Create”.')
  await tab.getByLabel('Create').check()
  await press(tab, 'Preview')
  await sees(tab, '1 to add, 2 new namespaces')
  await press(tab, 'Import')
  await sees(tab, 'Imported: 1 added')
  expect(await stored('machine', 'shop/北京/db')).toMatchObject([{ hostname: 'order-db' }])
})

test('the form of a namespace offers the valid spelling', async () => {
  const tab = await open('namespaces?ns=shop')
  await press(tab, 'Add namespace')
  await tab.getByRole('dialog').getByLabel('Name', { exact: true }).fill('OA系统')
  await offer(tab, 'oa系统').click()
  await press(tab, 'Add namespace')
  await sees(tab, 'Created shop/oa系统.')
})

test('the form of a machine stops once for a trailing space, and offers the trimmed name', async () => {
  const tab = await open('namespaces?ns=shop/web&type=machine')
  await press(tab, 'Add resource')
  await fill(tab, 'hostname', 'order-4 ')
  await offer(tab, 'order-4').waitFor()
  await press(tab, 'Add resource')
  await sees(tab, 'Nothing is saved yet')
  await offer(tab, 'order-4').click()
  await press(tab, 'Add resource')
  await tab.locator('.outcome').waitFor()
  expect(await stored('machine', 'shop/web')).toMatchObject([{ hostname: 'order-4' }])
})

test('the form of an alarm names the doubtful fields, and saves them if the user insists', async () => {
  const place = { type: 'alarm', ns: 'shop/web' }
  const { id } = await client.resources.add(place, { properties: { name: '磁盘告警' } })
  const tab = await open(`resource?type=alarm&ns=shop/web&id=${id}`)
  await press(tab, 'Edit')
  await fill(tab, 'period', '5分钟')
  await fill(tab, 'expression', '＜')
  for (const text of ['5m', '<']) await offer(tab, text).waitFor()
  await press(tab, 'Edit')
  await sees(tab, /period "5分钟" is not a duration.*expression "＜" is not a comparison/)
  expect(await flawsOf(tab, 'alarm')).toEqual([])
  await offer(tab, '5m').click()
  await press(tab, 'Edit')
  await tab.locator('.outcome').waitFor()
  expect(await stored('alarm', 'shop/web')).toMatchObject([{ period: '5m', expression: '＜' }])
})

test('a new configuration gets a trimmed data id, and its look-alikes are replaced', async () => {
  const tab = await open('keys?name=nacos/dev/G/')
  await tab.getByText('Add key').first().click()
  await tab.getByLabel('Data id').fill(' order.yaml ')
  await offer(tab, 'order.yaml').click()
  await typeValue(tab, '# 注意：端口\nserver:\n  port：8080\napp:\n\u3000name: 订单，旧')
  await sees(tab, 'In line 3, "：" (U+FF1A) only looks like ":" (and 1 more look-alike)')
  expect(await tab.locator('.cm-lookAlike').allTextContents()).toEqual(['：', '\u3000'])
  expect(await flawsOf(tab, 'editor')).toEqual([])
  await press(tab, 'Review')
  await tab.getByRole('button', { name: 'Save' }).waitFor()
  await press(tab, 'Back to line 3')
  await press(tab, 'Replace look-alikes')
  await sees(tab, 'Valid YAML')
  await press(tab, 'Review')
  await press(tab, 'Save')
  await tab.locator('.outcome').waitFor()
  expect(await storedValue('nacos/dev/G/order.yaml')).toBe(
    '# 注意：端口\nserver:\n  port: 8080\napp:\n  name: 订单，旧',
  )
})

test('a Nacos export is imported into the namespace of the open folder', async () => {
  const tab = await open('transfer?name=nacos/dev/&mode=import')
  const file = { name: 'SHOP/订单', content: 'city: 北京' }
  await choose(tab, 'damaged.zip', zipOf([{ ...file, checksum: 1 }]))
  expect(await tab.getByLabel('Nacos namespace').inputValue()).toBe('dev')
  await press(tab, 'Preview')
  await sees(tab, 'wrong checksum')
  const content = 'metadata:\n- { group: SHOP, dataId: 订单, type: yaml }'
  await choose(tab, 'export.zip', zipOf([file, { name: '.metadata.yml', content }]))
  await tab.getByText('wrong checksum').waitFor({ state: 'detached' })
  await press(tab, 'Preview')
  await press(tab, 'Import 1 key')
  await sees(tab, 'Imported 1 key.')
  expect(await storedValue('nacos/dev/SHOP/订单')).toBe(file.content)
  expect((await client.kv.list({ prefix: 'nacos/dev/SHOP/' })).entries).toMatchObject([
    { flags: '3' },
  ])
})

test("edited metadata survives a heartbeat, and does not overwrite a colleague's change", async () => {
  const at = { service: 'order', id: 'a' }
  await client.register(at, {
    ...registration(),
    ttlMs: 600_000,
    metadata: { lane: 'blue', old: '1', team: 'a' },
  })
  const tab = await open('instance?service=order&id=a')
  await press(tab, 'Edit metadata')
  await tab.getByLabel('Value 1').fill('灰度')
  await press(tab, 'Remove old')
  await client.patch(at, { metadata: { lane: 'green', team: 'b' } })
  await press(tab, 'Edit metadata')
  await sees(tab, 'Another client has changed it')
  expect(await flawsOf(tab, 'metadata')).toEqual([])
  await client.patch(at, { metadata: { lane: 'blue' } })
  await press(tab, 'Edit metadata')
  await sees(tab, 'Saved the metadata of a.')
  await client.renew(at)
  expect((await client.instance(at)).metadata).toEqual({ lane: '灰度', team: 'b' })
})

test('an arrow key stays in the filter while an input method composes a word', async () => {
  await client.register({ service: 'order-ime', id: 'a' }, { ...registration(), ttlMs: 600_000 })
  const tab = await open('services')
  await sees(tab, 'order-ime')
  await tab.getByRole('searchbox').or(tab.locator('main input[list]')).first().focus()
  const session = await context.newCDPSession(tab)
  await session.send('Input.imeSetComposition', { text: 'or', selectionStart: 2, selectionEnd: 2 })
  await tab.keyboard.press('ArrowDown')
  expect(await tab.locator('input:focus').count()).toBe(1)
  await tab.keyboard.insertText('order')
  await tab.keyboard.press('ArrowDown')
  expect(await tab.locator('input:focus').count()).toBe(0)
})
