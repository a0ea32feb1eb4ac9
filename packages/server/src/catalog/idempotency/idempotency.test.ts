import { seededRandom, silentLog } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { createMemoryEngine } from '../../engines/memory/index.ts'
import { setUpCatalog } from '../../testing/catalog/catalog-harness.ts'
import { requestKey } from '../key-schema.ts'
import { RequestLeases } from './request-leases.ts'

const bytes = (text: string) => new Uint8Array(Buffer.from(text))
const idempotency = { key: 'once', request: 'PUT a' }

async function setUp() {
  const harness = await setUpCatalog()
  return { harness, catalog: harness.catalog, kv: harness.catalog.kv, clock: harness.clock }
}

/** Calls `before` ahead of each commit, and counts commits. Some answers are stored already. */
async function setUpCounted(before: (commits: number) => Promise<void> | void = () => {}) {
  const t = await setUp()
  await t.kv.put('warm', bytes(''), { idempotency: { key: 'warm', request: '' } })
  await t.clock.advance(0)
  const { engine } = t.harness
  const commit = engine.commit.bind(engine)
  const counted = { commits: 0 }
  engine.commit = async (what) => {
    counted.commits += 1
    await before(counted.commits)
    return commit(what)
  }
  return { ...t, counted }
}

test('a repeated put returns the first answer and writes nothing', async () => {
  const { harness, kv } = await setUp()
  await using _ = harness
  const first = await kv.put('a', bytes('1'), { idempotency })
  await kv.put('a', bytes('2'))
  expect(await kv.put('a', bytes('1'), { idempotency })).toEqual(first)
  expect(kv.get('a')?.value).toEqual(bytes('2'))
})

test('rejects another request with the same key', async () => {
  const { harness, kv } = await setUp()
  await using _ = harness
  await kv.put('a', bytes('1'), { idempotency })
  const other = { ...idempotency, request: 'PUT b' }
  await expect(kv.put('b', bytes('1'), { idempotency: other })).rejects.toMatchObject({
    code: 'idempotency_conflict',
    details: { key: 'once' },
  })
  expect(kv.get('b')).toBeUndefined()
})

test('concurrent repetitions share one write', async () => {
  const { harness, kv } = await setUp()
  await using _ = harness
  const revisions: number[] = []
  kv.subscribe('', ({ revision }) => revisions.push(revision))
  const puts = [1, 2, 3].map(() => kv.put('a', bytes('1'), { idempotency }))
  const other = kv.put('a', bytes('2'), { idempotency: { ...idempotency, request: 'x' } })
  await expect(other).rejects.toMatchObject({ code: 'idempotency_conflict' })
  const [first, ...rest] = await Promise.all(puts)
  for (const answer of rest) expect(answer).toEqual(first)
  expect(revisions).toEqual([first?.revision])
})

test('a rejected request is tried again', async () => {
  const { harness, kv } = await setUp()
  await using _ = harness
  await kv.put('a', bytes('1'))
  const ifRevision = 0
  await expect(kv.put('a', bytes('2'), { ifRevision, idempotency })).rejects.toMatchObject({
    code: 'revision_conflict',
  })
  await kv.delete('a')
  expect(await kv.put('a', bytes('2'), { ifRevision, idempotency })).toMatchObject({
    created: true,
  })
})

test('deletes, prefix deletes and lease grants can be repeated too', async () => {
  const { harness, catalog, kv } = await setUp()
  await using _ = harness
  for (const key of ['a', 'p/1', 'p/2']) await kv.put(key, bytes(key))
  const as = (key: string) => ({ idempotency: { key, request: key } })

  const deleted = await kv.delete('a', as('d'))
  await harness.clock.advance(0)
  expect(await kv.delete('a', as('d'))).toEqual(deleted)
  const cleared = await kv.deletePrefix('p/', as('p'))
  expect(cleared.deleted).toBe(2)
  await harness.clock.advance(0)
  expect(await kv.deletePrefix('p/', as('p'))).toEqual(cleared)
  const granted = await catalog.leases.grant({ ttlMs: 9_000, name: 'n', ...as('l') })
  await harness.clock.advance(0)
  expect(await catalog.leases.grant({ ttlMs: 9_000, name: 'n', ...as('l') })).toEqual(granted)
  expect(catalog.status().leases).toBe(1)
})

