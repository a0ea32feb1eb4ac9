import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { Issuer } from '../../security/index.ts'
import { KeptKeys } from './kept-keys.ts'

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
