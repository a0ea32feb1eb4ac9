import { RegistryError } from '@rollcall/protocol/errors'
import { expect, test, vi } from 'vitest'
import { gathered } from '../../testing/catalog/backup-files.ts'
import { setUpCatalog, type CatalogHarness } from '../../testing/catalog/catalog-harness.ts'
import { recordingLog } from '../../testing/observers/recording-log.ts'
import { lastingContent } from '../backup/lasting-content.ts'
import { writeBackup } from '../backup/write-backup.ts'
import type { Catalog } from '../catalog.ts'
import { HISTORY_LIMITS, KV_LIMITS } from '../limits.ts'
import { unpackValue } from '../view/packed-value.ts'

const bytes = (text: string) => Buffer.from(text)
const large = (letter: string) => Buffer.alloc(KV_LIMITS.valueBytes, letter)
const put = (key: string, text: string) => ({ put: { key, value: bytes(text) } })

/** The start of each value with its principal, the newest first. */
function story({ kvHistory }: Catalog, key: string): string[] {
  return kvHistory.of(key).versions.map(({ value, bytes: length, principal }) => {
    const absent = length === undefined ? 'deleted' : 'lost'
    const text =
      value === undefined ? absent : Buffer.from(unpackValue(value)).toString('utf8', 0, 3)
    return principal === undefined ? text : `${text} by ${principal}`
  })
}

async function records({ engine, clock }: CatalogHarness): Promise<number> {
  await clock.advance(0)
  const { entries } = await engine.range({ prefix: 'v/', limit: 10_000 })
  return entries.filter(({ key }) => !key.startsWith('v/!')).length
}

test('each way of writing stores its version in the same revision', async () => {
  await using t = await setUpCatalog()
  const { catalog } = t
  const { kv, kvHistory } = catalog
  const first = await kv.put('c/a', bytes('old'))
  await kvHistory.keep('c/', 10)
  const idempotency = { key: 'once', request: 'r' }
  const written = [
    first,
    await kv.put('c/a', bytes('1'), { principal: 'ann', idempotency }),
    await kv.delete('c/a', { principal: 'bob' }),
    await kv.put('c/a', bytes(''), { check: () => {} }),
    await catalog.txn(
      {
        compares: [{ key: 'c/a', exists: false }],
        then: [put('c/a', 'no')],
        otherwise: [put('c/a', '3'), { delete: { key: 'c/none' } }],
      },
      { principal: 'cy' },
    ),
    await kv.deletePrefix('c', { principal: 'di' }),
  ]
  await kv.put('c/a', bytes('1'), { principal: 'ann', idempotency })
  await expect(kv.put('c/a', bytes('no'), { ifRevision: 1 })).rejects.toMatchObject({
    details: { actual: 0 },
  })
  expect(story(catalog, 'c/a').join()).toBe('deleted by di,3 by cy,,deleted by bob,1 by ann,old')
  const { versions } = kvHistory.of('c/a')
  expect(versions.map(({ revision }) => revision)).toEqual(
    written.map(({ revision }) => revision).reverse(),
  )
  expect([versions[0]?.atMs, versions[5]?.atMs]).toEqual([t.clock.wallMs(), undefined])
  expect([await records(t), kv.list({ prefix: '', limit: 9 }).entries]).toEqual([6, []])
})

test('other keys, excluded prefixes and values with a lease get no record', async () => {
  await using t = await setUpCatalog()
  const { kv, kvHistory, leases } = t.catalog
  await kvHistory.keep('c/', 3)
  await kvHistory.keep('c/secret/', 0)
  const { id: lease } = await leases.grant({ ttlMs: 60_000 })
  for (const text of ['1', '2']) {
    await kv.put('other', bytes(text))
    await kv.put('c/secret/a', bytes(text))
    await kv.put('c/here', bytes(text), { lease })
  }
  await kv.deletePrefix('c/')
  expect(await records(t)).toBe(0)
})

