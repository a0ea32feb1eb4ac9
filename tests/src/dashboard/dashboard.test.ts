/**
 * The basics of the dashboard in Chromium, against a real node with the data of the demo.
 *
 * @module
 */

import { expect, test } from 'vitest'
import { registration } from '../support/http.ts'
import { startSampleDashboard } from '../support/sample-dashboard.ts'
import { editorOf, sees } from '../support/tab.ts'

const { server, client, lease, open } = await startSampleDashboard()

test('the reason for a status is shown at the service and at the instance', async () => {
  const at = { service: 'reports', id: 'r-1' }
  const statusReason = 'http://10.0.0.7:8080/health answers 500'
  await client.register(at, { addresses: [], status: 'down', statusReason })
  const tab = await open('service?env=default&service=reports')
  await tab.getByRole('row').filter({ hasText: statusReason }).getByRole('link').click()
  await tab.getByRole('definition').filter({ hasText: statusReason }).waitFor()
  await client.cancel(at)
})

test('filters find the words of keys, leases and namespaces that the node does not search', async () => {
  const tab = await open('keys?q=CHECKOUT')
  await sees(tab, 'flags/new-checkout')
  await tab.goto(`${server.url}/ui/#leases?q=${lease}`)
  await sees(tab, 'holder')
  await tab.goto(`${server.url}/ui/#namespaces?q=online+shop`)
  await sees(tab, 'The online shop')
  await sees(tab, 'machine in shop/db')
})

test('markup, right-to-left text and emoji stay text', async () => {
  const text = `<img src=x onerror="alert(1)"></td>'$(id)' #?&% \u202Eمرحبا 🎉`
  await client.register(
    { service: 'a-odd', id: 'a/b' },
    registration({ version: '<img src=x>🎉', metadata: { [text]: text } }),
  )
  await client.kv.put(text, text)
  const tab = await open()
  await sees(tab, '<img src=x>🎉')
  await tab.locator('[title^="a/b"]').click()
  await sees(tab, 'Metadata')
  expect(await tab.locator('dl').last().textContent()).toBe(text + text)
  await tab.getByRole('link', { name: 'Keys' }).click()
  await tab.getByRole('link', { name: 'onerror' }).first().click()
  await tab.getByRole('table').getByRole('link', { name: '$(id)' }).click()
  // The editor shows a control character as a dot.
  await editorOf(tab).getByText(text.replace('\u202E', '•'), { exact: true }).waitFor()
  expect(await tab.locator('h1').textContent()).toBe(text)
  expect(await tab.locator('.aside .command').textContent()).toContain(
    String.raw`</td>'\''$(id)'\'' `,
  )
  expect(await tab.locator('main img:not(.cm-widgetBuffer)').count()).toBe(0)
})
