/**
 * The charts of Sentinel's kept metrics in Chromium, against a real node that reads a folder.
 *
 * @module
 */

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { RollcallClient } from '@rollcall/client'
import { systemClock } from '@rollcall/runtime'
import { temporaryFolder } from '@rollcall/runtime/testing'
import {
  dayFileName,
  dayOf,
  type LossRow,
  type SumRow,
} from '../../../packages/sentinel/src/day-files.ts'
import { afterAll, expect, test } from 'vitest'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'
import { storeRows } from '../demo/sentinel.ts'
import { startServer } from '../support/spawn-server.ts'
import { flawsOf, openTab, press, sees } from '../support/tab.ts'

const MARKUP = '<b>下单</b>'
const nowMs = systemClock.wallMs()
const ago = (minutes: number) => new Date(nowMs - (nowMs % 1_000) - minutes * 60_000).toISOString()
const row = (minutes: number, resource: string, pass: number): SumRow => ({
  time: ago(minutes),
  app: 'shop',
  resource,
  machines: 1,
  pass,
  block: 0,
  success: pass,
  exception: 0,
  averageMs: 20,
})

const folder = await temporaryFolder()
await storeRows(folder.path, [row(30, 'cart', 600), row(300, MARKUP, 9), row(3_000, 'cart', 1_800)])
const loss: LossRow = {
  time: ago(300),
  app: 'shop',
  machine: '10.0.0.1:8719',
  seconds: 36,
  reason: 'gone',
}
const losses = dayFileName({ day: dayOf(Date.parse(loss.time)), part: 'lost' })
await writeFile(join(folder.path, losses), `${JSON.stringify(loss)}\n`)
const [server, browser] = await Promise.all([
  startServer({ args: ['--sentinel-store', folder.path] }),
  launchChromium(),
])
const context = await browser.newContext()
afterAll(async () => {
  for (const part of [browser, server, folder]) await part[Symbol.asyncDispose]()
})

test('an application without machines has charts of each range, with the changes of its rules', async () => {
  await using client = new RollcallClient({ servers: [server.url] })
  await client.sentinel.putRules({ app: 'shop', kind: 'flow' }, [{ resource: 'cart', count: 5 }])
  const tab = await openTab(context, `${server.url}/ui/#application?name=shop`)
  const card = (name: string) => tab.locator('.card', { hasText: name })
  const whole = card('The whole application')
  const choose = (name: string) => tab.getByRole('link', { name }).press('Enter')

  await choose('1 hour')
  await sees(tab, /In 1 hour:\s*600 passed/)
  await whole.getByRole('img', { name: /highest values: 60 passed/ }).waitFor()
  await choose('1 week')
  await sees(tab, /In 1 week:\s*2,409 passed/)
  await choose('1 day')
  await sees(tab, /In 1 day:\s*609 passed/)
  await sees(tab, 'lack 36 seconds')
  await card(MARKUP)
    .getByRole('img', { name: /highest values: 0.03 passed/ })
    .waitFor()
  const slider = whole.getByRole('slider').first()
  await slider.press('Home')
  expect(await slider.getAttribute('aria-valuetext')).toMatch(
    /^\w+ \d+, [\d:]+–[\d:]+: 0 passed\/s/,
  )
  expect(await flawsOf(tab, 'day')).toEqual([])

  const mark = { name: /flow rules changed/ }
  expect(await card(MARKUP).getByRole('button', mark).count()).toBe(0)
  await card('cart').getByRole('button', mark).press('Enter')
  await sees(tab, 'History of the flow rules')
  await press(tab, 'Close')
  await choose('cart')
  await sees(tab, 'Show all resources')
  await sees(tab, /In 1 day:\s*600 passed/)
  expect(await tab.locator('.card').count()).toBe(1)

  await tab.goBack()
  await tab.goBack()
  await sees(tab, /In 1 week:\s*2,409 passed/)
  await client.sentinel.putRules({ app: 'shop', kind: 'system' }, [{ qps: 900 }])
  await whole.getByRole('button', { name: /flow rules changed.*system rules changed/ }).click()
  await press(tab, 'History')
  await sees(tab, 'History of the system rules')
})

test('a page without charts says why', async () => {
  await using plain = await startServer()
  const tab = await openTab(context, `${server.url}/ui/#sentinel?q=other`)
  await tab.getByRole('link', { name: /earlier calls/ }).click()
  await sees(tab, 'a fetcher is running')
  const other = await openTab(context, `${plain.url}/ui/#application?name=other&since=1h`)
  await sees(other, 'rollcall server --sentinel-store DIR')
  // A node of 0.4.0 answers this route as it does any unknown one.
  await other.route('**/metrics/history?*', (route) =>
    route.continue({ url: `${plain.url}/registry/v1/unknown` }),
  )
  await other.getByRole('link', { name: '1 day' }).click()
  await sees(other, 'Upgrade it to 0.5.0')
})
