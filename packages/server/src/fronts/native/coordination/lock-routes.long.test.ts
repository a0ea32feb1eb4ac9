import { HEADERS } from '@rollcall/protocol'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { setUpApp } from '../../../testing/index.ts'

async function setUp() {
  const t = await setUpApp()
  t.cluster.hidesOthers = true
  const lease = async (ttlMs = 5_000) =>
    (await t.api('POST /leases', { body: { ttlMs } })).body['id'] as number
  const acquire = (owner: string, of: number, query = '') =>
    t.api(`POST /locks/job/acquire${query}`, { body: { owner, lease: of } })
  const release = (owner: string, token: unknown) =>
    t.api('POST /locks/job/release', { body: { owner, token } })
  const state = async () => (await t.api('GET /locks/job')).body
  return Object.assign(t, { lease, acquire, release, state })
}

test('one owner gets a free lock, and the others are refused until it is released', async () => {
  await using t = await setUp()
  expect(await t.state()).toEqual({ name: 'job', owner: null, waiting: 0 })
  const got = await t.acquire('a', await t.lease())
  const token = got.body['token'] as number
  expect([got.status, got.body]).toEqual([
    200,
    { name: 'job', owner: 'a', held: true, token: expect.any(Number) },
  ])
  expect(await t.state()).toEqual({ name: 'job', owner: 'a', token, waiting: 0 })

  const lease = await t.lease()
  const refused = await t.acquire('b', lease)
  expect([refused.status, refused.body]).toMatchObject([
    409,
    { code: 'lock_held', details: { owner: 'a', token } },
  ])
  expect((await t.release('b', token)).body['code']).toBe('not_holder')
  expect((await t.release('a', token)).status).toBe(204)
  expect((await t.release('a', token)).body['code']).toBe('not_holder')
  const next = await t.acquire('b', lease)
  expect(next.body['token']).toBeGreaterThan(token)
})

test('a refused request writes nothing', async () => {
  await using t = await setUp()
  await t.acquire('a', await t.lease())
  const lease = await t.lease()
  const { revision } = t.catalog.catalog.status()
  await t.acquire('b', lease)
  expect(t.catalog.catalog.status().revision).toBe(revision)
})

test('waiting owners get the lock in the order of their requests', async () => {
  await using t = await setUp()
  const { body } = await t.acquire('a', await t.lease(60_000))
  const b = t.acquire('b', await t.lease(60_000), '?wait=30s')
  await t.untilWaiting(1)
  const c = t.acquire('c', await t.lease(60_000), '?wait=30s')
  await t.untilWaiting(2)
  expect(await t.state()).toMatchObject({ owner: 'a', waiting: 2 })

  await t.release('a', body['token'])
  const got = await b
  expect(got.body).toMatchObject({ owner: 'b', held: true })
  expect(t.waiters.count).toBe(1)
  await t.release('b', got.body['token'])
  expect((await c).body).toMatchObject({ owner: 'c', held: true })
})

test('the next owner gets the lock when the lease of its holder ends', async () => {
  await using t = await setUp()
  const first = await t.acquire('a', await t.lease(5_000))
  const waiting = t.acquire('b', await t.lease(60_000), '?wait=30s')
  await t.untilWaiting(1)
  await t.catalog.clock.advance(4_000)
  expect(await t.state()).toMatchObject({ owner: 'a' })
  await t.catalog.clock.advance(3_000)
  const { body } = await waiting
  expect(body).toMatchObject({ owner: 'b', held: true })
  expect(body['token']).toBeGreaterThan(first.body['token'] as number)
})

test('an owner leaves the queue when its time is over, unless it keeps its place', async () => {
  await using t = await setUp()
  const { body } = await t.acquire('a', await t.lease(60_000))
  const waiting = t.acquire('b', await t.lease(60_000), '?wait=2s')
  await t.untilWaiting(1)
  t.run(2_000)
  expect((await waiting).body['code']).toBe('lock_held')
  expect(await t.state()).toMatchObject({ waiting: 0 })

  const lease = await t.lease(60_000)
  const kept = await t.acquire('c', lease, '?queue=keep')
  const { token } = kept.body
  expect([kept.status, kept.body]).toEqual([
    202,
    { held: false, token: expect.any(Number), position: 1 },
  ])
  expect((await t.acquire('c', lease, '?queue=keep')).body).toEqual(kept.body)
  await t.release('a', body['token'])
  expect((await t.acquire('c', lease)).body).toMatchObject({ held: true, token })
})

