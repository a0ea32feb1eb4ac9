import { RegistryError } from '@rollcall/protocol/errors'
import { expect, test } from 'vitest'
import { setUpCatalog } from '../../testing/catalog/catalog-harness.ts'
import { recordingLog } from '../../testing/observers/recording-log.ts'
import type { KvChanges } from '../kv/kv-feed.ts'
import type { Commit } from '../engine.ts'

/** A write as another node would make it. */
const putting = (key: string): Commit => ({
  compares: [],
  then: [{ kind: 'put', key: `k/${key}`, value: bytes(key) }],
})
const bytes = (text: string) => new Uint8Array(Buffer.from(text))

test('rejects reads and writes before the first view exists', async () => {
  await using harness = await setUpCatalog()
  harness.engine.cutOff()
  const other = await harness.another('n2')
  await using _ = other
  const { catalog } = other

  expect(catalog.status()).toMatchObject({ state: 'unavailable', keys: 0 })
  await expect(catalog.readable({})).rejects.toMatchObject({ code: 'unavailable' })
  await expect(catalog.kv.put('a', bytes('1'))).rejects.toMatchObject({ code: 'unavailable' })
  expect(() => catalog.kv.get('a')).toThrow(expect.objectContaining({ code: 'unavailable' }))

  harness.engine.mend()
  await harness.clock.advance(6_000)
  expect(catalog.status().state).toBe('ok')
})

test('continues with the next revision after the view was built', async () => {
  await using harness = await setUpCatalog()
  for (const key of ['a', 'b', 'c']) await harness.catalog.kv.put(key, bytes(key))
  await using other = await harness.another('n2')
  const { kv } = other.catalog
  expect(kv.list({ prefix: '', limit: 9 }).entries.map(({ key }) => key)).toEqual(['a', 'b', 'c'])

  const { revision } = await harness.catalog.kv.put('d', bytes('d'))
  await harness.clock.advance(0)
  expect(other.catalog.status()).toMatchObject({ state: 'ok', viewRevision: revision, keys: 4 })
})

test('after a broken watch, the view serves reads with their age, and resumes without a gap', async () => {
  const { log, lines } = recordingLog()
  await using harness = await setUpCatalog({ log })
  const { catalog, clock, engine } = harness
  await catalog.kv.put('a', bytes('1'))
  const seen: KvChanges[] = []
  catalog.kv.subscribe('', (changes) => seen.push(changes))
  let restarts = 0
  catalog.kv.onRestart(() => (restarts += 1))

  engine.cutOff()
  await clock.advance(0)
  await clock.advance(1_500)
  expect(catalog.status()).toMatchObject({ state: 'stale' })
  expect((await catalog.readable({})).staleMs).toBe(1_500)
  expect(catalog.kv.get('a')).toBeDefined()
  await expect(catalog.kv.put('b', bytes('2'))).rejects.toMatchObject({ code: 'unavailable' })

  engine.mend()
  const b = await engine.commit(putting('b'))
  const c = await engine.commit(putting('c'))
  await clock.advance(10_000)
  expect(catalog.status().state).toBe('ok')
  expect((await catalog.readable({})).staleMs).toBeUndefined()
  expect(seen.map(({ revision }) => revision)).toEqual([b.revision, c.revision])
  expect(restarts).toBe(0)
  expect(lines).toEqual([
    expect.stringMatching(/^info: loaded the catalog .*"entries":\d/),
    expect.stringMatching(/^warn: the catalog does not receive changes/),
    expect.stringMatching(/^info: the catalog receives changes again .*"afterMs":\d+/),
  ])
})

test('builds a new view if the changes were compacted, and subscribers start over', async () => {
  await using harness = await setUpCatalog()
  const { catalog, clock, engine } = harness
  const { revision } = await catalog.kv.put('a', bytes('1'))
  const reasons: string[] = []
  catalog.kv.onRestart((reason) => reasons.push(`${reason} ${catalog.kv.get('b') ? 'b' : ''}`))

  engine.pauseWatches()
  await engine.commit(putting('b'))
  engine.compact()
  engine.resumeWatches()
  await clock.advance(10_000)

  expect(reasons).toEqual(['compacted b'])
  expect(catalog.kv.changesSince('', revision)).toBeUndefined()
  expect(catalog.kv.changesSince('', catalog.status().viewRevision)).toEqual([])
  expect(catalog.status().state).toBe('ok')
})

