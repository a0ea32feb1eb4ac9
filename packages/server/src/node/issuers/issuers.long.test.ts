import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { silentLog, start } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { SignJWT, UnsecuredJWT } from 'jose'
import { expect, onTestFinished, test, vi } from 'vitest'
import { ChangingAccess } from '../../testing/security/access.ts'
import { newKey, TestIssuer } from '../../testing/security/issuer.ts'
import { soon } from '../../testing/soon.ts'
import { Issuers } from './issuers.ts'

const DISCOVERY = '/.well-known/openid-configuration'
const LOGOUT = 'http://schemas.openid.net/event/backchannel-logout'
const alice = { sub: 'alice' }

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-issuers-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

function setUp({ url }: TestIssuer, { folder = undefined as string | undefined, more = '' } = {}) {
  const text = `issuers: { idp: { url: '${url}', audience: [rollcall, other]${more} } }
principals: { all: { claims: [{ issuer: idp }], policies: [reader] } }`
  const [access, clock] = [new ChangingAccess(text), new FakeClock()]
  const config = { access: join(folder ?? '', 'access.yaml') }
  const issuers = new Issuers({ access, config, folder, clock, log: silentLog })
  const running = start(issuers)
  const isCached = (token: string) => !!issuers.tokens.callerOf(token, access.current, '')
  /** Returns `valid`, or the refusal. */
  const check = async (token: string) => {
    try {
      await issuers.tokens.unverified(token, access.current, '')?.verify()
      return isCached(token) ? 'valid' : 'no JWT'
    } catch (error) {
      const { code, message } = error as { code: string; message: string }
      return `${code}: ${message}`
    }
  }
  const stop = () => running[Symbol.asyncDispose]()
  return { text, access, clock, issuers, check, isCached, [Symbol.asyncDispose]: stop }
}

test('refuses tokens that are expired, unsigned, or of another audience, issuer or key', async () => {
  await using idp = await TestIssuer.start()
  await using t = setUp(idp)
  const nowS = Math.floor(t.clock.wallMs() / 1_000)
  const claims = { ...alice, iss: idp.url, aud: 'rollcall', exp: nowS + 60 }
  const stranger = await newKey('first')
  const [head, , signature] = (await idp.sign(alice)).split('.')
  const [, otherClaims] = (await idp.sign({ sub: 'bob' })).split('.')
  const withPublicKey = new SignJWT(claims).setProtectedHeader({ alg: 'HS256', kid: 'first' })
  const withOwnKey = new SignJWT(claims).setProtectedHeader({
    alg: 'ES256',
    jwk: stranger.jwk,
    jku: `${idp.url}/named`,
  })
  for (const [token, fault] of [
    [idp.sign({ ...alice, exp: nowS }), 'expired at'],
    [idp.sign({ ...alice, exp: nowS - 600 }), 'expired at'],
    [idp.sign({ ...alice, exp: undefined }), 'needs a valid claim "exp"'],
    [idp.sign({ ...alice, nbf: nowS + 61 }), 'is not valid before'],
    [idp.sign({}), 'needs a valid claim "sub"'],
    [idp.sign({ sub: 'a\nb' }), 'needs a claim "sub"'],
    [idp.sign({ sub: 7 }), '"sub"'],
    [idp.sign({ ...alice, aud: ['shop'] }), 'has the audience "shop"'],
    [idp.sign({ ...alice, aud: undefined }), 'has the audience ""'],
    [idp.sign({ ...alice, iss: `${idp.url}/` }), `has the issuer "${idp.url}/"`],
    [idp.sign({ ...alice, pad: 'x'.repeat(32_768) }), 'is longer than'],
    [idp.sign(alice, stranger), 'wrong signature'],
    [idp.sign(alice, await newKey('unknown')), 'does not publish'],
    [`${head}.${otherClaims}.${signature}`, 'wrong signature'],
    [new UnsecuredJWT(claims).encode(), 'has the algorithm "none"'],
    [withPublicKey.sign(Buffer.from(idp.jwks)), 'has the algorithm "HS256"'],
    [withOwnKey.sign(stranger.privateKey), 'does not publish'],
    [idp.sign(alice, undefined, 'logout+jwt'), 'has the type "logout+jwt"'],
    [idp.sign(alice, undefined, 'application/SecEvent+JWT'), 'has the type'],
    [idp.sign(alice, undefined, 'eat+jwt'), 'has the type'],
    [idp.sign(alice, undefined, 'oauth-id-jag+jwt'), 'has the type'],
    [idp.sign(alice, undefined, 'acme.refresh_token+jwt'), 'has the type'],
    [idp.sign({ ...alice, events: { [LOGOUT]: {} } }), 'announces a logout'],
    ['a.b.c', 'is neither a JWT'],
  ] as const) {
    const refusal = await t.check(await token)
    expect(refusal).toMatch(/^unauthenticated: /)
    expect(refusal).toContain(fault)
  }
  expect(await t.check(await idp.sign({ ...alice, aud: ['a', 'other'], nbf: nowS + 59 }))).toBe(
    'valid',
  )
  expect(idp.requests).toEqual([DISCOVERY, '/keys', '/keys'])
})