test('an owner leaves the queue when its client disconnects', async () => {
  await using t = await setUp()
  await t.acquire('a', await t.lease(60_000))
  const { url } = await t.listen()
  const client = new AbortController()
  const waiting = fetch(`${url}/registry/v1/locks/job/acquire?wait=30s`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ owner: 'b', lease: await t.lease(60_000) }),
    signal: client.signal,
  })
  await t.untilWaiting(1)
  client.abort()
  await expect(waiting).rejects.toThrow('abort')
  await until('it has left', async () => (await t.state())['waiting'] === 0 || undefined)
})

test('an owner that loses its lease during the wait is told so', async () => {
  await using t = await setUp()
  await t.acquire('a', await t.lease(60_000))
  const waiting = t.acquire('b', await t.lease(5_000), '?wait=30s')
  await t.untilWaiting(1)
  await t.catalog.clock.advance(7_000)
  const { status, body } = await waiting
  expect([status, body['code']]).toEqual([410, 'lease_lost'])
})

test('an owner that was removed from the queue during the wait does not get the lock', async () => {
  await using t = await setUp()
  await t.acquire('a', await t.lease(60_000))
  const lease = await t.lease(60_000)
  const kept = await t.acquire('b', lease, '?queue=keep')
  const waiting = t.acquire('b', lease, '?queue=keep&wait=30s')
  await t.untilWaiting(1)
  await t.release('b', kept.body['token'])
  expect((await waiting).body['code']).toBe('not_holder')
})

test('a retried request with an Idempotency-Key does not take the lock again after its release', async () => {
  await using t = await setUp()
  const call = { body: { owner: 'a', lease: await t.lease() }, headers: { 'idempotency-key': 'k' } }
  const first = await t.api('POST /locks/job/acquire', call)
  expect((await t.api('POST /locks/job/acquire', call)).body).toEqual(first.body)
  const release = {
    body: { owner: 'a', token: first.body['token'] },
    headers: { 'idempotency-key': 'r' },
  }
  expect((await t.api('POST /locks/job/release', release)).status).toBe(204)
  expect((await t.api('POST /locks/job/release', release)).status).toBe(204)
  expect((await t.api('POST /locks/job/acquire', call)).body['code']).toBe('not_holder')
  expect(await t.state()).toMatchObject({ owner: null })
})

test('checks tokens against the latest state', async () => {
  await using t = await setUp()
  const check = async (token: unknown) =>
    (await t.api('POST /locks/job/check', { body: { token } })).body
  expect(await check(1)).toEqual({ current: false, token: null })
  const { token } = (await t.acquire('a', await t.lease())).body
  expect(await check(token)).toEqual({ current: true, token })
  expect(await check(1)).toEqual({ current: false, token })
})

test('lists the locks that are held, page by page', async () => {
  await using t = await setUp()
  const lease = await t.lease()
  for (const name of ['b%2F2', 'a', 'b%2F1', 'b%2F3']) {
    await t.api(`POST /locks/${name}/acquire`, { body: { owner: 'o', lease } })
  }
  const first = await t.api('GET /locks?prefix=b/&limit=2')
  const row = { owner: 'o', lease, token: expect.any(Number), since: 1_700_000_000_000, waiting: 0 }
  expect(first.body).toEqual({
    locks: [
      { name: 'b/1', ...row },
      { name: 'b/2', ...row },
    ],
    next: expect.any(String),
  })
  const second = await t.api(`GET /locks?prefix=b/&cursor=${String(first.body['next'])}`)
  expect(second.body).toEqual({ locks: [{ name: 'b/3', ...row }], next: null })
})

test('is refused while the nodes do not share a catalog', async () => {
  await using t = await setUp()
  const lease = await t.lease()
  t.cluster.hidesOthers = false
  const { status, body, headers } = await t.acquire('a', lease)
  expect([status, body]).toMatchObject([409, { code: 'catalog_not_shared' }])
  expect(body['detail']).toContain('--raft')
  expect(headers).toHaveProperty(HEADERS.revision)
  expect((await t.api('GET /locks')).status).toBe(409)
})