test('serves the old view as stale during a restore, until the new one replaces it', async () => {
  await using harness = await setUpCatalog()
  const { catalog, clock, engine } = harness
  const { revision } = await catalog.kv.put('old', bytes('1'))
  const reasons: string[] = []
  catalog.kv.onRestart((reason) => reasons.push(reason))

  const restored = await engine.restore(
    {
      revision: 9,
      leases: [],
      async *pages() {
        yield await Promise.resolve([{ key: 'k/new', value: bytes('2'), lease: 0 }])
      },
    },
    new AbortController().signal,
  )
  await clock.advance(0)
  expect(catalog.status().state).toBe('stale')
  expect(catalog.kv.get('old')).toBeDefined()

  await clock.advance(200)
  expect(reasons).toEqual(['restored'])
  expect(catalog.kv.get('old')).toBeUndefined()
  expect(catalog.kv.get('new')).toBeDefined()
  expect(catalog.kv.changesSince('', revision)).toBeUndefined()
  expect(catalog.status()).toMatchObject({ state: 'ok', viewRevision: restored.revision })
})

test('a new view shares the values that have not changed with the old one', async () => {
  await using harness = await setUpCatalog()
  const { catalog, clock, engine } = harness
  const large = (fill: string) => bytes(fill.repeat(2_000))
  for (const key of ['changed', 'same']) await catalog.kv.put(key, large('a'))
  const before = catalog.kv.get('same')?.value
  const page = [
    { key: 'k/changed', value: large('b'), lease: 0 },
    { key: 'k/same', value: large('a'), lease: 0 },
  ]
  async function* pages() {
    yield await Promise.resolve(page)
  }
  await engine.restore({ revision: 9, leases: [], pages }, new AbortController().signal)
  await clock.advance(0)
  await clock.advance(200)
  expect(catalog.kv.get('changed')?.value).toEqual(large('b'))
  expect(catalog.kv.get('same')?.value).toBe(before)
})

test('reads are stale with their age while the engine rejects writes', async () => {
  await using harness = await setUpCatalog()
  const { catalog, clock, engine } = harness
  await catalog.kv.put('a', bytes('1'))
  engine.breakWrites('the disk is full')
  await clock.advance(2_000)

  await expect(catalog.kv.put('a', bytes('2'))).rejects.toMatchObject({ code: 'unavailable' })
  expect((await catalog.readable({})).staleMs).toBe(2_000)
  expect(catalog.status()).toMatchObject({ state: 'stale', reason: 'the disk is full' })

  engine.mend()
  expect(catalog.status().state).toBe('ok')
})

test('an unexpected error stops the plane', async () => {
  await using harness = await setUpCatalog()
  const other = await harness.another('n2')
  other.catalog.kv.subscribe('', () => {
    throw new Error('a bug')
  })
  await harness.catalog.kv.put('a', bytes('1'))
  await expect(other[Symbol.asyncDispose]()).rejects.toThrow('a bug')
})

test('resumes a watch that ends without an error', async () => {
  await using harness = await setUpCatalog()
  const { catalog, clock, engine } = harness
  engine.endWatches(new RegistryError('shutting_down', 'a test'))
  await clock.advance(1_000)
  await catalog.kv.put('a', bytes('1'))
  expect(catalog.status().state).toBe('ok')
})

test('reports a second view only while it is being built, also if the build fails', async () => {
  await using harness = await setUpCatalog()
  const { catalog, clock, engine } = harness
  const seen: boolean[] = []
  const snapshot = engine.snapshot.bind(engine)
  engine.snapshot = async () => {
    seen.push(catalog.usage.isReloading)
    const opened = await snapshot()
    const pages = opened.pages.bind(opened)
    opened.pages = () => {
      seen.push(catalog.usage.isReloading)
      if (seen.length === 2) throw new RegistryError('unavailable', 'The engine is gone.')
      return pages()
    }
    return opened
  }
  engine.pauseWatches()
  await engine.commit(putting('b'))
  engine.compact()
  engine.resumeWatches()
  await clock.advance(10_000)
  expect([...seen, catalog.usage.isReloading]).toEqual([false, true, false, true, false])
})

test('the view counts the bytes of its keys, and of the values outside the heap', async () => {
  await using harness = await setUpCatalog()
  const { kv, usage } = harness.catalog
  await kv.put('a', new Uint8Array(3_000))
  await kv.put('b', new Uint8Array(2_000))
  await kv.put('c', new Uint8Array(1_025))
  await kv.put('a', new Uint8Array(1_024))
  await kv.delete('b')
  expect(usage.contents()).toMatchObject({ keys: 2, keyBytes: 2_051, largeValueBytes: 1_025 })
})
