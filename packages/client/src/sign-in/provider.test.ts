/** Signs in at scripted issuers, which behave as the documents of real ones say. */

import { systemClock } from '@rollcall/runtime'
import { StandIn } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { isLogin, type Login } from './login.ts'
import { Provider, type BeginOptions } from './provider.ts'

type Asked = Readonly<Partial<Record<string, string>>>

interface Behaviour {
  /** `scope` in the access file. */
  readonly scope?: string
  /** Returns the error with which the issuer sends the browser back. */
  readonly refusesVisit?: (asked: Asked) => string | false
  /** The same for the token endpoint. It gets the parameters of the last visit, or of the renewal. */
  readonly refusesGrant?: (asked: Asked) => string | false
  readonly renews?: (asked: Asked) => boolean
}

const ALL = 'openid profile email groups offline_access'
const has = ({ scope = '' }: Asked, name: string) => scope.split(' ').includes(name)

async function setUp({ scope, refusesVisit, refusesGrant, renews = () => true }: Behaviour) {
  const visits: Asked[] = []
  const answerTo = (path: string, form: Asked): object => {
    if (path === '/token') return tokensFor(form['refresh_token'] ? form : (visits.at(-1) ?? {}))
    const { url } = server
    if (path === '/device') {
      const code = { device_code: 'd', user_code: `${visits.push(form)}`, verification_uri: url }
      return { ...code, expires_in: 60, interval: 0.001 }
    }
    return {
      issuer: url,
      authorization_endpoint: `${url}/authorize`,
      token_endpoint: `${url}/token`,
      device_authorization_endpoint: `${url}/device`,
      scopes_supported: ALL.split(' '),
    }
  }
  const tokensFor = (asked: Asked): object => {
    const error = refusesGrant?.(asked)
    if (error) return { error }
    const claims = JSON.stringify({ aud: 'rollcall', exp: systemClock.wallMs() / 1_000 + 600 })
    const access_token = `e30.${Buffer.from(claims).toString('base64url')}.c2ln`
    return { token_type: 'Bearer', access_token, ...(renews(asked) && { refresh_token: 'r' }) }
  }
  const server = await StandIn.open(({ path, body = '' }, response) => {
    const form = new URLSearchParams(Buffer.from(body as Uint8Array).toString())
    const answer = answerTo(path, Object.fromEntries(form))
    response.writeHead('error' in answer ? 400 : 200, { 'content-type': 'application/json' })
    response.end(JSON.stringify(answer))
  })
  onTestFinished(() => server[Symbol.asyncDispose]())
  const issuer = { name: 'idp', url: server.url, client: 'ui', audiences: ['rollcall'] }
  const provider = await Provider.discover({ ...issuer, ...(scope && { scope }) })

  /** Acts as the browser. */
  async function signIn(options: Partial<BeginOptions> = { isOffline: true }): Promise<Login> {
    const redirectUri = 'http://127.0.0.1/callback'
    let visit = await provider.begin({ redirectUri, ...options })
    for (;;) {
      const asked = Object.fromEntries(new URL(visit.url).searchParams)
      visits.push(asked)
      const error = refusesVisit?.(asked)
      const query = `${error ? `error=${error}` : 'code=c'}&state=${asked['state']}`
      const next = await provider.finish(new URL(`${redirectUri}?${query}`), visit.attempt)
      if (isLogin(next)) return next
      visit = next
    }
  }
  return { provider, signIn, visits, prompts: () => visits.map(({ prompt }) => prompt) }
}

test.each([
  [[], ALL],
  [['groups'], 'openid profile email offline_access'],
  [['offline_access'], 'openid profile email groups'],
  [['groups', 'offline_access'], 'openid profile email'],
  [['email'], 'openid'],
])('a client that may not ask for %j signs in with "%s"', async (refused, scope) => {
  const t = await setUp({
    refusesVisit: (asked) => refused.some((name) => has(asked, name)) && 'invalid_scope',
  })
  await t.signIn({ isOffline: true, asksAgain: true })
  expect(t.visits.at(-1)).toMatchObject({ scope, prompt: 'login' })
  expect(new Set(t.visits.map(({ state }) => state)).size).toBe(t.visits.length)
})

test('a person who may not have offline access signs in without it, also on another device', async () => {
  const t = await setUp({ refusesGrant: (asked) => has(asked, 'offline_access') && 'not_allowed' })
  await t.signIn()
  const codes: string[] = []
  await t.provider.byDevice(({ code }) => codes.push(code), new AbortController().signal)
  const fewer = 'openid profile email groups'
  expect(t.visits.map(({ scope }) => scope)).toEqual([ALL, fewer, ALL, fewer])
  expect(codes).toEqual(['3', '4'])
})

test('of the scopes in the access file, only offline access is given up', async () => {
  const scope = 'openid groups offline_access'
  const t = await setUp({ scope, refusesVisit: () => 'invalid_scope' })
  await expect(t.signIn()).rejects.toThrow('has refused (invalid_scope)')
  expect(t.visits.map((asked) => asked['scope'])).toEqual([scope, 'openid groups'])
})

test('another refusal causes no further visit', async () => {
  const t = await setUp({ refusesVisit: () => 'access_denied' })
  await expect(t.signIn()).rejects.toThrow('has refused (access_denied)')
  expect(t.visits).toHaveLength(1)
})

test('an issuer like Entra ID gets no prompt for consent, and the scope with a renewal', async () => {
  const t = await setUp({
    scope: 'openid api://ui/calls offline_access',
    refusesVisit: ({ prompt = 'login' }) => prompt !== 'login' && 'invalid_request',
    refusesGrant: ({ scope }) => scope === undefined && 'invalid_request',
  })
  await t.signIn()
  await t.signIn({ asksAgain: true })
  expect(t.prompts()).toEqual([undefined, 'login'])
  expect(await t.provider.renew('r')).toMatchObject({ refreshToken: 'r' })
})

test.each<[string, Behaviour, string | undefined]>([
  ['then sends one', { renews: ({ prompt }) => prompt === 'consent' }, 'r'],
  ['never sends one', { renews: () => false }, undefined],
  [
    'refuses that',
    { renews: () => false, refusesVisit: ({ prompt }) => prompt === 'consent' && 'access_denied' },
    undefined,
  ],
])(
  'without a refresh token, it asks once for consent; the issuer %s',
  async (_what, behaviour, refreshToken) => {
    const t = await setUp(behaviour)
    expect((await t.signIn()).refreshToken).toBe(refreshToken)
    expect(t.prompts()).toEqual([undefined, 'consent'])
  },
)
