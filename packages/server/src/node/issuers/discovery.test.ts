import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { TestIssuer } from '../../testing/security/issuer.ts'
import { discover, fetchKeys } from './discovery.ts'

const OPTIONS = { clock: new FakeClock(), signal: new AbortController().signal }

test('the url of an issuer may end with a slash', async () => {
  await using idp = await TestIssuer.start()
  const issuer = `${idp.url}/`
  idp.metadata = { issuer }
  expect(await discover(issuer, OPTIONS)).toMatchObject({ issuer })
  expect(idp.requests).toEqual(['/.well-known/openid-configuration'])
})

test.each([
  [undefined, 'is not a discovery document.'],
  ['x'.repeat(300), `names the issuer "${'x'.repeat(256)}"; "url" must be equal to that.`],
])('refuses a document that does not name its issuer (%#)', async (issuer, problem) => {
  await using idp = await TestIssuer.start()
  idp.metadata = { issuer }
  await expect(discover(idp.url, OPTIONS)).rejects.toThrow(problem)
})

test('only an issuer on loopback may have its keys on loopback', async () => {
  await using idp = await TestIssuer.start()
  const metadata = { jwks_uri: `${idp.url}/keys` }
  await expect(fetchKeys('https://login.test', metadata, OPTIONS)).rejects.toThrow('"jwks_uri"')
  expect(idp.requests).toEqual([])
  expect(await fetchKeys(idp.url, metadata, OPTIONS)).toEqual(idp.keys.map(({ jwk }) => jwk))
})

test('reads an https:// address only with TLS, and fails as unavailable', async () => {
  await using idp = await TestIssuer.start()
  await expect(discover(idp.url.replace('http', 'https'), OPTIONS)).rejects.toMatchObject({
    code: 'unavailable',
    cause: { code: 'EPROTO' },
  })
  expect(idp.requests).toEqual([])
})
