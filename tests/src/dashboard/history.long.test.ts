/**
 * The history of resources and its undo, in Chromium against a real node.
 *
 * @module
 */

import { join } from 'node:path'
import { RollcallClient } from '@rollcall/client'
import { temporaryFolder } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'
import { startServer } from '../support/spawn-server.ts'
import { act, flawsOf, openTab, press, sees } from '../support/tab.ts'

test('a bulk delete is one change, which the page of a deleted machine shows and undoes', async () => {
  await using folder = await temporaryFolder()
  await using server = await startServer({ args: ['--audit-log', join(folder.path, 'audit.log')] })
  await using browser = await launchChromium()
  await using client = new RollcallClient({ servers: [server.url], observer: true })
  const [type, ns] = ['machine', 'web']
  await client.namespaces.create('', { name: ns, kind: 'leaf' })
  const additions = Array.from({ length: 600 }, (_, at) => ({
    add: { ns, properties: { hostname: `web-${at}`, rack: `r${at}` } },
  }))
  const { results } = await client.resources.batch(type, additions)
  const context = await browser.newContext()
  const tab = await openTab(context, `${server.url}/ui/#namespaces?ns=web`)
  await tab.getByLabel('Select all').check()
  await act(tab, 'Delete')
  await client.resources.add({ type, ns }, { properties: { hostname: 'web-7', owner: 'ann' } })

  await tab.getByRole('link', { name: 'History' }).click()
  await sees(tab, 'deleted 600 machines')
  await tab.getByRole('searchbox', { name: 'hostname' }).fill('web-599')
  await sees(tab, /r599/)
  expect(await flawsOf(tab, 'history')).toEqual([])
  await tab.goto(`${server.url}/ui/#audit`)
  await sees(tab, 'added machine web-7')
  await tab.goto(`${server.url}/ui/#machine?name=web-4`)
  await sees(tab, 'deleted machine web-4')
  await tab.getByRole('button', { name: 'Undo' }).first().click()
  await sees(tab, 'The undo restores 599 machines. 1 conflict.')
  expect(await flawsOf(tab, 'undo')).toEqual([])
  await press(tab, 'Undo')
  await sees(tab, 'The undo has made 599 edits, and left 1 conflict.')

  const { resources } = await client.resources.list({ type, limit: 1_000 })
  const ids = new Set(resources.map(({ id }) => id))
  const missing = results.filter(({ id }) => !ids.has(id))
  expect(missing.map(({ properties }) => properties['hostname'])).toEqual(['web-7'])

  await client.resources.add({ type, ns }, { properties: { hostname: 'new' } })
  await tab.goto(`${server.url}/ui/#machine?name=new`)
  const undo = tab.locator('article', { hasText: 'added machine new' }).getByRole('button')
  await undo.click()
  await sees(tab, 'The undo deletes 1 machine.')
  await tab.locator('dialog button.destructive').click()
  await sees(tab, 'The undo has made 1 edit.')
  await undo.click()
  await sees(tab, 'Nothing to undo.')
  await press(tab, 'Undo')
  await sees(tab, 'There was nothing to undo.')

  await client.namespaces.create('', { name: 'db', kind: 'leaf', match: '^db-' })
  await client.namespaces.delete('db')
  await tab.goto(`${server.url}/ui/#namespaces?ns=db`)
  await sees(tab, 'The history reaches back to')
  await tab.locator('article', { hasText: 'deleted the namespace db' }).getByRole('button').click()
  await sees(tab, 'The undo restores 1 namespace.')
  await press(tab, 'Undo')
  await sees(tab, 'The undo has made 1 edit.')
  expect(await client.namespaces.get('db')).toMatchObject({ match: '^db-' })

  await client.resources.add({ type, ns: 'db' }, { properties: { hostname: 'db-1' } })
  await sees(tab, 'db-1')
  await tab.getByLabel('Select all').check()
  await act(tab, 'Delete')
  await tab.locator('.outcome').getByRole('button', { name: 'Undo' }).click()
  await sees(tab, 'The undo restores 1 machine.')
  await press(tab, 'Undo')
  await sees(tab, 'The undo has made 1 edit.')
  await tab.getByLabel('Select all').waitFor()
  await tab.getByRole('link', { name: 'History' }).click()
  await sees(tab, /undid the change \w+: added 1 machine/)
})