test.each(['RS256', 'PS256', 'EdDSA'])('accepts %s, also without a key id', async (alg) => {
  await using idp = await TestIssuer.start()
  const key = await newKey(undefined, alg)
  idp.keys = [...(alg === 'EdDSA' ? [await newKey(undefined, alg)] : []), key]
  await using t = setUp(idp)
  expect(await t.check(await idp.sign(alice, key))).toBe('valid')
})

test('accepts the types of access tokens and of ID tokens', async () => {
  await using idp = await TestIssuer.start()
  await using t = setUp(idp)
  const standard = ['JWT', 'JOSE', 'at+jwt', 'application/at+JWT', 'id_token+jwt']
  const ofVendors = ['access+jwt', 'access_token+jwt', 'application/vnd.acme.at+jwt', 'acme-at+jwt']
  for (const typ of [...standard, ...ofVendors])
    expect([typ, await t.check(await idp.sign(alice, undefined, typ))]).toEqual([typ, 'valid'])
})

test.each(['first', 'other', undefined])(
  'tells two issuers with one url apart by their keys, if the second has the key id %s',
  async (kid) => {
    await using idp = await TestIssuer.start()
    const [folder, key] = [newFolder(), await newKey(kid)]
    const twinWith = (keys: string) =>
      t.text.replace(
        '{ idp:',
        `{ west: { url: '${idp.url}', audience: rollcall, keys: ${keys} }, idp:`,
      )
    writeFileSync(join(folder, 'east.json'), idp.jwks)
    writeFileSync(join(folder, 'copy.json'), idp.jwks)
    writeFileSync(join(folder, 'west.json'), JSON.stringify({ keys: [key.jwk] }))
    await using t = setUp(idp, { folder, more: ', keys: east.json' })
    t.access.write(twinWith('west.json'))
    const issuerOf = async (token: Promise<string>) =>
      (await t.issuers.verify(await token, '')).issuer
    expect([await issuerOf(idp.sign(alice)), await issuerOf(idp.sign(alice, key))]).toEqual([
      'idp',
      'west',
    ])
    expect(await t.check(await idp.sign({ ...alice, exp: 1 }, key))).toMatch(/expired .* "west"/)
    const unknown = await idp.sign(alice, await newKey('unknown'))
    expect(await t.check(unknown)).toMatch(/"idp" or "west" does not publish/)

    t.access.write(twinWith('copy.json'))
    expect(await t.check(await idp.sign(alice))).toContain('matches the issuers "idp" and "west"')
  },
)

test('reports the groups of Keycloak that the file names without a path', async () => {
  await using idp = await TestIssuer.start()
  const folder = newFolder()
  writeFileSync(join(folder, 'keys.json'), idp.jwks)
  await using t = setUp(idp, { folder, more: ', keys: keys.json' })
  const risksWith = async (path: string, claim: string) => {
    t.access.write(
      t.text.replace(idp.url, idp.url + path).replace('issuer: idp', `issuer: idp, ${claim}`),
    )
    await t.issuers.settled()
    return t.issuers.risks
  }
  expect(await risksWith('/realms/main', 'groups: pay')).toEqual([
    expect.stringMatching(/group "pay" of the issuer "idp" .*"Full group path".*"\/pay"/),
  ])
  expect(await risksWith('/realms/main', 'groups: /pay')).toEqual([])
  expect(await risksWith('/realms/main', 'roles: pay')).toEqual([])
  expect(await risksWith('/dex', 'groups: pay')).toEqual([])
})

