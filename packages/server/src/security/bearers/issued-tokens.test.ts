import { RegistryError } from '@rollcall/protocol'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test, vi } from 'vitest'
import { accessText, ChangingAccess } from '../../testing/security/access.ts'
import { thrownBy } from '../../testing/thrown.ts'
import { parseAccessFile } from '../file/access-file.ts'
import { IssuedTokens, type IssuedTokensOptions } from './issued-tokens.ts'

const IDP = { url: 'https://login.test' }
const TOKEN = 'head.claims.signature-of-pay'
const address = '10.0.0.5'

/** Every token is valid for a second, and has the group `pay`. Its head is the id of its key. */
function setUp() {
  const clock = new FakeClock(0)
  const access = new ChangingAccess(accessText({ pay: [] }, IDP))
  const claims = { sub: 'u', groups: 'pay' }
  const verify = vi.fn<IssuedTokensOptions['verify']>((token) =>
    Promise.resolve({ issuer: 'idp', keyId: token.split('.', 1)[0], claims, endsAtMs: 1_000 }),
  )
  const tokens = new IssuedTokens({ verify, clock })
  const add = (token: string) => tokens.unverified(token, access.current, address)?.verify()
  const callerOf = (token: string) => tokens.callerOf(token, access.current, address)
  return { clock, access, verify, tokens, add, callerOf, has: (token: string) => !!callerOf(token) }
}

test('a verified token identifies its caller until it expires', async () => {
  const { clock, access, add, callerOf, has } = setUp()
  expect(has(TOKEN)).toBe(false)
  await add(TOKEN)
  clock.advanceNow(999)
  expect(callerOf(TOKEN)).toEqual({
    principal: 'pay',
    principals: ['pay'],
    by: 'token',
    rights: access.current.principals.get('pay')?.rights,
    address,
    subject: expect.objectContaining({ id: 'u@idp' }) as unknown,
    endsAtMs: 1_000,
  })
  expect(callerOf(TOKEN)?.subject).toBe(callerOf(TOKEN)?.subject)
  expect([has(`other${TOKEN}`), has('a.b.c')]).toEqual([false, false])
  clock.advanceNow(1)
  expect(has(TOKEN)).toBe(false)
})

test.each([
  ['ab.cd.ef', true],
  ['a-_.b-_.', true],
  ['a.b', false],
  ['a.b.c.d', false],
  ['a..c', false],
  ['a.b.c=', false],
])('the unknown token %s may be one of an issuer: %s', (token, mayBe) => {
  const { tokens, access } = setUp()
  expect(tokens.unverified(token, access.current, address) !== undefined).toBe(mayBe)
  const withoutIssuers = parseAccessFile('a', 'principals: {}')
  expect(tokens.unverified(token, withoutIssuers, address)).toBeUndefined()
})

test('a caller that cannot wait for the check is told to retry', () => {
  const { tokens, access } = setUp()
  expect(tokens.unverified(TOKEN, access.current, address)).toMatchObject({
    code: 'unavailable',
    message: 'The node has not verified the token yet; retry.',
    details: { address },
  })
  expect(tokens.unverified(TOKEN, access.current, undefined)?.details).toStrictEqual({})
})

test('requests with the same new token share one check, and a refusal is not kept', async () => {
  const { verify, add, has } = setUp()
  verify.mockRejectedValueOnce(new RegistryError('unavailable', 'No keys.'))
  const ends = await Promise.allSettled([add(TOKEN), add(TOKEN)])
  expect(ends.map(({ status }) => status)).toEqual(['rejected', 'rejected'])
  expect(verify.mock.calls).toEqual([[TOKEN, address]])
  expect(has(TOKEN)).toBe(false)
  await add(TOKEN)
  expect(has(TOKEN)).toBe(true)
})

test('a reload matches a verified token again, and a hash in the file comes first', async () => {
  const { access, add, callerOf, has } = setUp()
  await add(TOKEN)
  expect(has(TOKEN)).toBe(true)
  access.write(accessText({ shop: [] }, IDP))
  expect(thrownBy(() => callerOf(TOKEN))).toMatchObject({
    code: 'forbidden',
    details: { groups: ['pay'], address },
  })
  access.write(accessText({ pay: [], [TOKEN]: [] }, IDP))
  expect(has(TOKEN)).toBe(false)
})

test('forgets only the tokens that have become obsolete', async () => {
  const { tokens, add, has } = setUp()
  const all = ['old.a.a', 'new.b.b']
  await Promise.all(all.map(async (token) => add(token)))
  tokens.forget(({ keyId }) => keyId === 'old')
  expect(all.map(has)).toEqual([false, true])
})

test('keeps 32 MiB of tokens, and then drops the oldest ones', async () => {
  const { add, has } = setUp()
  const large = (end: string) => `h.c.${end.padStart(8 * 2 ** 20 - 4, 's')}`
  const all = ['a', 'b', 'c', 'd', 'e'].map(large)
  for (const at of [0, 1, 2, 3, 0]) await add(all[at] ?? '')
  expect(all.map(has)).toEqual([true, true, true, true, false])
  await add(all[4] ?? '')
  expect(all.map(has)).toEqual([true, false, true, true, true])
})
