/**
 * How a browser reaches the dashboard: tokens, proxies, many tabs, and nodes that fail.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { freePort, ROOT } from '@rollcall/runtime/testing'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'
import { startHttpProxy } from '../support/http-proxy.ts'
import { call, callJson, instanceUrl, registration } from '../support/http.ts'
import { startServer } from '../support/spawn-server.ts'
import { act, openTab, press, sees } from '../support/tab.ts'

const TOKEN = 'secret-of-the-test'
const browser = await launchChromium()
afterAll(() => browser.close())

const register = (url: string, service: string) =>
  callJson(instanceUrl(url, service, 'a'), {
    method: 'PUT',
    body: registration({ hostname: 'host-1' }),
    headers: { authorization: `Bearer ${TOKEN}` },
  })

/** Serves a node below `/tools/rollcall`, and records the requested paths. */
async function proxyTo(target: string) {
  const paths: string[] = []
  const proxy = await startHttpProxy({
    route: ({ url = '' }) => {
      paths.push(url)
      return target + url.replace('/tools/rollcall', '')
    },
  })
  return { paths, url: `${proxy}/tools/rollcall/` }
}

test('behind a token and a path prefix, the token stays in its tab and out of all addresses', async () => {
  await using server = await startServer({ args: ['--token', TOKEN] })
  await register(server.url, 'billing')
  const [context, { url, paths }] = await Promise.all([browser.newContext(), proxyTo(server.url)])
  const tab = await openTab(context, url)
  for (const [token, shown] of [
    ['wrong', 'refused this token'],
    [TOKEN, 'billing'],
  ] as const) {
    await tab.getByLabel('Token').fill(token)
    await press(tab, 'Sign in')
    await sees(tab, shown)
  }
  await tab.getByRole('link', { name: 'billing' }).click()
  await sees(tab, 'http://127.0.0.1:8080')
  await sees(await openTab(context, url), 'This node needs a token')
  expect(JSON.stringify([paths, tab.url(), await context.storageState()])).not.toContain(TOKEN)
  expect(paths.filter((path) => !path.startsWith('/tools/rollcall/'))).toEqual([])
  await press(tab, 'Sign out')
  await sees(tab, 'This node needs a token')
  for (const path of ['..%2Fmain.js', '%2Fetc/a.js', 'nothing.js']) {
    expect((await call(`${server.url}/ui/${path}`)).status).toBe(404)
  }
})

test('the pages name the principal and offer what it may do, also after a change', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-dashboard-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'access.yaml')
  const text = `principals:
  office: { networks: [127.0.0.1], policies: [keys] }
  payments: { tokens: ['sha256:${createHash('sha256').update('pay').digest('hex')}'], policies: [pay] }
policies:
  keys: [{ area: keys, prefix: '', may: read }]
  pay: [{ area: services, prefix: pay-, may: write }, { area: services, prefix: web, may: read }]
  limits: [{ area: sentinel, prefix: '', may: read }]`
  writeFileSync(file, text)
  await using server = await startServer({ args: ['--token', TOKEN, '--access', file] })
  for (const service of ['pay-api', 'web', 'hidden']) await register(server.url, service)
  const tab = await openTab(await browser.newContext(), `${server.url}/ui/`)
  const links = async () => (await tab.locator('nav a').allInnerTexts()).join().replace(/\s+/g, ' ')
  const buttons = () => tab.locator('.head button').allInnerTexts()
  await sees(tab, 'office by network')
  expect(await tab.locator('h1').innerText()).toBe('Keys')
  expect([await links(), await buttons()]).toEqual([
    'Changes,Keys 0,Leases and sessions,Manual',
    [],
  ])

  await press(tab, 'Sign in')
  await tab.getByLabel('Token').fill('pay')
  await press(tab, 'Sign in')
  await sees(tab, 'pay-api')
  expect([await links(), await tab.getByText('hidden').count()]).toEqual([
    'Services,Changes,Manual',
    0,
  ])
  await tab.goto(`${server.url}/ui/#backup`)
  await sees(tab, 'No access')
  await tab.goto(`${server.url}/ui/#machine?name=host-1`)
  expect(await act(tab, 'Drain all')).toMatch(/→ Drained 1 instance.*may not write them: web\./)
  await tab.goto(`${server.url}/ui/#instance?service=web&id=a`)
  await sees(tab, 'http://127.0.0.1:8080')
  expect(await buttons()).toEqual([])
  writeFileSync(file, text.replace('web, may: read', 'web, may: write'))
  // The hold of the machine now covers this service too.
  await sees(tab, 'Put back in service')
  await callJson(`${server.url}/registry/v1/sentinel/apps/shop/rules/flow`, {
    method: 'PUT',
    body: { rules: [{ resource: 'cart', count: 5 }] },
    headers: { authorization: `Bearer ${TOKEN}` },
  })
  writeFileSync(file, text.replace('[pay]', '[limits]'))
  await tab.getByRole('link', { name: 'Sentinel' }).click()
  await tab.getByRole('link', { name: 'shop' }).click()
  await tab.getByRole('link', { name: 'Rules' }).click()
  await sees(tab, 'At most 5 calls a second')
  expect(new Set(await tab.locator('.content button').allInnerTexts())).toEqual(
    new Set(['History']),
  )
  await press(tab, 'Sign out')
  await sees(tab, 'office by network')
})