test('caches a token until it expires, and for no other token with its signature', async () => {
  await using idp = await TestIssuer.start()
  await using t = setUp(idp)
  const token = await idp.sign({ ...alice, exp: t.clock.wallMs() / 1_000 + 10 })
  expect(await t.check(token)).toBe('valid')
  expect(t.isCached(token.replace('.', '.A'))).toBe(false)
  await t.clock.advance(9_990)
  expect(t.isCached(token)).toBe(true)
  await t.clock.advance(10)
  expect(t.isCached(token)).toBe(false)
})

test('a new key is valid at once, and unknown keys cause one request a minute', async () => {
  await using idp = await TestIssuer.start()
  await using t = setUp(idp)
  const old = await idp.sign(alice)
  expect(await t.check(old)).toBe('valid')
  idp.keys.unshift(await newKey('second'))
  const many = await Promise.all(['a', 'b', 'c'].map((sub) => idp.sign({ sub })))
  expect(await Promise.all(many.map(t.check))).toEqual(['valid', 'valid', 'valid'])
  expect(t.isCached(old)).toBe(true)

  idp.keys = [await newKey('third'), ...idp.keys.slice(0, 1)]
  const newest = await idp.sign(alice)
  await t.clock.advance(59_999)
  expect(await t.check(newest)).toContain('retry in a minute')
  expect(idp.requests).toEqual([DISCOVERY, '/keys', '/keys'])
  await t.clock.advance(1)
  expect(await t.check(newest)).toBe('valid')
  expect([old, ...many].map(t.isCached)).toEqual([false, true, true, true])
})

test('notices a withdrawn key without any token', async () => {
  await using idp = await TestIssuer.start()
  await using t = setUp(idp)
  const token = await idp.sign(alice)
  expect(await t.check(token)).toBe('valid')
  idp.keys = [await newKey('first')]
  await t.clock.advance(600_000)
  await soon('the token is forgotten', () => !t.isCached(token))
  expect(await t.check(token)).toContain('wrong signature')
})

/** Runs `change` in the middle of the next check of a signature. */
function duringNextCheck(change: () => unknown): void {
  const verify = crypto.subtle.verify.bind(crypto.subtle)
  const spy = vi.spyOn(crypto.subtle, 'verify').mockImplementationOnce(async (...given) => {
    await change()
    return await verify(...given)
  })
  onTestFinished(() => spy.mockRestore())
}

test('refuses a token whose key is withdrawn while its signature is checked', async () => {
  await using idp = await TestIssuer.start()
  await using t = setUp(idp)
  await t.issuers.settled()
  const token = await idp.sign(alice)
  idp.keys = [await newKey('second')]
  duringNextCheck(async () => {
    await t.clock.advance(600_000)
    await t.issuers.settled()
  })
  expect(await t.check(token)).toContain('does not publish')
  expect(t.isCached(token)).toBe(false)
})

test('refuses a token whose audience leaves the file while its signature is checked', async () => {
  await using idp = await TestIssuer.start()
  await using t = setUp(idp)
  await t.issuers.settled()
  const token = await idp.sign(alice)
  duringNextCheck(() => t.access.write(t.text.replace('rollcall, ', '')))
  expect(await t.check(token)).toContain('has the audience')
  expect(t.isCached(token)).toBe(false)
})

test('an issuer that hangs delays only the tokens with an unknown key', async () => {
  await using idp = await TestIssuer.start()
  await using t = setUp(idp)
  await t.issuers.settled()
  idp.state = 'hanging'
  const unknown = await newKey('unknown')
  const waiting = ['a', 'b', 'c'].map(async (sub) => t.check(await idp.sign({ sub }, unknown)))
  await soon('the node asks', () => idp.requests.length === 3)
  expect(await t.check(await idp.sign(alice))).toBe('valid')
  await t.clock.advance(5_000)
  for (const refusal of await Promise.all(waiting)) expect(refusal).toMatch(/^unavailable/)
  expect(t.issuers.risks).toEqual([expect.stringMatching(/no answer within 5000 ms.*last keys/)])
})

