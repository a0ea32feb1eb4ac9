/**
 * The page Machines with more resources than it reads by itself, in Chromium against a real node.
 *
 * @module
 */

import { RollcallClient } from '@rollcall/client'
import { expect, test } from 'vitest'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'
import { startServer } from '../support/spawn-server.ts'
import { openTab, press, sees } from '../support/tab.ts'

const BATCH = 500

test('the page finds an unread machine, and an action warns until a condition reads all resources', async () => {
  await using server = await startServer()
  await using client = new RollcallClient({ servers: [server.url] })
  await using browser = await launchChromium()
  const add = (ns: string, hostnames: readonly string[]): Promise<unknown> =>
    client.resources.batch(
      'machine',
      hostnames.map((id) => ({ add: { ns, id, properties: { hostname: id } } })),
    )
  for (const name of ['a', 'b']) await client.namespaces.create('', { name, kind: 'leaf' })
  for (let first = 0; first < 10_000; first += BATCH)
    await add(
      'a',
      Array.from({ length: BATCH }, (_, at) => `m-${first + at}`),
    )
  await add('b', ['m-7', 'unread'])
  const tab = await openTab(await browser.newContext(), `${server.url}/ui/#machines?q=unread`)
  await tab.getByRole('link', { name: 'unread' }).waitFor()
  await sees(tab, 'cover only the first 10,000 resources')
  await tab.getByRole('link', { name: 'Select and edit' }).waitFor()
  await tab.getByLabel('Filter machines').fill('m-7')
  await tab.getByLabel('Select m-7', { exact: true }).check()
  await press(tab, 'Delete')
  await sees(tab, 'The page has not read all resources.')
  await press(tab, 'Cancel')
  await tab.getByLabel('Filter machines').fill('hostname=m-7')
  await tab.getByText('cover only the first').waitFor({ state: 'detached' })
  await tab.getByRole('cell', { name: 'a, b' }).waitFor()
  await press(tab, 'Delete')
  await sees(tab, 'This deletes 2 resources of the selected machines.')
  expect(await tab.getByText('has not read all').count()).toBe(0)
})
