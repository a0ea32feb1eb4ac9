/**
 * Two people edit one key, and a token ends during an edit, in Chromium against a real node.
 *
 * @module
 */

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { RollcallClient } from '@rollcall/client'
import { temporaryFolder } from '@rollcall/runtime/testing'
import { accessText } from '@rollcall/server/testing'
import type { Page } from 'playwright-core'
import { afterAll, beforeEach, expect, test } from 'vitest'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'
import { startServer } from '../support/spawn-server.ts'
import { edit, editorOf, flawsOf, openTab, press, sees, typeValue } from '../support/tab.ts'

const ROOT_TOKEN = 'secret-of-the-test'
const RULES = [{ area: 'keys', prefix: '', may: 'write' }] as const
const POLL = { timeout: 30_000 }
const ORIGINAL = 'host: a\nport: 1\nlimit: 10\n'

const folder = await temporaryFolder()
const file = join(folder.path, 'access.yaml')
await writeAccess('ann')
const args = ['--token', ROOT_TOKEN, '--access', file]
const [server, browser] = await Promise.all([startServer({ args }), launchChromium()])
const client = new RollcallClient({ servers: [server.url], token: ROOT_TOKEN })
beforeEach(async () => {
  await client.kv.put('app.yaml', ORIGINAL)
})
afterAll(async () => {
  for (const part of [client, browser, server, folder]) await part[Symbol.asyncDispose]()
})

/** The token of Bob is `bob`. */
function writeAccess(tokenOfAnn: string): Promise<void> {
  const text = accessText({ [tokenOfAnn]: RULES, bob: RULES })
  return writeFile(file, text.replace(`"${tokenOfAnn}":`, '"ann":'))
}

const stored = async () => String((await client.kv.get('app.yaml'))?.value)

const shownIn = (tab: Page, name: string, element: string) =>
  tab.getByRole('region', { name }).locator(element).allInnerTexts()

async function signIn(tab: Page, token: string): Promise<void> {
  await tab.getByLabel('Token').fill(token)
  await press(tab, 'Sign in')
}

/** Each person has a browser of their own. */
async function openAs(token: string, page = 'key?name=app.yaml'): Promise<Page> {
  const tab = await openTab(await browser.newContext(), `${server.url}/ui/#${page}`)
  await signIn(tab, token)
  await sees(tab, 'by token')
  return tab
}

async function saveAs(token: string, value: string): Promise<void> {
  const tab = await openAs(token)
  await edit(tab, value)
  await press(tab, 'Save')
  await sees(tab, 'Saved')
}

test('changes of different lines are merged, also if they arrive during the review', async () => {
  const bob = await openAs('bob')
  await edit(bob, ORIGINAL.replace('port: 1', 'port: 2'))
  await saveAs('ann', ORIGINAL.replace('host: a', 'host: b'))

  await press(bob, 'Save')
  await sees(bob, 'Both changes are merged')
  await expect.poll(() => shownIn(bob, 'Their change', 'mark'), POLL).toEqual(['a', 'b'])
  expect(await shownIn(bob, 'Your change', 'mark')).toEqual(['1', '2'])
  await press(bob, 'Save')

  await expect.poll(stored, POLL).toBe('host: b\nport: 2\nlimit: 10\n')
})

test.each([
  ['Overwrite their lines', 'host: b\nport: 2\nlimit: 20\n'],
  ['Keep their lines', 'host: b\nport: 3\nlimit: 20\n'],
])('changes of the same line are shown, and "%s" decides', async (choice, expected) => {
  const bob = await openAs('bob')
  await press(bob, 'Edit')
  await typeValue(bob, 'host: a\nport: 2\nlimit: 20\n')
  await client.kv.put('app.yaml', 'host: b\nport: 3\nlimit: 10\n')
  await sees(bob, 'since you began to edit it')
  await press(bob, 'Review')

  await sees(bob, 'has changed the same lines')
  expect(await bob.getByRole('button', { name: 'Save' }).count()).toBe(0)
  expect(await flawsOf(bob, 'conflict')).toEqual([])
  await press(bob, choice)
  await press(bob, 'Save')

  await expect.poll(stored, POLL).toBe(expected)
})

test('a new filter of a route that a colleague has deleted is a conflict', async () => {
  const route = (id: string) => `- id: ${id}\n  filters:\n  - StripPrefix=1\n`
  const around = (middle: string) => `routes:\n${route('cart')}${middle}${route('order')}`
  await client.kv.put('app.yaml', around(route('coupon')))
  const bob = await openAs('bob')
  await edit(bob, around(`${route('coupon')}  - Retry=3\n`))
  await client.kv.put('app.yaml', around(''))

  await press(bob, 'Save')
  await sees(bob, 'so nothing was saved')

  expect(await shownIn(bob, 'Their change', 'del')).toContain('- id: coupon')
  expect(await shownIn(bob, 'The conflict', 'ins')).toContain('  - Retry=3')
  expect(await stored()).toBe(around(''))
})

test('a draft and its open dialog return after signing in again, but not for another person', async () => {
  const ann = await openAs('ann')
  await edit(ann, 'draft: of ann\n')
  await writeAccess('renewed')
  await sees(ann, 'Your unsaved input returns')
  expect(await ann.getByText('draft: of ann').filter({ visible: true }).count()).toBe(0)
  expect(await flawsOf(ann, 'sign in again')).toEqual([])
  await ann.keyboard.press('Escape')

  const question = ann.waitForEvent('dialog').then((one) => one.dismiss().then(() => one.message()))
  await signIn(ann, 'bob')
  expect(await question).toContain('belongs to another person')
  await signIn(ann, 'wrong')
  await ann.getByRole('alert').getByText(/token/).waitFor()
  await signIn(ann, 'renewed')
  await press(ann, 'Save')
  await expect.poll(stored, POLL).toBe('draft: of ann\n')

  await press(ann, 'Edit')
  await typeValue(ann, 'secret: of ann')
  await writeAccess('ann')
  ann.once('dialog', (one) => void one.accept())
  await signIn(ann, 'bob')
  await sees(ann, 'bob by token')
  await editorOf(ann).getByText('draft').waitFor()
  expect(await ann.getByText('secret').count()).toBe(0)
})
