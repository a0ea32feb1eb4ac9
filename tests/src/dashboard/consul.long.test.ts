/**
 * What clients of Consul register and hold, in the pages of the dashboard.
 *
 * @module
 */

import { RollcallClient } from '@rollcall/client'
import { afterAll, expect, test } from 'vitest'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'
import { startServer } from '../support/spawn-server.ts'
import { act, edit, flawsOf, openTab, press, sees } from '../support/tab.ts'

const [server, browser] = await Promise.all([startServer(), launchChromium()])
const context = await browser.newContext()
const client = new RollcallClient({ servers: [server.url] })
afterAll(async () => {
  for (const part of [client, browser, server]) await part[Symbol.asyncDispose]()
})

const open = (page: string) => openTab(context, `${server.url}/ui/#${page}`)

/** Locks a key as a client of Consul does. */
async function lockKey(key: string, Name: string): Promise<void> {
  const body = JSON.stringify({ Name, Node: 'db-1', TTL: '1h' })
  const created = await fetch(`${server.url}/v1/session/create`, { method: 'PUT', body })
  const { ID } = (await created.json()) as { ID: string }
  await fetch(`${server.url}/v1/kv/${key}?acquire=${ID}`, { method: 'PUT', body: 'db-1' })
}

test("a lock of Consul's client appears, writes of its key warn, and an operator ends it", async () => {
  const tab = await open('leases')
  await sees(tab, 'and 0 sessions')
  await lockKey('pg/leader', 'patroni')
  await sees(tab, 'and 1 session.')
  await tab.getByRole('row', { name: /patroni.*db-1.*pg\/leader/ }).waitFor()
  expect(await flawsOf(tab, 'leases')).toEqual([])
  await tab.goto(`${server.url}/ui/#keys?name=pg/`)
  await tab.getByRole('row', { name: 'session patroni' }).waitFor()
  await tab.goto(`${server.url}/ui/#leaders`)
  await tab.getByRole('row', { name: 'patroni' }).waitFor()
  expect(await tab.getByText('No lock is held').count()).toBe(0)
  await tab.getByRole('row', { name: 'patroni' }).getByRole('link', { name: 'pg/leader' }).click()
  await sees(tab, 'The session patroni holds it')
  const warning = tab.getByRole('dialog').getByRole('alert').filter({ hasText: 'patroni' })
  await press(tab, 'Delete')
  expect(await warning.innerText()).toContain('A delete frees the lock')
  await press(tab, 'Cancel')
  await edit(tab, 'db-2')
  expect(await warning.innerText()).toContain('It keeps the lock')
  await press(tab, 'Back')
  await press(tab, 'Cancel')
  await tab.getByRole('link', { name: 'patroni' }).click()
  await tab.getByRole('link', { name: 'pg/leader' }).waitFor()
  expect(await flawsOf(tab, 'session')).toEqual([])
  expect(await act(tab, 'End session')).toMatch(/releases 1 key.* → Ended session/)
  await sees(tab, 'and 0 sessions')
  expect(await client.kv.get('pg/leader')).not.toHaveProperty('session')
})

test('a check that warns is not plain green, and each page names it with its note', async () => {
  const Checks = ['disk', 'jobs'].map((CheckID) => ({ CheckID, TTL: '1h', Status: 'passing' }))
  const body = JSON.stringify({ Name: 'store', ID: 's-1', Port: 80, Checks })
  await fetch(`${server.url}/v1/agent/service/register`, { method: 'PUT', body })
  const tab = await open('services')
  const row = tab.getByRole('row', { name: 'store' })
  await row.locator('.square.up').waitFor()
  await fetch(`${server.url}/v1/agent/check/warn/disk?note=<b>nearly full`, { method: 'PUT' })
  await row.getByText('warning: <b>nearly full').waitFor()
  await sees(tab, '1 service has warnings')
  await row.locator('.square.warning').click()
  await tab.getByRole('row', { name: /disk needs a report.* warning .*<b>nearly full/ }).waitFor()
  await tab.getByRole('row', { name: /jobs .* passing/ }).waitFor()
  await tab
    .getByRole('definition')
    .filter({ hasText: /^consul$/ })
    .waitFor()
  expect(await flawsOf(tab, 'instance')).toEqual([])
  const { hostname } = (await client.findInstances('s-1'))[0] ?? {}
  for (const page of ['service?service=store', `machine?name=${hostname}`]) {
    await tab.goto(`${server.url}/ui/#${page}`)
    const name =
      /through consul.*up, with a warning disk ?: warning ?, <b>nearly full jobs ?: passing/
    await tab.getByRole('row', { name }).waitFor()
    expect(await flawsOf(tab, page)).toEqual([])
  }
})