test('seven tabs share one stream, which outlives the first tab and a restart of the node', async () => {
  await using server = await startServer({ http: `127.0.0.1:${await freePort()}` })
  const [context, { url, paths }] = await Promise.all([browser.newContext(), proxyTo(server.url)])
  const first = await openTab(context, url)
  const tabs = await Promise.all(Array.from({ length: 6 }, () => openTab(context, url)))
  await register(server.url, 'before')
  for (const tab of [first, ...tabs]) await sees(tab, 'before')
  expect(paths.filter((path) => path.endsWith('/overview'))).toHaveLength(1)
  await first.close()
  await server.kill9()
  for (const tab of tabs) await sees(tab, 'reconnects by itself')
  await using again = await startServer({ http: server.http })
  await register(again.url, 'after')
  for (const tab of tabs) {
    await sees(tab, 'after')
    expect(await tab.getByText(/before|reconnects/).count()).toBe(0)
  }
})

test('a browser without shared workers removes a lost member, and /docs leads to the manual', async () => {
  await using server = await startServer({ args: ['--id', 'n1'] })
  await using other = await startServer({ args: ['--id', 'n2', '--peers', server.http] })
  const context = await browser.newContext()
  await context.addInitScript('delete window.SharedWorker')
  const tab = await openTab(context, `${server.url}/ui#cluster`)
  await sees(tab, '2 of 2 nodes alive')
  await other.kill9()
  await press(tab, 'Remove')
  await sees(tab, 'n2 no longer counts')
  await press(tab, 'Remove')
  await sees(tab, 'Removed n2')
  await sees(tab, '1 of 1 node alive')

  await tab.goto(`${server.url}/docs`)
  expect(await tab.locator('.opblock-summary').first().innerText()).toMatch(/^PUT.*Register/s)
  for (const link of await tab.locator('.info a[href*="ui/"]').all()) {
    expect(
      (await call(new URL((await link.getAttribute('href')) ?? '', tab.url()).href)).status,
    ).toBe(200)
  }
  // These addresses are those of earlier releases.
  const manual = `${server.url}/ui/manual/docs`
  await tab.goto(`${manual}/zones.html`, { waitUntil: 'commit' })
  await tab.getByRole('link', { name: 'cluster secret' }).click()
  expect(await tab.locator(':target').innerText()).toBe('Secure a cluster')
  expect(await tab.locator('nav details[open] summary').innerText()).toBe('Operate')
  await tab.goto(`${manual}/cluster.html#when-a-majority-is-lost`, {
    waitUntil: 'commit',
  })
  await tab.waitForURL('**/operate/recovery.html#when-a-majority-is-lost')
})

test('compressed, the scripts of the first page, of the editor, of workbooks and all the rest keep their bounds', () => {
  const assets = join(ROOT, 'dist/ui/assets')
  const firstPage = readFileSync(join(assets, '../index.html'), 'utf8')
  const scripts = readdirSync(assets).filter((name) => name.endsWith('.js'))
  const bytesOf = (isCounted: (name: string) => boolean) =>
    scripts
      .filter(isCounted)
      .map((name) => gzipSync(readFileSync(join(assets, name)), { level: 3 }).length)
      .reduce((left, right) => left + right)
  // CodeMirror, and the worker with the parsers that it imports. A set also visits what is added.
  const editor = new Set(scripts.filter((name) => /^code-(?:view|worker)-/.test(name)))
  for (const name of editor) {
    const text = readFileSync(join(assets, name), 'utf8')
    for (const one of scripts) if (text.includes(one) && !firstPage.includes(one)) editor.add(one)
  }
  const isEditor = (name: string) => editor.has(name)
  expect(bytesOf((name) => firstPage.includes(name))).toBeLessThan(87_000)
  expect(bytesOf(isEditor)).toBeLessThan(171_000)
  const readsWorkbooks = (name: string) => name.startsWith('open-workbook-')
  expect(bytesOf(readsWorkbooks)).toBeLessThan(23_000)
  expect(bytesOf((name) => !isEditor(name) && !readsWorkbooks(name))).toBeLessThan(304_000)
})