test('nodes that write one key at once, with old views, lose no version', async () => {
  await using t = await setUpCatalog()
  await using other = await t.another('n2')
  await t.catalog.kv.put('a', bytes('old'))
  await t.catalog.kvHistory.keep('', 20)
  await t.clock.advance(0)
  t.engine.pauseWatches()
  const writes = ['0', '1', '2', '3', '4', '5'].map((text, at) =>
    (at % 2 === 0 ? t : other).catalog.kv.put('a', bytes(text)),
  )
  await t.clock.advance(0)
  t.engine.resumeWatches()
  await Promise.all(writes)
  expect(await records(t)).toBe(7)
  for (const { catalog } of [t, other]) expect(story(catalog, 'a').join()).toBe('5,4,3,2,1,0,old')
})

test('a value from a node that knows no history is saved by the next change', async () => {
  await using t = await setUpCatalog()
  await t.catalog.kvHistory.keep('', 5)
  await t.catalog.kv.put('a', bytes('1'), { principal: 'ann' })
  await t.engine.commit({ compares: [], then: [{ kind: 'put', key: 'k/a', value: bytes('2') }] })
  await t.clock.advance(0)
  expect(story(t.catalog, 'a')).toEqual(['2', '1 by ann'])
  await t.catalog.kv.delete('a')
  expect(story(t.catalog, 'a')).toEqual(['deleted', '2', '1 by ann'])
})

test('a key keeps the chosen number of versions, and equal values count once', async () => {
  await using t = await setUpCatalog()
  const { kv, kvHistory } = t.catalog
  await kvHistory.keep('a', 2)
  for (const text of '12344444') await kv.put('a', bytes(text))
  expect([await records(t), story(t.catalog, 'a')]).toEqual([3, ['4', '3', '2']])
  await kvHistory.keep('a', 1)
  expect(await records(t)).toBe(2)
  await kvHistory.forget('a')
  expect([await records(t), kvHistory.retention().bytes]).toEqual([0, 0])
})

test('the largest values and commits succeed, and their values can be restored', async () => {
  await using t = await setUpCatalog()
  const { catalog } = t
  await catalog.kv.put('big', large('a'))
  await catalog.kvHistory.keep('', 5)
  await catalog.kv.put('big', large('b'), { principal: 'ann' })
  await catalog.kv.put('big', large('c'), { principal: 'bob' })
  expect(story(catalog, 'big')).toEqual(['ccc by bob', 'bbb by ann', 'aaa'])
  const then = Array.from({ length: 4_000 }, (_, at) => put(`many/${at}`, 'x'.repeat(150)))
  await catalog.txn({ compares: [], then, otherwise: [] })
  expect(await catalog.kv.deletePrefix('many/')).toMatchObject({ deleted: 4_000 })
  for (const key of ['many/0', 'many/3999']) expect(story(catalog, key)).toEqual(['deleted', 'xxx'])
})

test('a full history drops its oldest versions, and a full engine still deletes', async () => {
  await using t = await setUpCatalog()
  const { kv, kvHistory } = t.catalog
  await kvHistory.keep('', 100)
  for (const text of '12') await kv.put('first', bytes(text))
  for (let at = 0; at < 70; at += 1) await kv.put('big', large(String(10 + at)))
  await t.clock.advance(0)
  expect(kvHistory.retention().bytes).toBeLessThanOrEqual(HISTORY_LIMITS.bytes)
  expect(story(t.catalog, 'first')).toEqual(['2'])
  expect(story(t.catalog, 'big').slice(0, 2)).toEqual(['797', '787'])
  vi.spyOn(t.engine, 'commit').mockRejectedValueOnce(new RegistryError('engine_full', 'Full.'))
  await kv.delete('first')
  expect(kv.get('first')).toBeUndefined()
})

