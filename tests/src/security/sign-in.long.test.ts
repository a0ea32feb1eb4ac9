/**
 * People sign in at a real provider of OpenID Connect, from the dashboard and with `rollcall login`.
 *
 * @module
 */

import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { RollcallClient } from '@rollcall/client'
import { systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import type { Page } from 'playwright-core'
import { afterAll, beforeEach, expect, onTestFinished, test } from 'vitest'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'
import { startHttpProxy } from '../support/http-proxy.ts'
import { CLIENT, startIdentityProvider } from '../support/identity-provider.ts'
import { runCli, runCliJson, startCli } from '../support/run-cli.ts'
import { startServer } from '../support/spawn-server.ts'
import { flawsOf, openTab, press, sees } from '../support/tab.ts'

const ROOT_TOKEN = 'secret-of-the-test'
const SHORT_LIFETIME_S = 8
const BUTTON = 'Sign in with company'

const folder = mkdtempSync(join(tmpdir(), 'rollcall-sign-in-'))
const provider = await startIdentityProvider()
const args = ['--token', ROOT_TOKEN, '--access', join(folder, 'access.yaml')]
writeFileSync(
  join(folder, 'access.yaml'),
  `issuers:
  company: { url: '${provider.url}', audience: rollcall, client: ${CLIENT} }
principals:
  payments: { claims: [{ issuer: company, groups: payments }], policies: [agent] }`,
)
const [server, browser] = await Promise.all([startServer({ args }), launchChromium()])
const root = new RollcallClient({ servers: [server.url], token: ROOT_TOKEN })
const register = (id: string, service = 'pay-api') =>
  root.register({ service, id }, { addresses: ['http://127.0.0.1:1'], ttlMs: 600_000 })
await register('a')
beforeEach(() => {
  Object.assign(provider.settings, { lifetimeS: 600, isDown: false, knowsPeople: true })
})
afterAll(async () => {
  for (const part of [root, browser, server, provider]) await part[Symbol.asyncDispose]()
  rmSync(folder, { recursive: true })
})

const open = async (url: string) => openTab(await browser.newContext(), url, provider.url)
const renewals = () => provider.grants.filter((grant) => grant === 'refresh_token').length

async function enter(tab: Page, name: string): Promise<void> {
  await tab.getByLabel('Name').fill(name)
  await press(tab, 'Continue')
}

/** Starts `rollcall login` for a new user, and opens the address that it prints. */
async function beginLogin(...options: string[]) {
  const env = { ROLLCALL_SERVER: server.url, XDG_CONFIG_HOME: mkdtempSync(join(folder, 'home-')) }
  const login = startCli(['login', ...options], env)
  onTestFinished(() => login[Symbol.asyncDispose]())
  const url = await until('an address', () => login.stderr.find((line) => line.startsWith('http')))
  const tab = await (await browser.newContext()).newPage()
  onTestFinished(() => tab.close())
  await tab.goto(url)
  return { env, login, tab, url, file: join(env.XDG_CONFIG_HOME, 'rollcall/logins.json') }
}

async function logIn() {
  const begun = await beginLogin()
  await enter(begun.tab, 'ada')
  await begun.login.succeed()
  return begun
}

/** Sends each request to the next node, below a path prefix. */
async function balance(targets: readonly string[]): Promise<string> {
  let count = 0
  const proxy = await startHttpProxy({
    route: ({ url = '' }) => targets[count++ % targets.length] + url.replace('/tools/rollcall', ''),
  })
  return `${proxy}/tools/rollcall`
}

test('a person signs in to the dashboard, returns to the open page, and signs out', async () => {
  const page = `${server.url}/ui/#service?env=default&service=pay-api`
  const tab = await open(page)
  await press(tab, BUTTON)
  await enter(tab, 'ada')
  await sees(tab, 'ada@example.org as payments')
  await sees(tab, 'http://127.0.0.1:1')
  expect(tab.url()).toBe(page)

  await press(tab, 'Sign out')
  await sees(tab, BUTTON)
  expect(provider.grants.at(-1)).toBe('revoked')
})

test('a login that ends during an edit is renewed in a window, and the draft stays', async () => {
  provider.settings.lifetimeS = SHORT_LIFETIME_S
  const tab = await open(`${server.url}/ui/#instance?service=pay-api&id=a`)
  await press(tab, BUTTON)
  await enter(tab, 'ada')
  await press(tab, 'Change weight')
  await tab.getByRole('spinbutton').fill('42')
  provider.settings.knowsPeople = false
  await sees(tab, 'Your unsaved input returns')
  Object.assign(provider.settings, { knowsPeople: true, lifetimeS: 600 })
  // The issuer has forgotten the person too.
  await tab.context().clearCookies()

  const [window] = await Promise.all([tab.waitForEvent('popup'), press(tab, BUTTON)])
  await Promise.all([window.waitForEvent('close'), enter(window, 'ada')])
  await tab.getByRole('dialog').getByRole('button', { name: 'Change weight' }).click()

  await sees(tab, 'now has the weight 42')
})

test('rollcall login keeps the login in a private file, and commands use it', async () => {
  const { env, login, file } = await logIn()
  expect(login.stdout.join()).toContain('as "ada@example.org", with the rights of "payments"')
  expect(statSync(file).mode & 0o777).toBe(0o600)
  expect(await runCliJson(['whoami'], env)).toMatchObject({ subject: 'ada@company' })
})

test('behind a balancer, the page renews its token without a gap, outlasts the issuer, and asks again', async () => {
  // The nodes share nothing but the access file.
  await using other = await startServer({ args })
  await using client = new RollcallClient({ servers: [other.url], token: ROOT_TOKEN })
  for (const one of [root, client])
    await one.register({ service: 'web', id: 'a' }, { addresses: [], ttlMs: 600_000 })
  provider.settings.lifetimeS = SHORT_LIFETIME_S
  const page = `${await balance([server.url, other.url])}/ui/#instance?service=web&id=a`
  const tab = await open(page)
  await press(tab, BUTTON)
  await enter(tab, 'ada')
  await sees(tab, 'ada@example.org')
  await press(tab, 'Take out of service')
  const before = renewals()
  await expect.poll(renewals, { timeout: 60_000 }).toBeGreaterThan(before + 1)
  // The dialog is still open, although its token has ended.
  await tab.getByRole('dialog').getByRole('button', { name: 'Take out of service' }).click()
  await tab.locator('.outcome').waitFor()

  provider.settings.isDown = true
  await sees(tab, /Your login has ended. The issuer "company" at .* failed/)
  provider.settings.isDown = false
  await sees(tab, 'ada@example.org')

  provider.settings.knowsPeople = false
  await sees(tab, /Your login has ended. The issuer "company" has refused \(invalid_grant/)
  expect(await flawsOf(tab, 'sign-in')).toEqual([])
  provider.settings.knowsPeople = true
  await press(tab, BUTTON)
  await sees(tab, 'ada@example.org')
  expect(tab.url()).toBe(page)
})

test('the dashboard explains each refusal, and still takes a pasted token', async () => {
  const tab = await open(`${server.url}/ui/?code=a&state=b`)
  await sees(tab, 'This tab did not begin that sign-in')
  provider.settings.isDown = true
  await press(tab, BUTTON)
  await sees(tab, /The issuer "company" at .* failed/)
  provider.settings.isDown = false
  await press(tab, BUTTON)
  await press(tab, 'Cancel')
  await sees(tab, 'has refused (access_denied')
  await press(tab, BUTTON)
  await enter(tab, 'bob')
  await sees(tab, /bob.*guests/)

  // After signing out, the issuer asks for the name again.
  await Promise.all([tab.waitForEvent('load'), press(tab, 'Sign out')])
  await press(tab, BUTTON)
  await press(tab, 'Cancel')
  await tab.getByLabel('Or paste a token').fill(ROOT_TOKEN)
  await press(tab, 'Sign in')
  await sees(tab, 'root by token')
})

test('commands share each renewal, and a watch outlives its tokens until logout', async () => {
  provider.settings.lifetimeS = SHORT_LIFETIME_S
  const { env, file } = await logIn()
  const stored = () => (JSON.parse(readFileSync(file, 'utf8')) as [{ endsAtMs: number }])[0]
  await until('the token has ended', () => systemClock.wallMs() > stored().endsAtMs || undefined)
  provider.settings.lifetimeS = 600
  const before = renewals()
  await Promise.all([1, 2, 3, 4].map(() => runCliJson(['whoami'], env)))
  expect(renewals()).toBe(before + 1)
  expect((await runCli(['logout'], env)).stdout).toBe(`Signed out of ${server.url}.`)
  expect([existsSync(file), provider.grants.at(-1)]).toEqual([false, 'revoked'])
  expect((await runCli(['whoami'], env)).stderr).toContain('run "rollcall login"')

  provider.settings.lifetimeS = SHORT_LIFETIME_S
  const again = await logIn()
  await using watch = startCli(['watch', 'pay-api'], again.env)
  await expect.poll(renewals, { timeout: 60_000 }).toBeGreaterThan(before + 2)
  await register('after-renewals')
  await watch.line('the instance', (line) => line.includes('after-renewals') || undefined)
  await runCliJson(['logout'], again.env)
  await expect
    .poll(() => watch.stderr.join(), { timeout: 60_000 })
    .toContain('Your login has ended')
  expect((await watch.waitForEnd()).code).toBe(1)
})

test('rollcall login --device needs no browser on its machine', async () => {
  const { env, login, tab } = await beginLogin('--device', '--issuer', 'company')
  await press(tab, 'Confirm')
  await enter(tab, 'ada')
  expect((await login.waitForEnd()).code).toBe(0)
  expect(await runCliJson(['whoami'], env)).toMatchObject({ user: 'ada@example.org' })
})

test('rollcall login keeps nothing after a refusal or an interruption', async () => {
  const endings: [(begun: Awaited<ReturnType<typeof beginLogin>>) => unknown, RegExp][] = [
    [({ tab }) => press(tab, 'Cancel'), /has refused \(access_denied/],
    [({ tab }) => enter(tab, 'bob'), /bob.*guests/],
    [({ login }) => login.signal('SIGINT'), /was interrupted/],
  ]
  for (const [end, message] of endings) {
    const begun = await beginLogin()
    const callback = new URL(begun.url).searchParams.get('redirect_uri') ?? ''
    expect((await fetch(`${callback}?code=a&state=other`)).status).toBe(404)
    const taken = await runCli(['login', '--port', new URL(callback).port], begun.env)
    expect(taken.stderr).toContain('cannot be used (EADDRINUSE)')
    await end(begun)
    expect([(await begun.login.waitForEnd()).code, existsSync(begun.file)]).toEqual([1, false])
    expect(begun.login.stderr.at(-1)).toMatch(message)
  }
  const env = { XDG_CONFIG_HOME: folder, ROLLCALL_SERVER: server.url }
  expect((await runCli(['login', '--issuer', 'x'], env)).stderr).toContain('one of company')
  await using plain = await startServer()
  expect((await runCli(['login', '--server', plain.url], env)).stderr).toContain('has no sign-in')
})