test.each([
  ['bytes', new Uint8Array([0, 255, 128])],
  // Engines that read from a file return buffers, which have their own JSON format.
  ['a buffer', Buffer.from([0, 255, 128])],
])('a repeated transaction returns its branch and results, even %s', async (_what, value) => {
  const { harness, catalog, kv } = await setUp()
  await using _ = harness
  const txn = {
    compares: [{ key: 'a', exists: true }],
    then: [{ delete: { key: 'a' } }],
    otherwise: [{ put: { key: 'a', value } }, { get: { key: 'a' } }, { get: { key: 'b' } }],
  }
  const first = await catalog.txn(txn, { idempotency })
  expect(first.succeeded).toBe(false)
  await harness.clock.advance(0)
  const repeated = await catalog.txn(txn, { idempotency })
  expect(repeated).toMatchObject({ succeeded: false, revision: first.revision })
  const [, got] = repeated.results
  const entry = got && 'get' in got ? got.get : undefined
  expect(entry?.value).toEqual(new Uint8Array([0, 255, 128]))
  expect(repeated.results[2]).toEqual({ get: null })
  expect(kv.get('a')).toBeDefined()
})

test('a node still knows its requests after a restart', async () => {
  const { harness, kv } = await setUp()
  await using _ = harness
  const first = await kv.put('a', bytes('1'), { idempotency })
  await harness.stop()
  await using again = await harness.another()
  expect(await again.catalog.kv.put('a', bytes('1'), { idempotency })).toEqual(first)
})

test('answers before the record is updated, and a repetition meanwhile gets the same answer', async () => {
  let letKeep = () => {}
  const held = new Promise<void>((resolve) => {
    letKeep = resolve
  })
  const { harness, kv, counted } = await setUpCounted(async (commits) => {
    if (commits === 2) await held
  })
  await using _ = harness
  const first = await kv.deletePrefix('w', { idempotency })
  await harness.clock.advance(0)
  expect(counted.commits).toBe(2)
  expect(await kv.deletePrefix('w', { idempotency })).toEqual(first)
  const other = kv.deletePrefix('b', { idempotency: { ...idempotency, request: 'x' } })
  await expect(other).rejects.toMatchObject({ code: 'idempotency_conflict' })
  expect(counted.commits).toBe(2)

  let isStopped = false
  const stopped = harness.stop().then(() => {
    isStopped = true
  })
  await harness.clock.advance(0)
  expect(isStopped).toBe(false)
  letKeep()
  await stopped
  await using again = await harness.another()
  expect(await again.catalog.kv.deletePrefix('w', { idempotency })).toEqual(first)
})

test('a put and a delete need one commit, and keep their answers after the key has changed', async () => {
  const { harness, kv, counted } = await setUpCounted()
  await using _ = harness
  const as = (key: string) => ({ idempotency: { key, request: key } })
  let ifRevision = 0
  const writes = (keys: typeof kv) => [
    () => keys.put('a', bytes('1'), as('create')),
    () => keys.put('a', bytes('2'), as('change')),
    () => keys.put('b', bytes('1'), { ifRevision: 0, ...as('create if') }),
    () => keys.put('b', bytes('2'), { ifRevision, ...as('change if') }),
    () => keys.delete('a', as('delete')),
  ]
  const first = []
  for (const write of writes(kv)) {
    first.push(await write())
    ifRevision = kv.get('b')?.createRevision ?? 0
  }
  await harness.clock.advance(0)
  expect(counted.commits).toBe(5)
  expect(first).toMatchObject([
    { created: true },
    { created: false, createRevision: first[0]?.revision },
    { created: true },
    { created: false, createRevision: first[2]?.revision },
    {},
  ])
  await kv.delete('b')
  await kv.put('a', bytes('again'))
  await harness.stop()
  await using again = await harness.another()
  expect(await Promise.all(writes(again.catalog.kv).map((write) => write()))).toEqual(first)
})

