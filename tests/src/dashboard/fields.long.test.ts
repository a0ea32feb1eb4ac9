/**
 * Incomplete alarms and collects in the dashboard, in Chromium against a real node.
 *
 * @module
 */

import { RollcallClient } from '@rollcall/client'
import { afterAll, expect, test } from 'vitest'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'
import { startServer } from '../support/spawn-server.ts'
import { act, openTab, press, sees } from '../support/tab.ts'

const [server, browser] = await Promise.all([startServer(), launchChromium()])
const context = await browser.newContext()
const client = new RollcallClient({ servers: [server.url] })
afterAll(async () => {
  for (const part of [client, browser, server]) await part[Symbol.asyncDispose]()
})

const open = (page: string) => openTab(context, `${server.url}/ui/#${page}`)

test('an incomplete alarm is listed with what it lacks, and repaired in steps', async () => {
  const place = { type: 'alarm', ns: 'pool' }
  await client.resources.add(place, { properties: { name: 'silent', trigger: 'deadman' } })
  const tab = await open('namespaces?ns=pool&q=incomplete')
  await sees(tab, 'Incomplete: measurement, period, every, level, alert, func are missing')
  await tab.getByRole('link', { name: 'silent' }).click()
  await sees(tab, 'not sent to lodastack’s services')
  await press(tab, 'Edit')
  await tab.getByLabel('measurement (missing)').fill('agent.alive')
  await press(tab, 'Edit')
  await sees(tab, 'services: period, every, level, alert, func are missing')
})

test('a form adds no incomplete collect', async () => {
  const tab = await open('namespaces?ns=pool&type=collect')
  const fields = {
    'name Unique': 'web',
    measurement_type: 'PORT',
    'the port': '80',
    interval: '1m',
  }
  expect(await act(tab, 'Add resource', fields)).toContain('interval must be a number of seconds')
  expect((await client.resources.list({ type: 'collect' })).resources).toEqual([])
})

test('the preview of an import names incomplete rows, and allows the import', async () => {
  const tab = await open('import?ns=pool&type=collect')
  const buffer = Buffer.from('name,measurement_type\nweb,PORT\ncpu.idle,CPU\n')
  await tab
    .getByLabel('File', { exact: true })
    .setInputFiles({ name: 'a.csv', mimeType: 'text/csv', buffer })
  await press(tab, 'Preview')
  await tab
    .getByRole('row')
    .filter({ hasText: 'incomplete' })
    .getByText('port is missing')
    .waitFor()
  await tab.getByRole('button', { name: 'Import' }).waitFor()
})