test.each([
  { how: 'to one key', hr: 'hr', pay: 'pay', key: 'pay/big' },
  { how: 'to many keys', hr: 'hr', pay: 'pay', key: 'pay#/big' },
  { how: 'beside versions without a principal', pay: 'pay', key: 'pay#/big' },
  { how: 'without principals', key: 'pay/#' },
])('the largest user of a full history pays first: $how', async ({ hr, pay, key }) => {
  await using t = await setUpCatalog({ hasPrincipals: true })
  const { kv, kvHistory, sentinelRules } = t.catalog
  const flow = { app: 'hr', kind: 'flow' } as const
  await kvHistory.keep('', 100)
  for (const count of [1, 2, 3]) {
    await kv.put('hr/leave', large(String(count)), { principal: hr })
    await sentinelRules.put(flow, [{ resource: 'a', count }], { principal: hr })
  }
  for (let at = 10; at < 100; at += 1)
    await kv.put(key.replace('#', String(at)), large(String(at)), { principal: pay })
  await t.clock.advance(0)
  expect(kvHistory.retention().bytes).toBeLessThanOrEqual(HISTORY_LIMITS.bytes)
  expect(story(t.catalog, 'hr/leave')).toHaveLength(3)
  expect(sentinelRules.history(flow)).toHaveLength(3)
})

test('logs the versions that a full history deletes, but not those beyond a rule', async () => {
  const { log, lines } = recordingLog()
  await using t = await setUpCatalog({ hasPrincipals: true, log })
  const { kv, kvHistory } = t.catalog
  const warnings = () => lines.filter((line) => line.startsWith('warn'))
  await kvHistory.keep('', 1)
  for (const text of '1234') await kv.put('hr/leave', bytes(text), { principal: 'hr' })
  await t.clock.advance(0)
  expect(warnings()).toEqual([])

  await kvHistory.keep('pay/', 100)
  for (let at = 10; at < 76; at += 1)
    await kv.put('pay/big', large(String(at)), { principal: 'pay' })
  await t.clock.advance(0)

  expect(warnings()).toEqual([
    expect.stringMatching(
      /history of keys is full.*"count":\d+,"key":"pay\/big","principal":"pay","maxBytes":67108864/,
    ),
  ])
})

test('the copies of values from before a rule count for the principal that replaces them', async () => {
  await using t = await setUpCatalog()
  const { kv, kvHistory } = t.catalog
  const keys = Array.from({ length: 70 }, (_, at) => `pay${at}/big`)
  for (const key of keys) await kv.put(key, large('a'))
  await kvHistory.keep('', 100)
  for (const text of '123') await kv.put('hr/leave', large(text))
  for (const key of keys) await kv.put(key, bytes('b'), { principal: 'pay' })
  await t.clock.advance(0)
  expect(kvHistory.retention().bytes).toBeLessThanOrEqual(HISTORY_LIMITS.bytes)
  expect(story(t.catalog, 'hr/leave')).toHaveLength(3)
})

test('versions keep their revisions in a backup and in a moved catalog', async () => {
  await using t = await setUpCatalog()
  await t.catalog.kvHistory.keep('', 5)
  for (const text of '123') await t.catalog.kv.put('a', bytes(text), { principal: 'ann' })
  const { versions } = t.catalog.kvHistory.of('a')
  await using snapshot = await t.engine.snapshot()
  const file = await gathered(writeBackup(snapshot, { clock: t.clock, createdMs: 0 }))
  const values = file.toString().matchAll(/"v":"([^"]*)"/g)
  expect(Array.from(values, ([, value = '']) => atob(value)).join()).toContain(
    `"revision":${versions[1]?.revision}}\n2`,
  )
  await using moved = await setUpCatalog()
  await moved.engine.restore(lastingContent(snapshot), new AbortController().signal)
  await using node = await moved.another('n2')
  expect(node.catalog.kvHistory.of('a').versions).toMatchObject(
    versions.map(({ revision, value, principal }) => ({ revision, value, principal })),
  )
})

test('versions keep their order in a backup of a node that knows no history', async () => {
  await using t = await setUpCatalog()
  await t.catalog.kvHistory.keep('', 9)
  await t.catalog.kv.put('a', bytes('1'))
  await t.engine.commit({ compares: [], then: [{ kind: 'put', key: 'k/a', value: bytes('2') }] })
  await t.clock.advance(0)
  for (const text of '345') await t.catalog.kv.put('a', bytes(text))
  await using snapshot = await t.engine.snapshot()
  await using moved = await setUpCatalog()
  await moved.engine.restore(snapshot, new AbortController().signal)
  await using node = await moved.another('n2')
  expect(story(node.catalog, 'a').join('')).toBe('54321')
})
