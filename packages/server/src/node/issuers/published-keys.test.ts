import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { Issuer } from '../../security/index.ts'
import { KeptKeys, keySetOf, withdrawnIds } from './published-keys.ts'

const key = (kid: string, x = 'x') => ({ kty: 'EC', kid, x })
const many = (length: number) => ({ keys: Array.from({ length }, (_, at) => key(`k${at}`)) })

test('takes up to 256 asymmetric keys, and skips other entries', () => {
  const keys = [{ kty: 'RSA' }, { kty: 'EC' }, { kty: 'OKP' }]
  expect(keySetOf({ keys: [null, { kty: 'oct' }, ...keys] }, 'a')).toEqual(keys)
  expect(keySetOf(many(256), 'a')).toHaveLength(256)
})

test.each([
  [null, 'is not a JWKS with a key of the type RSA, EC or OKP.'],
  [{ keys: key('a') }, 'is not a JWKS'],
  [{ keys: [] }, 'is not a JWKS'],
  [many(257), 'has more than 256 keys.'],
  [{ keys: [key('a'), { ...key('b'), d: 'd' }] }, 'has a private key'],
])('refuses a document that cannot be used (%#)', (document, problem) => {
  expect(() => keySetOf(document, 'The file')).toThrow(`The file ${problem}`)
})

test('a key is withdrawn if it is gone, or if its id has another key', () => {
  const later = [key('new'), key('kept'), key('replaced', 'y')]
  const withdrawn = withdrawnIds([key('kept'), key('gone'), key('replaced')], later)
  expect([...withdrawn]).toEqual(['gone', 'replaced'])
})

const URL = 'https://login.test'
const ISSUER: Issuer = { name: 'idp', url: URL, audiences: [], client: undefined, keys: undefined }
const PUBLISHED = { keys: [{ kty: 'EC' }], metadata: { issuer: URL } }

function setUp() {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-kept-keys-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const open = (change: Partial<Issuer> = {}) => new KeptKeys(folder, { ...ISSUER, ...change })
  return { open, issuers: join(folder, 'issuers') }
}

test('an issuer finds its keys again under another name, but not with another source', async () => {
  const { open } = setUp()
  await open().write(PUBLISHED)
  const changes = [{ name: 'new' }, { url: `${URL}/a` }, { keys: 'keys.json' }]
  const found = await Promise.all(changes.map((change) => open(change).read()))
  expect(found).toEqual([PUBLISHED, undefined, undefined])
})

test('writes a private file, and only when its content changes', async () => {
  const { open, issuers } = setUp()
  const [first, restarted] = [open(), open()]
  await first.write(PUBLISHED)
  const names = readdirSync(issuers)
  expect(names).toEqual([expect.stringMatching(/^[\da-f]{32}\.json$/)])
  const paths = [issuers, join(issuers, ...names)]
  expect(paths.map((path) => statSync(path).mode & 0o777)).toEqual([0o700, 0o600])
  await restarted.read()
  rmSync(join(issuers, ...names))
  for (const kept of [first, restarted]) await kept.write(PUBLISHED)
  expect(readdirSync(issuers)).toEqual([])
  await first.write({ ...PUBLISHED, metadata: undefined })
  expect(readdirSync(issuers)).toEqual(names)
})

test('reports a failed write until one succeeds', async () => {
  const { open, issuers } = setUp()
  const kept = open()
  writeFileSync(issuers, '')
  await kept.write(PUBLISHED)
  expect(kept.problem).toMatch(/^Cannot write .*\.json \(EEXIST\); check the disk/)
  rmSync(issuers)
  await kept.write(PUBLISHED)
  expect([kept.problem, await open().read()]).toEqual([undefined, PUBLISHED])
})
