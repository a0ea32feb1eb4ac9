/**
 * The pages of the audit log and of the principals, on real nodes.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { systemClock } from '@rollcall/runtime'
import { freePort, temporaryFolder } from '@rollcall/runtime/testing'
import { TestIssuer } from '@rollcall/server/testing'
import type { Page } from 'playwright-core'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'
import { call, callJson, instanceUrl, registration, serviceUrl } from '../support/http.ts'
import { startServer } from '../support/spawn-server.ts'
import { clippedIn, flawsOf, openTab, press, sees } from '../support/tab.ts'

const MARKUP = '<img src=x onerror=alert(1)>\u202e'
const browser = await launchChromium()
afterAll(() => browser.close())

const hash = (token: string) => `sha256:${createHash('sha256').update(token).digest('hex')}`
const as = (token: string) => ({ authorization: `Bearer ${token}` })
const inDays = (days: number) =>
  new Date(systemClock.wallMs() + days * 86_400_000).toISOString().slice(0, 10)

function accessText(issuer: string): string {
  const teams = Array.from(
    { length: 998 },
    (_, at) => `  team-${at}: { tokens: ['${hash(`team-${at}`)}'], policies: [viewer] }`,
  )
  return `issuers:
  company: { url: '${issuer}', audience: rollcall }
principals:
  ops: { tokens: ['${hash('ops')}'], networks: [192.0.2.0/24], policies: [staff] }
  payments:
    claims: [{ issuer: company, groups: payments }]
    tokens:
      - { hash: '${hash('ci')}', name: deploy-bot, expires: ${inDays(5)} }
      - { hash: '${hash('old')}', name: laptop, expires: 2020-01-01 }
    limits: { instances: 2, keyBytes: 1MiB }
    policies: [pay]
${teams.join('\n')}
policies:
  viewer: [{ area: keys, prefix: '', may: read }]
  pay: [{ area: keys, prefix: pay/, may: write }, { area: services, prefix: pay-, may: write }]
  staff:
${['services', 'keys', 'namespaces', 'operator'].map((area) => `    - { area: ${area}, prefix: '', may: write }`).join('\n')}`
}

function put(url: string, key: string, token: string) {
  const request = { method: 'PUT', body: 'x', headers: as(token) }
  return call(`${url}/registry/v1/kv/${encodeURIComponent(key)}`, request)
}

async function signedIn(url: string, token: string): Promise<Page> {
  const tab = await openTab(await browser.newContext({ timezoneId: 'Asia/Kolkata' }), url)
  await tab.getByLabel('Token').fill(token)
  await press(tab, 'Sign in')
  await tab.locator('nav').waitFor()
  return tab
}

const rowsOf = async (tab: Page) =>
  (await tab.locator('tr[data-index]').allInnerTexts()).map((row) => row.replace(/\s+/g, ' '))

async function shows(tab: Page, ...parts: string[]): Promise<void> {
  const rows = parts.map((part) => expect.stringContaining(part) as unknown)
  await expect.poll(() => rowsOf(tab), { timeout: 30_000 }).toEqual(rows)
}

async function search(tab: Page, fields: Readonly<Record<string, string>>): Promise<void> {
  for (const [name, text] of Object.entries(fields))
    await tab.getByRole('search').getByLabel(name, { exact: true }).fill(text)
  await tab.keyboard.press('Enter')
}

async function setUp() {
  const [issuer, folder] = [await TestIssuer.start(), await temporaryFolder()]
  const file = join(folder.path, 'access.yaml')
  await writeFile(file, accessText(issuer.url))
  const env = { ROLLCALL_ACCESS: file, ROLLCALL_CLUSTER_SECRET: 'the-secret-of-this-cluster' }
  onTestFinished(async () => {
    for (const part of [issuer, folder]) await part[Symbol.asyncDispose]()
  })
  const start = async (id: string, http: string, peer: string) => {
    const node = await startServer({ http, env, args: ['--id', id, '--peers', peer] })
    onTestFinished(() => node[Symbol.asyncDispose]())
    return node
  }
  const [ofA, ofB] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`]
  const [first, second] = await Promise.all([start('a', ofA, ofB), start('b', ofB, ofA)])
  const [a, b] = [first.url, second.url]
  const alice = await issuer.sign({ sub: 'u-17', email: 'alice@example.org', groups: ['payments'] })
  for (const service of ['pay-api', 'pay-api-2']) {
    const request = { method: 'PUT', body: registration(), headers: as('ci') }
    await callJson(instanceUrl(b, service, 'web-1'), request)
  }
  const listed = () => call(serviceUrl(a, 'pay-api-2'), { headers: as('ops') })
  await expect.poll(async () => (await listed()).text, { timeout: 30_000 }).toContain('web-1')
  return { second, a, b, alice }
}

test('the audit log joins the nodes, filters by its address, and names a missing node', async () => {
  const t = await setUp()
  const { a, b } = t
  for (let at = 0; at < 101; at += 1) await put(at % 2 ? a : b, `bulk/${at}`, 'ops')
  await put(a, 'pay/limit', 'ci')
  await put(b, 'pay/limit', t.alice)
  await put(a, 'pay/limit-2', t.alice)
  await put(b, MARKUP, 'ci')
  const body = { name: 'shop', kind: 'leaf' }
  await callJson(`${a}/registry/v1/namespaces`, { method: 'POST', body, headers: as('ops') })

  const tab = await signedIn(`${a}/ui/#audit`, 'ops')
  await sees(tab, MARKUP)
  expect(await flawsOf(tab, 'audit')).toEqual([])
  expect(await clippedIn(tab)).toEqual([])
  await search(tab, { Person: 'ALICE' })
  await shows(tab, 'on a alice@example.org as payments', 'on b alice@example.org')
  expect(new URL(tab.url()).hash).toBe('#audit?person=ALICE')
  await tab.keyboard.press('ArrowDown')
  expect(await tab.locator(':focus').innerText()).toBe('alice@example.org')
  await search(tab, { Person: 'deploy-bot', Name: '<' })
  await shows(tab, `${MARKUP} forbidden needs keys:write`)

  // The visit before the sign-in has left no refusal.
  await tab.getByLabel('Result').selectOption('only refusals')
  await search(tab, { Person: '', Name: '' })
  await sees(tab, 'Refusals on all nodes')
  await tab.reload()
  await shows(tab, `${MARKUP} forbidden`)
  await tab.getByLabel('Result').selectOption('any')

  await search(tab, { Name: 'bulk/' })
  await tab.getByRole('link', { name: 'Older lines' }).first().click()
  await tab.reload()
  await shows(tab, 'bulk/0 ')
  await search(tab, { To: '2020-01-01T05:30' })
  await sees(tab, 'No line matches')
  expect(decodeURIComponent(tab.url())).toMatch(/#audit\?name=bulk\/&until=2020-01-01T00:00:00Z$/)

  for (const [page, ...rows] of [
    ['service?service=pay-api', 'instances.register pay-api env'],
    ['key?name=pay/limit', 'alice@example.org', 'by token deploy-bot'],
    ['namespaces?ns=shop', 'catalog.namespaces.create shop'],
  ]) {
    await tab.goto(`${a}/ui/#${page}`)
    await tab.locator('main').getByRole('link', { name: 'Audit log' }).click()
    await shows(tab, ...rows)
  }

  expect(await tab.getByLabel('Match').inputValue()).toBe('namespaces')
  await t.second.stop()
  await press(tab, 'Search')
  await sees(tab, /Lines may be missing\. The node b /)

  const team = await signedIn(`${a}/ui/#key?name=pay/limit`, 'team-1')
  await sees(team, 'team-1 by token')
  await sees(team, 'It last changed')
  expect(await team.getByRole('link', { name: /Audit log|Principals/ }).count()).toBe(0)
  await team.goto(`${a}/ui/#audit`)
  await sees(team, 'lets you read the area operator')
})

test('finds one of 1,000 principals by keyboard, with its rules, tokens, claims and limits', async () => {
  const t = await setUp()
  const tab = await signedIn(`${t.a}/ui/#principals`, 'ops')
  await sees(tab, 'The access file has 1,000 principals')
  await sees(tab, 'limit reached: 1')
  expect((await rowsOf(tab)).length).toBeLessThan(50)
  expect(await flawsOf(tab, 'principals')).toEqual([])
  await tab.getByLabel('Filter principals').fill('expired laptop')
  await shows(tab, 'payments 2 tokens, 1 claim')
  await tab.keyboard.press('ArrowDown')
  await tab.keyboard.press('Enter')
  await shows(tab, 'on b from 127.0.0.1', 'expired since 2020-01-0', 'keys pay/', 'services pay-')
  await sees(tab, 'issuer: company, groups: payments')
  await sees(tab, '2 of 2 instances')
  expect(await flawsOf(tab, 'principal')).toEqual([])
  await tab.locator('main').getByRole('link', { name: 'Audit log' }).click()
  await shows(tab, 'pay-api-2', 'pay-api')
})

test('without an access file, both pages say how to get one', async () => {
  await using server = await startServer()
  const tab = await openTab(await browser.newContext(), `${server.url}/ui/#audit`)
  for (const [page, advice] of [
    ['audit', '--audit-log FILE'],
    ['principals', '--access FILE'],
  ] as const) {
    await tab.goto(`${server.url}/ui/#${page}`)
    await sees(tab, advice)
    expect(await flawsOf(tab, page)).toEqual([])
    const manual = await tab.getByRole('link', { name: /^How to/ }).getAttribute('href')
    expect((await call(`${server.url}/ui/${manual}`)).status).toBe(200)
  }
})
