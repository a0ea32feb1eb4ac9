import type { RegistryError } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { RECORD_BYTES, sizeOfKey } from '../catalog/index.ts'
import { Rights } from '../security/rights.ts'
import { accessText, withLimits } from '../testing/security/access.ts'
import { bytesOf, callerWith, setUpNode, type TestNode } from './testing/set-up.ts'

const VALUE = bytesOf('v')
const SIZE = sizeOfKey('pay/a', VALUE)
const keysBelow = (prefix: string) => [{ area: 'keys', prefix, may: 'write' }] as const

/** `team` may write below `pay/`, and `db` below `db/`. */
function setUp(limits: Readonly<Record<string, object>>) {
  const rules = accessText({ team: keysBelow('pay/'), db: keysBelow('db/') })
  return setUpNode({ access: withLimits(rules, limits) })
}

/** Each call of this is a new request. */
const catalogOf = (t: TestNode) => t.as('write keys pay/', 'read namespaces').catalog
const outcomeOf = (call: () => unknown) =>
  Promise.resolve()
    .then(call)
    .then(
      () => 'ok',
      ({ code, details }: RegistryError) => `${details['principal'] as string} ${code}`,
    )

test('the rate refuses the next request, but stops none halfway', async () => {
  await using t = await setUp({ team: { writesPerSecond: 1 } })
  const { kv } = catalogOf(t)
  for (const key of ['pay/a', 'pay/b']) await kv.put(key, VALUE)
  expect(await outcomeOf(() => catalogOf(t).kv.put('pay/c', VALUE))).toBe('team rate_limited')
  expect(t.planes.catalog.kv.peek('pay/c')).toBeUndefined()
})

test('a call that the rate never refuses does not free the writes that follow it', async () => {
  await using t = await setUp({ team: { writesPerSecond: 1 } })
  await catalogOf(t).kv.put('pay/a', VALUE)
  const catalog = catalogOf(t)
  await catalog.search({ ns: '', value: 'a', mode: 'exact', limit: 1 })
  expect(await outcomeOf(() => catalog.kv.put('pay/b', VALUE))).toBe('team rate_limited')
})

test('a request that has begun to write still needs room, unless it has removed something', async () => {
  await using t = await setUp({ team: { keyBytes: SIZE } })
  const { kv } = catalogOf(t)
  await kv.put('pay/a', VALUE)
  expect(await outcomeOf(() => kv.put('pay/b', VALUE))).toBe('team limit_exceeded')
  await kv.deletePrefix('pay/none')
  expect(await outcomeOf(() => kv.put('pay/b', VALUE))).toBe('ok')
})

test('a call under way reserves its room, and gives it back when it ends', async () => {
  await using t = await setUp({ team: { keyBytes: 2 * SIZE } })
  const put = (key: string, options = {}) =>
    outcomeOf(() => catalogOf(t).kv.put(key, VALUE, options))
  const atOnce = await Promise.all([put('pay/a'), put('pay/b', { ifRevision: 9 }), put('pay/c')])
  expect(atOnce).toEqual(['ok', 'undefined revision_conflict', 'team limit_exceeded'])
  expect([await put('pay/d'), await put('pay/e')]).toEqual(['ok', 'team limit_exceeded'])
})

test('a caller with several principals is charged to each for the names that it may write', async () => {
  await using t = await setUp({ team: { keyBytes: SIZE }, db: { writesPerSecond: 1 } })
  const principals = ['db', 'team']
  const rights = new Rights(
    [],
    [...t.ofPrincipals.accounts].map((one) => one.rights),
  )
  const catalog = () => t.operationsOf({ ...callerWith(), principals, rights }).catalog
  const put = (...keys: string[]) => {
    const then = keys.map((key) => ({ put: { key, value: VALUE } }))
    const compares = [{ key: 'db/read', exists: false }]
    return outcomeOf(() => catalog().txn({ compares, then, otherwise: [] }))
  }

  expect(await put('pay/a', 'db/a')).toBe('ok')
  expect(await put('db/b')).toBe('db rate_limited')
  expect(await put('pay/a')).toBe('ok')
  expect(await put('pay/b')).toBe('team limit_exceeded')
  // A lease has no name, so it concerns all of them.
  expect(await outcomeOf(() => catalog().leases.grant({ ttlMs: 60_000 }))).toBe('db rate_limited')
})

test('a write needs room for a record only in the areas whose sizes are known after the commit', async () => {
  await using t = await setUpNode()
  await t.as('write namespaces').catalog.namespaces.create('', { name: 'pay', kind: 'leaf' })
  expect(t.charged()).toStrictEqual({ writes: 1, resourceBytes: RECORD_BYTES, memory: 'data' })
  await t.planes.catalog.kv.put('a', VALUE)
  await t.as('write keys').catalog.kv.put('a', VALUE)
  expect(t.charged()).toStrictEqual({ writes: 1 })
})
