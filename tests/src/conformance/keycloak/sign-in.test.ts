/** People sign in at a real Keycloak, from the dashboard and with `rollcall login`. */

import { mkdtemp, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { AuditLine, Identity } from '@rollcall/protocol'
import {
  freePort,
  temporaryFolder,
  until,
  type Child,
  type TemporaryFolder,
} from '@rollcall/runtime/testing'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { launchChromium } from '../../../../scripts/programs/launch-chromium.ts'
import { runCli, runCliJson, startCli } from '../../support/run-cli.ts'
import { startServer, type Server } from '../../support/spawn-server.ts'
import { openTab, press, sees } from '../../support/tab.ts'
import { startKeycloak, type Keycloak } from './keycloak.ts'
import { accessFileOfGuide, createRealm, PASSWORD, type Person } from './realm.ts'

const ROOT_TOKEN = 'the-token-of-the-operator'
const BUTTON = 'Sign in with company'
/** It may have to download and build the program. */
const START_WITHIN_MS = 900_000

let folder: TemporaryFolder
let keycloak: Keycloak
let browser: Browser
let node: Server
let issuer: string

beforeAll(async () => {
  folder = await temporaryFolder()
  keycloak = await startKeycloak()
  browser = await launchChromium()
  const http = `127.0.0.1:${await freePort()}`
  issuer = await createRealm(keycloak, `http://${http}`)
  await writeFile(join(folder.path, 'access.yaml'), accessFileOfGuide(issuer))
  node = await startNode(http)
}, START_WITHIN_MS)

afterAll(async () => {
  for (const part of [node, browser, keycloak, folder]) await part?.[Symbol.asyncDispose]()
})

function startNode(http: string): Promise<Server> {
  const args = ['--token', ROOT_TOKEN, '--access', join(folder.path, 'access.yaml')]
  return startServer({ http, args, data: join(folder.path, 'data') })
}

const asRoot = () => ({ ROLLCALL_SERVER: node.url, ROLLCALL_TOKEN: ROOT_TOKEN })
const audit = async (...filters: string[]) =>
  (await runCliJson<{ lines: AuditLine[] }>(['audit', ...filters], asRoot())).lines

async function enter(tab: Page, person: Person): Promise<void> {
  await tab.locator('#username').fill(person)
  await tab.locator('#password').fill(PASSWORD)
  await press(tab, 'Sign In')
}

const addressOf = (login: Child, at: number) =>
  until('an address', () => login.stderr.filter((line) => line.startsWith('http'))[at])

/** Starts `rollcall login` for a new user, and signs in at the address that it prints. */
async function logIn(person: Person, ...options: string[]) {
  const home = await mkdtemp(join(folder.path, 'home-'))
  const env = { ROLLCALL_SERVER: node.url, XDG_CONFIG_HOME: home }
  const login = startCli(['login', ...options], env)
  onTestFinished(() => login[Symbol.asyncDispose]())
  const context = await browser.newContext()
  // The tab may still be following redirects, and `tab.close()` can then wait for ever.
  onTestFinished(() => context.close())
  const tab = await context.newPage()
  await tab.goto(await addressOf(login, 0))
  await enter(tab, person)
  const stored = async () => {
    const text = await readFile(join(home, 'rollcall/logins.json'), 'utf8')
    return (JSON.parse(text) as [{ token: string; refreshToken: string }])[0]
  }
  return { env, login, tab, stored }
}

function kindOf(token: string): string {
  const claims = Buffer.from(token.split('.')[1] ?? '', 'base64url').toString()
  return (JSON.parse(claims) as { typ: string }).typ
}

async function askForTokens(form: Record<string, string>): Promise<Record<string, string>> {
  const request = { method: 'POST', body: new URLSearchParams(form) }
  const response = await fetch(`${issuer}/protocol/openid-connect/token`, request)
  return (await response.json()) as Record<string, string>
}

test('the dashboard signs in without a refusal, renews its token, and signs out', async () => {
  const page = `${node.url}/ui/#services?q=pay`
  const tab = await openTab(await browser.newContext(), page, issuer)
  await press(tab, BUTTON)
  await enter(tab, 'ada')
  await sees(tab, 'ada@example.org as payments')
  expect([tab.url(), await audit('--refused')]).toEqual([page, []])

  const renewal = await tab.waitForResponse((answer) => answer.url().endsWith('/token'))
  expect(renewal.status()).toBe(200)

  // Keycloak still knows the browser, and must ask again.
  await Promise.all([tab.waitForEvent('load'), press(tab, 'Sign out')])
  await press(tab, BUTTON)
  await tab.locator('#password').waitFor()
})

test('a login is renewed, outlasts a restart of the node, and is revoked at the end', async () => {
  const { env, login, stored } = await logIn('ada')
  await login.succeed()
  const first = await stored()
  expect(kindOf(first.refreshToken)).toBe('Offline')

  await node.stop()
  node = await startNode(node.http)
  await until('the token is renewed', async () => {
    expect(await runCliJson(['whoami'], env)).toMatchObject({ user: 'ada@example.org' })
    return (await stored()).token !== first.token || undefined
  })

  const { refreshToken: refresh_token } = await stored()
  await runCliJson(['logout'], env)
  const form = { grant_type: 'refresh_token', client_id: 'rollcall-people', refresh_token }
  expect(await askForTokens(form)).toMatchObject({ error: 'invalid_grant' })
})

test('a member of /hr/payments does not get the rights of /payments', async () => {
  const { login } = await logIn('hank')
  expect((await login.waitForEnd()).code).toBe(1)
  expect(login.stderr.at(-1)).toContain('has the groups "/hr/payments"')
})

test('the audit log names a person with an unverified address by their user name', async () => {
  const { env, login } = await logIn('mallory')
  await login.succeed()
  await runCli(['kv', 'put', 'salaries', 'x'], env)
  const lines = await audit('--person', 'mallory')
  expect(lines.at(-1)).toMatchObject({ user: 'mallory', name: 'salaries' })
  expect(await audit('--person', 'ceo')).toEqual([])
})

test('a person without the role offline_access enters the password once', async () => {
  const { login, stored } = await logIn('olga')
  await login.succeed()
  expect(kindOf((await stored()).refreshToken)).toBe('Refresh')
})

test.each([
  ['ada', 1],
  ['olga', 2],
] as const)('%s signs in on another device, with %i codes', async (person, codes) => {
  const { env, login, tab } = await logIn(person, '--device')
  await press(tab, 'Yes')
  if (codes > 1) {
    await tab.goto(await addressOf(login, 1))
    await press(tab, 'Yes')
  }
  await login.succeed()
  expect((await runCliJson<Identity>(['whoami'], env)).user).toBe(`${person}@example.org`)
})

test('the tokens of another application of the realm are refused', async () => {
  const form = { grant_type: 'password', client_id: 'wiki', username: 'ada', password: PASSWORD }
  const tokens = await askForTokens({ ...form, scope: 'openid groups' })
  for (const name of ['access_token', 'id_token']) {
    const env = { ROLLCALL_SERVER: node.url, ROLLCALL_TOKEN: tokens[name] ?? '' }
    expect((await runCli(['whoami'], env)).stderr).toContain('has the audience')
  }
})

test('doctor accepts the file of the guide, and reports a group without its path', async () => {
  const doctor = async () => (await runCli(['doctor'], asRoot())).stdout
  expect(await doctor()).not.toContain('issuer')
  const text = accessFileOfGuide(issuer).replace('/payments', 'payments')
  await writeFile(join(folder.path, 'access.yaml'), text)
  await expect.poll(doctor, { timeout: 30_000 }).toContain('Full group path')
  expect(node.stderr.join()).toContain('Full group path')
})
