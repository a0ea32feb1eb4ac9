import { describe, expect, test, vi } from 'vitest'
import { pause, systemClock } from '@rollcall/runtime'
import { CurrentLogin } from './current-login.ts'
import { loginOf, type Login } from './login.ts'

const issuer = { name: 'company', url: 'https://a.example', client: 'ui', audiences: ['rollcall'] }
const jwt = (claims: object) =>
  `e30.${Buffer.from(JSON.stringify(claims)).toString('base64url')}.c2ln`
const token = (aud: unknown, name = 'Zoë???') => jwt({ aud, name, iat: 5_000, exp: 5_100 })

describe('loginOf', () => {
  test('prefers the access token, and counts its lifetime on the own clock', () => {
    const tokens = { access_token: token(['x', 'rollcall']), id_token: token('rollcall') }
    expect(loginOf(issuer, tokens, 1_000)).toMatchObject({
      token: tokens.access_token,
      renewAtMs: 71_000,
      endsAtMs: 99_000,
    })
  })

  test.each([
    ['expires_in, on a wrong clock', { expires_in: 3_600, nowS: 0 }, 3_600],
    [
      'the own clock, if expires_in is that of another token',
      { expires_in: 5_000, nowS: 10_000 },
      3_600,
    ],
    [
      'the own clock, if the access token expires much earlier',
      { expires_in: 300, nowS: 10_000 },
      3_600,
    ],
    ['the own clock, without expires_in', { nowS: 10_000 }, 3_600],
    ['iat, if the own clock is far ahead', { nowS: 13_500 }, 3_900],
  ])('finds the end of a token that is dated back by %s', (_how, { nowS, ...more }, lifetimeS) => {
    const id_token = jwt({ aud: 'rollcall', iat: 9_700, exp: 13_600 })
    const { endsAtMs } = loginOf(
      issuer,
      { access_token: 'opaque', id_token, ...more },
      nowS * 1_000,
    )
    expect(endsAtMs).toBe((nowS + lifetimeS - 2) * 1_000)
  })

  test('always limits the lifetime of an access token to expires_in', () => {
    const tokens = { access_token: token('rollcall'), expires_in: 10 }
    expect(loginOf(issuer, tokens, 0).endsAtMs).toBe(8_000)
  })

  test.each(['opaque', 'a.b.c', 'a.bnVsbA.c', token('other')])(
    'takes the ID token in place of %s, or names the audience',
    (unusable) => {
      const tokens = { access_token: unusable, id_token: token('rollcall') }
      expect(loginOf(issuer, tokens, 0).token).toBe(tokens.id_token)
      expect(() => loginOf(issuer, { ...tokens, id_token: token('ui') }, 0)).toThrow(
        'sent no JWT for the audience "rollcall"',
      )
    },
  )
})

describe('CurrentLogin', () => {
  function setUp() {
    const time = { ms: 0 }
    const renew = vi.fn<() => Promise<Login>>()
    const first = { issuer, token: 'first', renewAtMs: 70_000, endsAtMs: 100_000 }
    const next = { issuer, token: 'next', renewAtMs: 200_000, endsAtMs: 300_000 }
    return { time, renew, next, login: new CurrentLogin(first, { renew, wallMs: () => time.ms }) }
  }

  test('renews once for all callers, who wait only if the token has ended', async () => {
    const { time, renew, next, login } = setUp()
    let answer = (_login: Login) => {}
    renew.mockReturnValue(new Promise((resolve) => (answer = resolve)))
    expect([await login.token(), renew.mock.calls.length]).toEqual(['first', 0])
    time.ms = 70_000
    expect([await login.token(), renew.mock.calls.length]).toEqual(['first', 1])
    time.ms = 100_000
    const waiting = Promise.all([login.token(), login.token()])
    answer(next)
    expect([await waiting, renew.mock.calls.length]).toEqual([['next', 'next'], 1])
  })

  test('keeps a valid token while the issuer fails, and asks again after a pause', async () => {
    const { time, renew, next, login } = setUp()
    renew.mockRejectedValueOnce(new Error('down')).mockResolvedValue(next)
    time.ms = 99_000
    expect(await login.token()).toBe('first')
    await pause(systemClock, 0)
    time.ms = 100_000
    await expect(login.token()).rejects.toThrow('down')
    time.ms = 102_000
    expect(await login.token()).toBe('next')
  })
})
