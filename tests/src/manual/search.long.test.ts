/**
 * The search and the lists of sections in Chromium, at a node and on the static site.
 *
 * @module
 */

import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { extname, join } from 'node:path'
import { ROOT, temporaryFolder } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { writeSite } from '../../../scripts/manual/write-manual.mjs'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'
import { startServer } from '../support/spawn-server.ts'
import { flawsOf, openTab, sees } from '../support/tab.ts'

const TYPES: Record<string, string> = {
  '.html': 'text/html',
  '.js': 'text/javascript',
  '.css': 'text/css',
}

/** Serves a folder below a path, and collects the requests that it cannot answer. */
async function serveBelow(path: string, folder: string) {
  const missing: string[] = []
  const server = createServer(({ url = '' }, answer) => {
    const file = url.startsWith(path) ? url.slice(path.length) || 'index.html' : 'outside'
    readFile(join(folder, file)).then(
      (bytes) => answer.setHeader('content-type', TYPES[extname(file)] ?? 'image/*').end(bytes),
      () => {
        missing.push(url)
        answer.writeHead(404).end()
      },
    )
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`, missing }
}

test('a node serves the search, which loads its text only when it is used', async () => {
  await using server = await startServer()
  await using browser = await launchChromium()
  const context = await browser.newContext()
  const loaded: (string | undefined)[] = []
  context.on('response', (answer) => {
    if (answer.url().endsWith('.json')) loaded.push(answer.headers()['content-encoding'])
  })
  const tab = await openTab(context, `${server.url}/ui/manual/docs/reference/keys.html`)
  await tab.locator('.contents a').last().click()
  expect(await tab.locator('h2:target').count()).toBe(1)
  expect(loaded).toEqual([])

  await tab.keyboard.press('/')
  await tab.keyboard.type('zzzzqq')
  await sees(tab, 'Nothing was found. Try other words.')
  expect(loaded).toEqual(['gzip'])
  await tab.getByRole('searchbox').fill('--hold <TIME>')
  await tab.getByRole('list', { name: 'Results' }).getByText('--hold <').first().waitFor()
  expect(await flawsOf(tab, 'the search')).toEqual([])
  const excerpt = tab.getByRole('list', { name: 'Results' }).getByRole('paragraph').first()
  await excerpt.click()
  await tab.keyboard.press('/')
  await tab.keyboard.type('ttl')
  expect(await tab.getByRole('searchbox').inputValue()).toBe('ttl')
  await tab.getByRole('searchbox').fill('rollcall_evictions_total')
  await tab.keyboard.press('Enter')
  await tab.waitForURL('**/reference/metrics.html#*')
  expect(await tab.locator('tr:target').innerText()).toMatch(/^rollcall_evictions_total/)
})

test('the static site works below a path, and says if its index cannot be loaded', async () => {
  await using folder = await temporaryFolder()
  await writeSite(join(ROOT, 'dist/ui'), folder.path)
  const site = await serveBelow('/team/docs/', folder.path)
  await using browser = await launchChromium()
  const tab = await openTab(await browser.newContext(), site.url)
  await tab.getByRole('link', { name: 'Manual', exact: true }).first().click()
  await tab.waitForURL('**/docs/README.html')
  expect(
    await tab.getByRole('link', { name: 'Dashboard', exact: true }).first().getAttribute('href'),
  ).toMatch(/\.html$/)

  await tab.route('**/*.json', (route) => route.fulfill({ status: 503 }))
  await tab.getByRole('searchbox').fill('back up')
  await sees(tab, /cannot be loaded.*503/)
  await tab.unrouteAll()
  await tab.getByRole('searchbox').fill('drain a machine')
  await tab.getByRole('link', { name: 'Reboot a machine' }).click()
  await tab.waitForURL(`${site.url}docs/use/services.html#reboot-a-machine`)
  expect(site.missing).toEqual([])
})