test('keys and endpoints survive a restart while the issuer is down', async () => {
  await using idp = await TestIssuer.start()
  const options = { folder: newFolder(), more: ', client: ui' }
  {
    await using first = setUp(idp, options)
    await first.issuers.settled()
  }
  idp.state = 'hanging'
  await using t = setUp(idp, options)
  expect(await t.check(await idp.sign(alice))).toBe('valid')
  expect(t.issuers.signIns).toMatchObject([{ client: 'ui', metadata: { issuer: idp.url } }])
})

test('a node with a damaged file retries soon, and reports that it has no keys', async () => {
  await using idp = await TestIssuer.start()
  const folder = newFolder()
  {
    await using first = setUp(idp, { folder })
    await first.issuers.settled()
  }
  for (const name of readdirSync(join(folder, 'issuers')))
    writeFileSync(join(folder, 'issuers', name), '{"keys":[nu')
  idp.state = 'failing'
  await using t = setUp(idp, { folder })
  const token = await idp.sign(alice)
  expect(await t.check(token)).toMatch(/^unavailable/)
  expect(t.issuers.risks).toEqual([expect.stringMatching(/status 503.*has no keys/)])
  idp.state = 'up'
  await t.clock.advance(1_000)
  await soon('the node has keys', () => t.issuers.risks.length === 0)
  expect(await t.check(token)).toBe('valid')
})

test.each([
  [{ issuer: 'https://other.invalid' }, '"url" must be equal'],
  [{ jwks_uri: 'file:///keys' }, 'no "jwks_uri"'],
  [{ pad: 'x'.repeat(1_048_576) }, 'more than 1048576 bytes'],
])('does not use a wrong discovery document (%#)', async (metadata, problem) => {
  await using idp = await TestIssuer.start()
  idp.metadata = metadata
  await using t = setUp(idp)
  await t.issuers.settled()
  expect(t.issuers.risks).toEqual([expect.stringContaining(problem)])
  expect(idp.requests).toEqual([DISCOVERY])
})

test('follows a file of keys, keeps the last good ones, and never calls the issuer', async () => {
  await using idp = await TestIssuer.start()
  const folder = newFolder()
  await using t = setUp(idp, { folder, more: ', keys: keys.json' })
  const write = async (text: string, isRead: () => boolean) => {
    writeFileSync(join(folder, 'keys.json'), text)
    await soon('the file is read', () => {
      void t.clock.advance(200)
      return isRead()
    })
  }
  const old = await idp.sign(alice)
  expect(await t.check(old)).toMatch(/^unavailable/)
  expect(t.issuers.risks).toEqual([expect.stringContaining('keys.json is missing')])
  await write(idp.jwks, () => t.issuers.risks.length === 0)
  expect(await t.check(old)).toBe('valid')
  await write('{"keys":[{"kty":"oct","k":"AA"}]}', () => t.issuers.risks.length > 0)
  expect(await t.check(await idp.sign({ sub: 'bob' }))).toBe('valid')
  idp.keys = [await newKey('second')]
  await write(idp.jwks, () => !t.isCached(old))
  expect(await t.check(await idp.sign(alice))).toBe('valid')
  expect(idp.requests).toEqual([])
})

test('another audience in the access file ends the cached tokens', async () => {
  await using idp = await TestIssuer.start()
  await using t = setUp(idp)
  const token = await idp.sign(alice)
  expect(await t.check(token)).toBe('valid')
  t.access.write(t.text.replace('rollcall, ', ''))
  expect(t.isCached(token)).toBe(false)
  expect(await t.check(token)).toContain('has the audience')
})

test('an issuer with another url inherits neither tokens nor keys', async () => {
  await using idp = await TestIssuer.start()
  await using next = await TestIssuer.start()
  await using t = setUp(idp, { folder: newFolder() })
  const token = await idp.sign(alice)
  expect(await t.check(token)).toBe('valid')
  next.state = 'failing'
  t.access.write(t.text.replace(idp.url, next.url))
  expect(await t.check(token)).toContain('has the issuer')
  expect(await t.check(await next.sign(alice, idp.keys[0]))).toMatch(/^unavailable/)
})

