/**
 * The pages of the dashboard in Chromium, against a real node with the data of the demo.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import { escapeName } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { registration } from '../support/http.ts'
import { startCli } from '../support/run-cli.ts'
import { POLL, startSampleDashboard } from '../support/sample-dashboard.ts'
import { act, edit, editorOf, openTab, press, sees, typeValue } from '../support/tab.ts'

const { server, context, client, lease, open, valueOf } = await startSampleDashboard()

test('a registered instance appears, and a killed one becomes an outline that says why', async () => {
  const tab = await openTab(context, server.url)
  await sees(tab, 'checkout-web')
  await using program = startCli(
    `register cart c-1 --address http://127.0.0.1:1 --ttl 9s --server ${server.url}`.split(' '),
  )
  const row = tab.getByRole('row').filter({ hasText: 'cart' })
  await row.locator('.square.up').waitFor()
  await program.kill9()
  await row.locator('.square.gone').click()
  await sees(tab, /"c-1" of "cart" was evicted .* no renewal within the ttl/)
})

test('a failing service moves up, but no row moves under the pointer', async () => {
  const at = { service: 'search-index', id: 'late' }
  const tab = await open()
  const row = (hasText: string) => tab.getByRole('row').filter({ hasText })
  const index = async () => Number(await row('search-index').getAttribute('data-index'))
  const top = async () => (await row('session-cache').boundingBox())?.y ?? 0
  await row('session-cache').hover()
  const before = { index: await index(), top: await top() }
  await client.register(at, registration({ status: 'down', statusReason: 'no answer in 3 s' }))
  await sees(tab, 'no answer in 3 s')
  expect(await index()).toBe(before.index)
  await expect.poll(async () => Math.abs((await top()) - before.top), POLL).toBeLessThan(2)
  await tab.mouse.move(0, 0)
  await expect.poll(index, POLL).toBeLessThan(before.index)
  await client.cancel(at)
})

test('the keyboard alone finds an instance and takes it out of service', async () => {
  const tab = await open()
  const type = async (keys: string, shown: string | RegExp) => {
    for (const key of keys.split(' ')) await tab.keyboard.press(key)
    await sees(tab, shown)
  }
  await sees(tab, 'mailer')
  await type('?', 'Show this list')
  await type('Escape / m a i l', 'service in default')
  await type('Enter', 'm-4')
  await type(
    'ArrowDown ArrowDown ArrowDown ArrowUp Enter',
    /"m-2" of "mailer" is registered and up/,
  )
  await type('Tab Enter', 'mailer then has 3 instances up')
  await type('Tab Enter', 'm-2 is now out of service')
  expect((await client.instance({ service: 'mailer', id: 'm-2' })).status).toBe('out_of_service')
  await type('/ d b', 'machine in shop/db')
  await type('ArrowDown Enter', 'Hostname pattern')
  await type('/ f l a', 'flags/new-checkout')
  await type('Escape / m - 3', 'instance of mailer')
})

test('a key is found in its folder, saved despite a warning, and rolled back', async () => {
  await client.kv.put('apps/web/app.json', '{"limit": 1}')
  const tab = await open('keys')
  for (const name of ['apps/', 'web/', 'app.json'])
    await tab.getByRole('table').getByRole('link', { name, exact: true }).click()
  await tab.getByRole('link', { name: 'History' }).click()
  await press(tab, 'Turn history on')
  await sees(tab, 'keeps up to 10 earlier versions')
  await edit(tab, '{"limit": 2')
  await sees(tab, 'This is not valid JSON')
  await press(tab, 'Save')
  await sees(tab, 'Saved')
  await tab.getByRole('link', { name: 'History' }).click()
  await tab.getByRole('row', { name: /Version 2.*ago.*current/ }).waitFor()
  await press(tab, 'Roll back')
  expect(await tab.locator('dialog del').innerText()).toBe('{"limit": 2')
  await press(tab, 'Roll back')
  await expect.poll(() => valueOf('apps/web/app.json'), POLL).toBe('{"limit": 1}')
})

test('an edit of a key keeps its lease and its line ends, and never overwrites a newer value', async () => {
  await client.kv.put('motd', 'old')
  const tab = await open('key?name=motd')
  await press(tab, 'Edit')
  await typeValue(tab, 'mine')
  await client.kv.put('motd', 'of\r\nothers', { lease })
  await sees(tab, 'since you began to edit it')
  await press(tab, 'Review')
  await sees(tab, 'so nothing was saved')
  await tab.locator('dialog del', { hasText: 'others' }).waitFor()
  expect(await valueOf('motd')).toBe('of\r\nothers')
  await press(tab, 'Back')
  await press(tab, 'Cancel')
  await edit(tab, 'my\nown')
  await press(tab, 'Save')
  await sees(tab, 'Saved')
  expect(await valueOf('motd')).toBe('my\r\nown')
  expect((await client.kv.get('motd'))?.lease).toBe(lease)
  await editorOf(tab).getByText('own').waitFor()
  await act(tab, 'Delete')
  await sees(tab, 'This key does not exist')
  await tab.locator('.recent-changes li').first().getByText('deleted').waitFor()
})

test('an operator moves a subtree, and finds, edits and deletes a resource in it', async () => {
  const tab = await open('namespaces?ns=shop')
  await client.namespaces.create('', { name: 'eu', kind: 'inner' })
  expect(await act(tab, 'Move', { Parent: 'eu' })).toMatch(
    /with 2 namespaces below.* → Moved shop to eu\/shop/,
  )
  await tab.getByRole('link', { name: 'eu', exact: true }).waitFor()
  await tab.getByLabel('Filter or search').fill('10.5.1.3')
  await tab.getByRole('link', { name: 'db-3' }).click()
  await sees(tab, 'Revision')
  await act(tab, 'Edit', { 'ip (optional)': '', 'Name 1': 'rack', 'Value 1': 'r9' })
  const { hits } = await client.search({ value: 'r9' })
  expect(hits.map(({ ns, properties }) => [ns, properties['ip']])).toEqual([
    ['eu/shop/db', undefined],
  ])
  await act(tab, 'Delete')
  expect((await client.search({ value: 'r9' })).hits).toEqual([])
})

test('a spreadsheet is imported only after its preview, and exported', async () => {
  const ns = 'sites/cologne'
  const stored = async () =>
    (await client.resources.list({ type: 'machine', ns })).resources.map((one) => one.properties)
  await client.resources.add({ type: 'machine', ns }, { properties: { hostname: 'old' } })
  const tab = await open(`import?ns=${ns}`)
  const choose = (text: string) =>
    tab
      .getByLabel('File', { exact: true })
      .setInputFiles({ name: 'a.csv', mimeType: 'text/csv', buffer: Buffer.from(text, 'latin1') })
  await choose('Device;town\r\nk-1;Köln\r\nk-1;Bonn\r\n')
  await sees(tab, 'not valid UTF-8 in line 2')
  await tab.getByLabel('Encoding').selectOption('windows-1252')
  await tab.getByLabel('Column with the hostname').selectOption('Device')
  await tab.getByLabel('Remove').check()
  await press(tab, 'Preview')
  await sees(tab, 'rows 2, 3')
  expect(await tab.getByRole('button', { name: 'Import' }).count()).toBe(0)
  await choose('Device;town\r\nk-1;Köln\r\n')
  await sees(tab, 'has 1 row')
  await press(tab, 'Preview')
  await sees(tab, '1 to add, 1 to remove')
  expect(await stored()).toMatchObject([{ hostname: 'old' }])
  await press(tab, 'Import and remove 1')
  await sees(tab, 'Imported: 1 added, 1 removed')
  expect(await stored()).toMatchObject([{ hostname: 'k-1', town: 'Köln' }])
  const [download] = await Promise.all([tab.waitForEvent('download'), act(tab, 'Export')])
  expect(readFileSync(await download.path(), 'utf8')).toMatch(/k-1,.*Köln/)
})

test('the valid rows of a workbook are imported, and the others are saved', async () => {
  const { path: ns } = await client.namespaces.create('sites', { name: 'bonn', kind: 'leaf' })
  await client.resources.add({ type: 'machine', ns }, { properties: { hostname: 'web-2' } })
  const tab = await open(`import?ns=${ns}`)
  const file = '../../../packages/inventory/src/testing/libreoffice.xlsx'
  await tab.getByLabel('File', { exact: true }).setInputFiles(`${import.meta.dirname}/${file}`)
  await sees(tab, 'Choose one with “Sheet”')
  await tab.getByLabel('Sheet').selectOption('Machines')
  await tab.getByLabel('Skip').check()
  await press(tab, 'Preview')
  const [saved] = await Promise.all([
    tab.waitForEvent('download'),
    press(tab, 'Save the rejected rows'),
  ])
  expect(readFileSync(await saved.path(), 'utf8')).toMatch(/web-2,.*Row 6: .*already exists/)
  const [kept] = await Promise.all([tab.waitForEvent('download'), press(tab, 'Import')])
  expect(readFileSync(await kept.path(), 'utf8')).toMatch(/web-2,.*Row 6: .*already exists/)
  await sees(tab, 'Imported: 2 added. Skipped 1 row. See rejected.csv')
})

test('an escaped name is shown and found as its original', async () => {
  const at = { service: escapeName('订单 v2'), id: escapeName('主机+1') }
  await client.register(at, registration())
  const tab = await open('services?q=单')
  await tab.getByRole('link', { name: '订单 v2' }).click()
  await tab.getByRole('link', { name: '主机+1' }).click()
  expect(await act(tab, 'Delete')).toMatch(/cancels 主机\+1. 订单 v2 then/)
  await sees(tab, /"主机\+1" of "订单 v2" was cancelled/)
})

test('a long table has only the rows near the screen, and reaches its end', async () => {
  await Promise.all(Array.from({ length: 520 }, (_, at) => client.kv.put(`many/${1_000 + at}`, '')))
  const tab = await open('keys?q=many/')
  await press(tab, 'Show more')
  await tab.locator('[aria-rowcount="521"]').waitFor()
  await tab.evaluate('scrollBy(0, 1e6)')
  await sees(tab, 'many/1519')
  expect(await tab.getByRole('row').count()).toBeLessThan(50)
})

test('a downloaded backup restores the catalog, and a wrong file changes nothing', async () => {
  const tab = await open('backup')
  const [download] = await Promise.all([
    tab.waitForEvent('download'),
    press(tab, 'Download a backup'),
  ])
  await client.kv.put('flags/new-checkout', 'off')
  await tab
    .getByLabel('Backup file')
    .setInputFiles({ name: 'a.txt', mimeType: 'text/plain', buffer: Buffer.from('a\n') })
  await tab.getByRole('alert').waitFor()
  await tab.getByLabel('Backup file').setInputFiles(await download.path())
  await sees(tab, /This replaces the whole catalog.* would delete /)
  expect(await valueOf('flags/new-checkout')).toBe('off')
  await press(tab, 'Restore')
  await sees(tab, /Restored \d+ records/)
  expect(await valueOf('flags/new-checkout')).toBe('on')
})