test('a put whose key another write creates or deletes meanwhile has the right answer, also when repeated', async () => {
  const { harness, kv } = await setUpCounted()
  await using _ = harness
  const put = (key: string) => kv.put('a', bytes(key), { idempotency: { key, request: '' } })
  const [one, two] = await Promise.all([put('one'), put('two')])
  expect(one.created).toBe(true)
  expect(two).toMatchObject({ created: false, createRevision: one.revision })
  const [, three] = await Promise.all([kv.delete('a'), put('three')])
  expect(three).toMatchObject({ created: true, createRevision: three.revision })
  await kv.delete('a')
  await harness.clock.advance(0)
  expect(await Promise.all(['one', 'two', 'three'].map(put))).toEqual([one, two, three])
  expect(kv.get('a')).toBeUndefined()
})

test('answers a put from a record of release 0.3.0 that has no answer', async () => {
  const { harness, kv } = await setUp()
  await using _ = harness
  const created = await kv.put('a', bytes('1'))
  const value = bytes(JSON.stringify({ request: idempotency.request }))
  const then = [{ kind: 'put', key: requestKey('n1', idempotency.key), value } as const]
  const { revision } = await harness.engine.commit({ compares: [], then })
  const answer = await kv.put('a', bytes('2'), { idempotency })
  expect(answer).toMatchObject({ revision, createRevision: created.revision, created: false })
})

test('concurrent answers are stored with one more commit', async () => {
  const { harness, kv, counted } = await setUpCounted()
  await using _ = harness
  const clear = (n: number) =>
    kv.deletePrefix(`a/${n}`, { idempotency: { key: `k${n}`, request: `${n}` } })
  const numbers = Array.from({ length: 40 }, (_each, n) => n)
  const first = await Promise.all(numbers.map(clear))
  await harness.clock.advance(0)
  expect(counted.commits).toBe(41)
  expect(await Promise.all(numbers.map(clear))).toEqual(first)
  expect(counted.commits).toBe(81)
})

test('a missing record does not affect the answers of others', async () => {
  const { harness, kv } = await setUp()
  await using _ = harness
  const { engine } = harness
  const commit = engine.commit.bind(engine)
  const name = requestKey('n1', 'k1')
  engine.commit = async (what) => {
    const keeps = what.compares.some((one) => one.kind === 'exists' && one.exists)
    if (keeps) await commit({ compares: [], then: [{ kind: 'delete', key: name }] })
    return commit(what)
  }
  const clear = (n: number) =>
    kv.deletePrefix(`a/${n}`, { idempotency: { key: `k${n}`, request: '' } })
  const first = await Promise.all([0, 1, 2].map(clear))
  await harness.clock.advance(0)
  expect(await clear(0)).toEqual(first[0])
  expect(await clear(2)).toEqual(first[2])
  expect((await clear(1)).revision).toBeGreaterThan(first[1]?.revision ?? 0)
})

/** Fails every commit after the first ones, with which a write succeeds, until the result is called. */
function breakAfter(first: number, { engine }: Awaited<ReturnType<typeof setUpCatalog>>) {
  const commit = engine.commit.bind(engine)
  let commits = 0
  engine.commit = (what) => {
    commits += 1
    if (commits === first + 1) engine.breakWrites('the disk is full')
    return commit(what)
  }
  return () => {
    engine.commit = commit
    engine.mend()
  }
}

test('repeats the answer of a put or a delete even if it was not stored', async () => {
  const { harness, kv } = await setUp()
  await using _ = harness
  await kv.put('warm', bytes(''), { idempotency: { key: 'warm', request: '' } })
  for (const write of [
    () => kv.put('a', bytes('1'), { idempotency: { key: 'put', request: '' } }),
    () => kv.delete('a', { idempotency: { key: 'delete', request: '' } }),
  ]) {
    const mend = breakAfter(1, harness)
    const first = await write()
    mend()
    await kv.put('b', bytes('later'))
    expect(await write()).toEqual(first)
  }
  expect(kv.get('a')).toBeUndefined()
})

test('reports the revision of a transaction whose answer was not stored', async () => {
  const { harness, catalog, kv } = await setUp()
  await using _ = harness
  await kv.put('warm', bytes(''), { idempotency: { key: 'warm', request: '' } })
  const then = [{ put: { key: 'a', value: bytes('1') } }]
  const txn = () => catalog.txn({ compares: [], then, otherwise: [] }, { idempotency })
  const mend = breakAfter(2, harness)
  const { revision } = await txn()
  mend()
  await expect(txn()).rejects.toMatchObject({ code: 'outcome_unknown', details: { revision } })
})

