/**
 * The list of changes with the staged incident of the demo, in Chromium against a real node.
 *
 * @module
 */

import { join } from 'node:path'
import { RollcallClient } from '@rollcall/client'
import { temporaryFolder } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'
import { prepareIncident } from '../demo/incident.ts'
import { startServer } from '../support/spawn-server.ts'
import { flawsOf, openTab, press, sees } from '../support/tab.ts'

test('two clicks lead to the cause of an incident, and its row rolls it back', async () => {
  await using folder = await temporaryFolder()
  await using server = await startServer({ args: ['--audit-log', join(folder.path, 'audit.log')] })
  await using browser = await launchChromium()
  await using client = new RollcallClient({ servers: [server.url], observer: true })
  await client.register(
    { service: 'payments', id: 'p-1' },
    { addresses: ['http://10.4.0.1:80'], hostname: 'db-6', ttlMs: 600_000 },
  )
  await client.kv.put('flag', 'on')
  await client.namespaces.create('', { name: 'db', kind: 'leaf' })
  await client.resources.add({ type: 'machine', ns: 'db' }, { properties: { hostname: 'db-1' } })
  const causeIncident = await prepareIncident(client, server.url)
  await causeIncident()
  const tab = await openTab(
    await browser.newContext(),
    `${server.url}/ui/#service?service=payments`,
  )
  const row = (text: string) => tab.locator('.changes > li', { hasText: text }).first()

  await row('ledger').getByText('3 instances went down').waitFor()
  await row('db-6')
    .getByText(/drained.* for 4 h: kernel update; payments lost its last instance/)
    .waitFor()
  await tab.getByRole('navigation').getByRole('link', { name: 'Changes' }).click()
  await row('flag')
    .getByText(/created by \w+/)
    .waitFor()
  expect(await flawsOf(tab, 'changes')).toEqual([])
  await row('config/ledger').getByRole('link', { name: 'Difference' }).click()
  await tab.locator('del', { hasText: '4' }).first().waitFor()

  await tab.goBack()
  await row('config/ledger').getByRole('button', { name: 'Roll back' }).click()
  await tab.getByRole('dialog').getByRole('button', { name: 'Roll back' }).click()
  await sees(tab, 'Saved')
  expect(new TextDecoder().decode((await client.kv.get('config/ledger'))?.value)).toContain(
    '"poolSize": 40',
  )

  await tab.getByLabel('Find by').selectOption('machine')
  await tab.getByLabel('Name').fill('db-1')
  await press(tab, 'Filter')
  await row('config/ledger').waitFor({ state: 'detached' })
  await row('added 1 machine').getByRole('button', { name: 'Undo' }).click()
  await sees(tab, /The undo .* 1 machine/)
})
