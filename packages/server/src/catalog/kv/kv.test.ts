import { expect, test } from 'vitest'
import { setUpCatalog } from '../../testing/catalog/catalog-harness.ts'

const bytes = (text: string) => new Uint8Array(Buffer.from(text))
const text = (value: Uint8Array | undefined) => value && Buffer.from(value).toString()

test('a client can read a key as soon as its put is answered', async () => {
  await using harness = await setUpCatalog()
  const { kv } = harness.catalog

  const first = await kv.put('a/b', bytes('1'))
  expect(first).toMatchObject({ key: 'a/b', created: true, isBehind: false })
  expect(first.createRevision).toBe(first.modRevision)
  expect(text(kv.get('a/b')?.value)).toBe('1')

  const second = await kv.put('a/b', bytes('2'))
  expect(second).toMatchObject({ created: false, createRevision: first.createRevision })
  expect(second.modRevision).toBeGreaterThan(first.modRevision)
  expect(kv.get('a/b')).toEqual({
    key: 'a/b',
    value: bytes('2'),
    createRevision: first.createRevision,
    modRevision: second.modRevision,
    lease: 0,
  })
})

test('a put reports when its key was created, even if the key was deleted right after', async () => {
  await using harness = await setUpCatalog()
  const { catalog, clock, engine } = harness
  const { kv } = catalog
  const first = await kv.put('a', bytes('1'))
  engine.pauseWatches()
  // The paused watch already holds this change, so it delivers all later ones together.
  const held = kv.put('c', bytes('1'))
  await clock.advance(0)
  const writes = [kv.put('a', bytes('2')), kv.put('b', bytes('2'))] as const
  await clock.advance(0)
  const deletes = [kv.delete('a'), kv.delete('b')]
  await clock.advance(0)
  const again = kv.put('a', bytes('3'))
  await clock.advance(0)
  engine.resumeWatches()
  await clock.advance(0)
  await Promise.all([held, ...deletes])

  const { createRevision } = first
  expect(await writes[0]).toMatchObject({ createRevision, created: false, isBehind: false })
  expect(await writes[1]).toMatchObject({ created: true, isBehind: false })
  expect(await again).toMatchObject({ created: true, isBehind: false })
})

test('while the view is behind, a put asks the engine when its key was created', async () => {
  await using harness = await setUpCatalog()
  const { catalog, clock, engine } = harness
  const { kv } = catalog
  const { createRevision } = await kv.put('a', bytes('1'))
  engine.pauseWatches()
  const changed = kv.put('a', bytes('2'))
  const deleted = kv.put('b', bytes('2')).catch((error: unknown) => error)
  await clock.advance(0)
  const gone = kv.delete('b')
  await clock.advance(0)
  await clock.advance(1_000)

  expect(await changed).toMatchObject({ createRevision, created: false, isBehind: true })
  expect(await deleted).toMatchObject({ code: 'outcome_unknown', details: { key: 'b' } })
  expect(await gone).toMatchObject({ isBehind: true })
})

test('a put with a revision requires that revision; 0 requires that the key does not exist', async () => {
  await using harness = await setUpCatalog()
  const { kv } = harness.catalog
  const { modRevision } = await kv.put('a', bytes('1'), { ifRevision: 0 })

  await expect(kv.put('a', bytes('2'), { ifRevision: 0 })).rejects.toMatchObject({
    code: 'revision_conflict',
    details: { key: 'a', expected: 0, actual: modRevision },
  })
  await expect(kv.put('b', bytes('2'), { ifRevision: 7 })).rejects.toMatchObject({
    code: 'revision_conflict',
    details: { key: 'b', expected: 7, actual: 0 },
  })
  expect((await kv.put('a', bytes('2'), { ifRevision: modRevision })).created).toBe(false)
  expect(kv.get('b')).toBeUndefined()
})

test('a delete distinguishes a missing key from another revision', async () => {
  await using harness = await setUpCatalog()
  const { kv } = harness.catalog
  const { modRevision } = await kv.put('a', bytes('1'))

  await expect(kv.delete('b')).rejects.toMatchObject({
    code: 'key_not_found',
    details: { key: 'b' },
  })
  await expect(kv.delete('b', { ifRevision: 3 })).rejects.toMatchObject({ code: 'key_not_found' })
  await expect(kv.delete('a', { ifRevision: modRevision + 1 })).rejects.toMatchObject({
    code: 'revision_conflict',
    details: { key: 'a', expected: modRevision + 1, actual: modRevision },
  })
  await kv.delete('a', { ifRevision: modRevision })
  expect(kv.get('a')).toBeUndefined()
})

test('deletes all keys with a prefix in one revision, and no others', async () => {
  await using harness = await setUpCatalog()
  const { kv } = harness.catalog
  for (const key of ['a', 'a/1', 'a/2', 'b']) await kv.put(key, bytes(key))
  const seen: unknown[] = []
  kv.subscribe('', (changes) => seen.push(changes))

  const { deleted, revision } = await kv.deletePrefix('a/')
  expect(deleted).toBe(2)
  expect(seen).toEqual([{ revision, puts: [], deletes: ['a/1', 'a/2'] }])
  expect(kv.list({ prefix: '', limit: 10 }).entries.map(({ key }) => key)).toEqual(['a', 'b'])
  await expect(kv.deletePrefix('')).rejects.toMatchObject({ code: 'invalid_argument' })
})

test('a page continues after the last key, and shows whether more follow', async () => {
  await using harness = await setUpCatalog()
  const { kv } = harness.catalog
  for (const key of ['x/ö', 'x/a', 'x/\u{1f600}', 'x/\ue000', 'y']) await kv.put(key, bytes(''))
  const keys = (after?: string) => {
    const { entries, more } = kv.list({ prefix: 'x/', after, limit: 2 })
    return [...entries.map(({ key }) => key), more]
  }

  expect(keys()).toEqual(['x/a', 'x/ö', true])
  expect(keys('x/ö')).toEqual(['x/\ue000', 'x/\u{1f600}', false])
  expect(keys('x/\u{1f600}')).toEqual([false])
  expect(keys('a')).toEqual(['x/a', 'x/ö', true])
  expect(keys('z')).toEqual([false])
})

test.each([
  ['an empty key', '', 'invalid_argument'],
  ['half of a surrogate pair', 'a\ud800', 'invalid_argument'],
  ['a key of 1,901 bytes', 'ö'.repeat(950) + 'x', 'limit_exceeded'],
])('rejects %s', async (_, key, code) => {
  await using harness = await setUpCatalog()
  await expect(harness.catalog.kv.put(key, bytes(''))).rejects.toMatchObject({ code })
})

test('accepts keys of 1,900 bytes and values of 1 MiB, and rejects longer ones', async () => {
  await using harness = await setUpCatalog()
  const { kv } = harness.catalog
  const key = 'ö'.repeat(950)
  await kv.put(key, new Uint8Array(1_048_576))
  expect(kv.get(key)?.value.length).toBe(1_048_576)
  await expect(kv.put(key, new Uint8Array(1_048_577))).rejects.toMatchObject({
    code: 'limit_exceeded',
    details: { what: 'value bytes', limit: 1_048_576, actual: 1_048_577 },
  })
})
