/**
 * What the dashboard shows of a crashed machine, and how its pages use the screen.
 *
 * @module
 */

import { RollcallClient } from '@rollcall/client'
import { expect, test } from 'vitest'
import { registration } from '../support/http.ts'
import { startSampleDashboard } from '../support/sample-dashboard.ts'
import { clippedIn, flawsOf, press, sees } from '../support/tab.ts'

const { server, client, open } = await startSampleDashboard()

test('a crashed machine shows its silent agent, what ran there, and who uses that', async () => {
  const facts = registration({ hostname: 'db-4', ttlMs: 9_000 })
  await client.register({ service: 'infra.machine', id: 'db-4' }, facts)
  for (const service of ['ledger', 'inventory']) await client.register({ service, id: 'x' }, facts)
  await using user = new RollcallClient({ servers: [server.url], consumer: 'billing' })
  await user.service('ledger')
  const properties = { hostname: 'db-9', status: 'dead', deadSince: '1700000000' }
  await client.resources.add({ type: 'machine', ns: 'shop/db' }, { properties })

  const tab = await open('machine?name=db-4')
  await sees(tab, 'The agent is silent.')
  await sees(tab, 'Affected by the loss of ledger: billing')
  await tab.getByRole('row', { name: /^inventory .* no heartbeat .* 22 up/ }).waitFor()
  expect(await tab.locator('main .square.up').count()).toBe(0)
  expect(await flawsOf(tab, 'crashed machine')).toEqual([])

  await tab.locator('nav').getByRole('link', { name: 'Machines' }).click()
  await tab.getByRole('row', { name: /db-4 online agent silent/ }).waitFor()
  await sees(tab, '12 of 13 machines online, but 12 of them send no heartbeats')
  await tab.getByRole('link', { name: '1 machine is dead.' }).click()
  await tab.getByRole('row', { name: /db-9 dead .*2023/ }).waitFor()
  await tab.getByRole('link', { name: 'db-9' }).click()
  await sees(tab, /Declared dead \d+ days ago/)
})

test('headlines have room, headings fit, and a phone shows the rows of a namespace', async () => {
  const tab = await open('groups')
  await sees(tab, 'metric-fetchers')
  expect(await clippedIn(tab)).toEqual([])

  await tab.goto(`${server.url}/ui/#services`)
  await sees(tab, 'left lately')
  expect((await tab.locator('.lead').boundingBox())?.width).toBeGreaterThan(1_000)

  await tab.setViewportSize({ width: 375, height: 800 })
  await tab.goto(`${server.url}/ui/#namespaces?ns=shop/web`)
  await sees(tab, 'web-1')
  expect((await tab.getByRole('table').boundingBox())?.y).toBeLessThan(540)
  const buttons = tab.locator('.head').getByRole('button')
  expect(await buttons.allInnerTexts()).toEqual(['Add resource', 'More'])
  await press(tab, 'More')
  expect(await buttons.allInnerTexts()).toContain('Delete')
})