test('a withdrawn key ends only its own tokens, and those of its issuer without a key id', async () => {
  await using idp = await TestIssuer.start()
  await using other = await TestIssuer.start()
  await using t = setUp(idp)
  t.access.write(
    t.text
      .replace('{ idp:', `{ other: { url: '${other.url}', audience: rollcall }, idp:`)
      .replace('[{ issuer: idp }]', '[{ issuer: idp }, { issuer: other }]'),
  )
  await t.issuers.settled()
  const [first = expect.unreachable(), second] = [idp.keys[0], await newKey('second')]
  const { kid: _, ...withoutId } = first.jwk
  const tokens = await Promise.all([
    idp.sign(alice),
    idp.sign(alice, { ...first, jwk: withoutId }),
    other.sign(alice),
  ])
  for (const token of tokens) await t.check(token)
  const cachedAtEachChange: boolean[][] = []
  t.issuers.onChange(() => cachedAtEachChange.push(tokens.map(t.isCached)))
  for (const keys of [[first], [first, second], [second]]) {
    idp.keys = keys
    await t.clock.advance(600_000)
    await t.issuers.settled()
  }
  expect(cachedAtEachChange).toEqual([
    [true, true, true],
    [false, false, true],
  ])
})

test('a reload keeps the tokens and keys of unchanged issuers, and stops asking a removed one', async () => {
  await using idp = await TestIssuer.start()
  await using other = await TestIssuer.start()
  await using t = setUp(idp)
  const token = await idp.sign(alice)
  await t.check(token)
  t.access.write(t.text.replace('{ idp:', `{ other: { url: '${other.url}', audience: a }, idp:`))
  await t.issuers.settled()
  t.access.write(t.text)
  expect([t.isCached(token), idp.requests.length, t.issuers.signIns]).toEqual([true, 2, []])
  await t.clock.advance(0)
  expect(t.clock.pending).toBe(1)
})

test('a new token removes the expired ones from the cache, at most once a minute', async () => {
  await using idp = await TestIssuer.start()
  await using t = setUp(idp)
  const startS = t.clock.wallMs() / 1_000
  const cachedAfter = async (ms: number, sub: string, lifeS: number) => {
    await t.clock.advance(ms)
    await t.check(await idp.sign({ sub, exp: startS + lifeS }))
    const subjects: unknown[] = []
    t.issuers.tokens.forget(({ claims }) => subjects.push(claims['sub']) === 0)
    return subjects
  }
  await cachedAfter(0, 'a', 60)
  await cachedAfter(0, 'b', 61)
  expect(await cachedAfter(60_000, 'c', 999)).toEqual(['b', 'c'])
  expect(await cachedAfter(59_999, 'd', 999)).toEqual(['b', 'c', 'd'])
})

test('without keys it retries with growing pauses, and with keys once a minute', async () => {
  await using idp = await TestIssuer.start()
  idp.state = 'failing'
  await using t = setUp(idp)
  const asksAfter = async (ms: number) => {
    await t.issuers.settled()
    await t.clock.advance(0)
    const { length } = idp.requests
    await t.clock.advance(ms - 1)
    await t.issuers.settled()
    expect(idp.requests).toHaveLength(length)
    await t.clock.advance(1)
    await t.issuers.settled()
    expect(idp.requests[length]).toBe(DISCOVERY)
  }
  for (const seconds of [1, 2, 4]) await asksAfter(seconds * 1_000)
  idp.state = 'up'
  await asksAfter(8_000)
  idp.state = 'failing'
  for (const seconds of [600, 60, 60]) await asksAfter(seconds * 1_000)
})

test('an issuer with a file of keys is asked only for the endpoints of its client', async () => {
  await using idp = await TestIssuer.start()
  const folder = newFolder()
  writeFileSync(join(folder, 'keys.json'), idp.jwks)
  await using t = setUp(idp, { folder, more: ', keys: keys.json, client: ui' })
  await t.issuers.settled()
  expect(t.issuers.signIns).toMatchObject([{ client: 'ui', metadata: { issuer: idp.url } }])
  idp.state = 'failing'
  await t.clock.advance(600_000)
  await t.issuers.settled()
  expect(await t.check(await idp.sign(alice))).toBe('valid')
  expect(await t.check(await idp.sign(alice, await newKey('new')))).toBe(
    'unauthenticated: The token is signed with a key that the issuer "idp" does not publish; if the key is new, ask an operator to add it to the JWKS file.',
  )
  expect(idp.requests).toEqual([DISCOVERY, DISCOVERY])
})
