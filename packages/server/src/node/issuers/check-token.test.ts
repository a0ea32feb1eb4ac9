import { expect, test } from 'vitest'
import { newKey, TestIssuer } from '../../testing/security/issuer.ts'
import { checkToken, issuersOf } from './check-token.ts'

const NOW_S = Date.UTC(2030, 0) / 1_000
const URL = 'https://login.test'
const issuer = { name: 'idp', url: URL, audiences: ['a', 'b'], client: undefined, keys: undefined }
const [key, other] = await Promise.all([newKey(undefined), newKey(undefined)])
const sign = (claims: object, signer = key) =>
  new TestIssuer().sign({ iss: URL, aud: 'a', sub: 'u', ...claims }, signer)
const check = (token: string, keys = [other.jwk, key.jwk]) =>
  checkToken(token, [{ issuer, keys }], NOW_S * 1_000)

const ANEW = 'get a new one from the issuer "idp"'
const subject = 'u@idp'

test.each<[object, string, object]>([
  [
    { exp: NOW_S, email: 'e' },
    `expired at 2030-01-01T00:00:00.000Z; ${ANEW}`,
    { subject, user: 'e' },
  ],
  [{ exp: -1 }, `expired at 1970-01-01T00:00:00.000Z; ${ANEW}`, { subject }],
  [{ exp: 1, sub: 'a\nb' }, `expired at 1970-01-01T00:00:01.000Z; ${ANEW}`, {}],
  [
    { nbf: 1e20 },
    'is not valid before +275760-09-13T00:00:00.000Z; check the clocks of the node and the issuer',
    { subject },
  ],
  [{ nbf: 'soon' }, 'needs a valid claim "nbf"', { subject }],
  [{ iss: 'other' }, 'needs a valid claim "iss"', { subject }],
  [
    { aud: ['é\n', 7, 'x'.repeat(300)] },
    `has the audience "??, ${'x'.repeat(196)}"; ask the issuer "idp" for one with "a" or "b"`,
    { subject },
  ],
])(
  'the refusal of a signed token names its fault and its subject (%#)',
  async (claims, fault, who) => {
    const refusal = await check(await sign(claims)).catch((error: unknown) => error)
    expect(refusal).toMatchObject({ code: 'unauthenticated', message: `The token ${fault}.` })
    expect((refusal as { details: unknown }).details).toStrictEqual(who)
  },
)

test('says so if the key of the issuer cannot be used', async () => {
  await expect(check(await sign({}), [{ ...key.jwk, x: 'AA' }])).rejects.toThrow(
    /^The token cannot be checked with the keys of the issuer "idp" \(".+"\)\.$/,
  )
})

test('accepts the algorithm Ed25519 under that name too', async () => {
  const signer = await newKey('ed', 'Ed25519')
  const token = await sign({}, signer)
  expect(issuersOf(token, [{ issuer }])).toEqual([{ issuer }])
  expect(await check(token, [signer.jwk])).toMatchObject({ issuer: 'idp', keyId: 'ed' })
})
