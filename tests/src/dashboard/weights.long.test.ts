/**
 * Weights and shares in the dashboard, in Chromium against a real node.
 *
 * @module
 */

import { RollcallClient } from '@rollcall/client'
import { HEADERS, LIMITS } from '@rollcall/protocol'
import { afterAll, expect, test } from 'vitest'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'
import { call, REPEATED } from '../support/http.ts'
import { startServer } from '../support/spawn-server.ts'
import { act, flawsOf, openTab, sees } from '../support/tab.ts'

const [server, browser] = await Promise.all([startServer(), launchChromium()])
const context = await browser.newContext()
const client = new RollcallClient({ servers: [server.url], observer: true })
afterAll(async () => {
  for (const part of [client, browser, server]) await part[Symbol.asyncDispose]()
})

const open = (page: string) => openTab(context, `${server.url}/ui/#${page}`)
const register = (service: string, id: string, body: object = {}) =>
  client.register({ service, id }, { addresses: ['http://10.0.0.5:8080'], ttlMs: 900_000, ...body })

test('the keyboard sets a fraction on the page of a service, which holds until it is reset', async () => {
  const session = LIMITS.sessionMin
  await register('orders', 'o-1', { session, weight: 9 })
  await register('orders', 'o-2')
  const tab = await open('service?service=orders')
  const weightOf = (id: string) =>
    tab.getByRole('row').filter({ hasText: id }).getByRole('cell').nth(3)
  await weightOf('o-1').getByText('9 (90% by weight)').waitFor()
  await tab.getByRole('button', { name: 'Change weight of o-1' }).press('Enter')
  await tab.getByRole('dialog').getByLabel('Weight').fill('0.25')
  await tab.keyboard.press('Enter')
  await weightOf('o-2').getByText('1 (80% by weight)').waitFor()

  await register('orders', 'o-1', { session, weight: 3, status: 'down' })
  await weightOf('o-1').getByText('0.25 (0% by weight)').waitFor()
  await register('orders', 'o-1', { session, weight: 3 })
  await weightOf('o-1').getByText('0.25 (20% by weight)').waitFor()
  await weightOf('o-1').getByText('set by an operator; its client has 3').waitFor()
  expect(await flawsOf(tab, 'service')).toEqual([])

  await tab.getByRole('button', { name: 'Reset weight of o-1' }).press('Enter')
  await tab.getByRole('dialog').getByRole('button', { name: 'Reset weight' }).press('Enter')
  await sees(tab, 'o-1 now has the weight 3.')
  await weightOf('o-1').getByText('3 (75% by weight)').waitFor()
})

test("the page of an instance shows an operator's values beside those of its client", async () => {
  await register('pay', 'p-1', { weight: 9, metadata: { color: 'blue', old: 'x' } })
  const metadata = { color: 'green', old: null, canary: 'yes' }
  await client.patch(
    { service: 'pay', id: 'p-1' },
    { weight: 2, metadata, statusOverride: 'out_of_service' },
  )
  const tab = await open('instance?service=pay&id=p-1')
  await sees(tab, 'An operator has set its weight to 2; its client has 9.')
  const hidden = await tab.locator('dd').getByText('set by an operator').allInnerTexts()
  expect(hidden.map((text) => text.split(' ').at(-1))).toEqual(['up', '9', 'blue', 'none', 'x'])
  expect(await flawsOf(tab, 'instance')).toEqual([])
  expect(await act(tab, 'Reset weight')).toContain('which is 9. → p-1 now has the weight 9.')
})

test('the graph and the list agree about dependencies that fail in part, or have only the weight 0', async () => {
  await register('shop', 's-1')
  await register('stock', 'k-1')
  await register('stock', 'k-2', { status: 'down' })
  await register('mail', 'm-1', { weight: 0 })
  const headers = { [HEADERS.consumer]: 'shop' }
  for (const used of ['stock', 'mail'])
    await call(`${server.url}/registry/v1/services/${used}`, { ...REPEATED, headers })
  const tab = await open('service?service=shop&tab=consumers')
  const box = (name: string) =>
    tab
      .getByRole('list', { name: 'Uses', exact: true })
      .getByRole('listitem')
      .filter({ hasText: name })
  await box('stock').locator('.square.warning').waitFor()
  await box('mail').locator('.square.zero_weight').waitFor()
  expect(await box('mail').innerText()).toContain('no instance up')
  const list = await open('services')
  await sees(list, '1 service has failures.')
  await sees(list, '1 in reserve, weight 0')
})

test('the dialog shows the effect on different scales before it saves a weight', async () => {
  for (const id of ['c-1', 'c-2', 'c-3'])
    await register('cart', id, { metadata: { weight: '100' } })
  const tab = await open('instance?service=cart&id=c-1')
  expect(await act(tab, 'Change weight', { Weight: '50' })).toMatch(
    /Nothing is saved yet.* to 50 \(96.2%\).* to 50 \(20%\)/,
  )
  expect(await client.instance({ service: 'cart', id: 'c-1' })).toMatchObject({ weight: 1 })
  await tab.getByRole('dialog').getByRole('button', { name: 'Change weight' }).click()
  await sees(tab, 'c-1 now has the weight 50.')
})

test('the page of a service warns of consumers that may ignore its weights', async () => {
  await register('greeter', 'g-1', { weight: 0 })
  await register('greeter', 'g-2')
  const list = `${server.url}/nacos/v1/ns/instance/list?serviceName=greeter`
  await call(list, REPEATED)
  const tab = await open('service?service=greeter')
  await sees(tab, 'Dubbo still call an instance with the weight 0, which may affect 1 caller.')
  expect(await flawsOf(tab, 'service')).toEqual([])
})