test('a repetition after a lost response does not write again', async () => {
  const { harness, kv } = await setUp()
  await using _ = harness
  await kv.put('warm', bytes(''), { idempotency: { key: 'warm', request: '' } })
  const { engine } = harness
  const commit = engine.commit.bind(engine)
  let commits = 0
  engine.commit = (what) => {
    commits += 1
    if (commits === 1) engine.loseAnswers(1)
    return commit(what)
  }
  const revisions: number[] = []
  kv.subscribe('', ({ revision }) => revisions.push(revision))
  await expect(kv.put('a', bytes('1'), { idempotency })).rejects.toMatchObject({
    code: 'outcome_unknown',
  })
  const { revision } = await kv.put('a', bytes('1'), { idempotency })
  expect(revisions).toEqual([revision])
})

test('remembers a request for at least ten minutes, and for little more than eleven', async () => {
  const { harness, kv, clock } = await setUp()
  await using _ = harness
  await kv.put('warm', bytes(''), { idempotency: { key: 'warm', request: '' } })
  await clock.advance(59_000)
  const first = await kv.put('a', bytes('1'), { idempotency })
  await clock.advance(600_000)
  expect(await kv.put('a', bytes('1'), { idempotency })).toEqual(first)
  await clock.advance(62_000)
  expect((await kv.put('a', bytes('1'), { idempotency })).revision).toBeGreaterThan(first.revision)
})

test('requests of the same minute share an engine lease', async () => {
  const { harness, kv, clock } = await setUp()
  await using _ = harness
  const leases = async () => {
    await using snapshot = await harness.engine.snapshot()
    return snapshot.leases.length
  }
  for (let at = 0; at < 50; at += 1) {
    await kv.put('a', bytes('1'), { idempotency: { key: `r${at}`, request: '' } })
  }
  expect(await leases()).toBe(1)
  await clock.advance(60_000)
  await kv.put('a', bytes('1'), { idempotency: { key: 'later', request: '' } })
  expect(await leases()).toBe(2)
})

test('uses another lease before one has too many keys', async () => {
  const clock = new FakeClock()
  const engine = createMemoryEngine({ clock, random: seededRandom(1), log: silentLog })
  const requests = new RequestLeases({ engine, clock })
  const used = new Map<number, number>()
  for (let at = 0; at < 12_000; at += 1) {
    await requests.use(async (lease) => {
      used.set(lease, (used.get(lease) ?? 0) + 1)
      await Promise.resolve()
    })
  }
  expect([...used.values()]).toEqual([5_000, 5_000, 2_000])
})

test('remembers requests again after a restore, which deletes the leases', async () => {
  const { harness, kv, clock } = await setUp()
  await using _ = harness
  await kv.put('a', bytes('1'), { idempotency })
  const empty = { revision: 1, leases: [], async *pages() {} }
  await harness.engine.restore(empty, new AbortController().signal)
  await clock.advance(1_000)
  const first = await kv.put('a', bytes('1'), { idempotency })
  expect(first.created).toBe(true)
  expect(await kv.put('a', bytes('1'), { idempotency })).toEqual(first)
})

test('the first request after a restore can be the grant of a lease', async () => {
  const { harness, catalog, kv, clock } = await setUp()
  await using _ = harness
  await kv.put('a', bytes('1'), { idempotency })
  const empty = { revision: 1, leases: [], async *pages() {} }
  await harness.engine.restore(empty, new AbortController().signal)
  await clock.advance(1_000)
  expect(await catalog.leases.grant({ ttlMs: 9_000, idempotency })).toMatchObject({ ttlMs: 9_000 })
})

test.each([
  ['', 'invalid_argument'],
  ['x'.repeat(65), 'limit_exceeded'],
  ['\ud800', 'invalid_argument'],
])('rejects the key %j', async (key, code) => {
  const { harness, kv } = await setUp()
  await using _ = harness
  const put = kv.put('a', bytes('1'), { idempotency: { key, request: '' } })
  await expect(put).rejects.toMatchObject({ code })
})
