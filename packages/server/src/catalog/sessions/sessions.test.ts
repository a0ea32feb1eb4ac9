import { expect, test, vi } from 'vitest'
import { gathered, inPieces } from '../../testing/catalog/backup-files.ts'
import { setUpCatalog, type CatalogHarness } from '../../testing/catalog/catalog-harness.ts'
import { until } from '@rollcall/runtime/testing'
import { DeletedKeys } from '../kv/kv-feed.ts'
import type { Catalog, NewSession } from '../index.ts'

const value = new Uint8Array([1])
const content = { value, flags: '7' }

async function session({ sessions }: Catalog, more: Partial<NewSession> = {}): Promise<string> {
  const request = { ttlMs: undefined, atEnd: 'release', lockDelayMs: 0, note: '', ...more } as const
  return (await sessions.create(request)).id
}

async function acquire({ marked }: Catalog, key: string, id: string): Promise<string> {
  const { failures } = await marked.apply([{ kind: 'acquire', key, session: id, ...content }])
  return failures[0]?.reason ?? 'acquired'
}

async function stored({ engine, clock }: CatalogHarness): Promise<string[]> {
  await clock.advance(0)
  return (await engine.range({ prefix: '', limit: 1_000 })).entries.map(({ key }) => key)
}

async function ended<T>({ clock }: CatalogHarness, work: Promise<T>): Promise<T> {
  let isOver = false
  const done = work.finally(() => (isOver = true))
  await until('it ends', () => clock.advance(10).then(() => isOver || undefined), { everyMs: 1 })
  return done
}

test('a native put keeps the marks of a key, and any delete ends them and leaves no record', async () => {
  await using t = await setUpCatalog()
  const { kv, marked, leases, sessions } = t.catalog
  const id = await session(t.catalog)
  for (const key of ['a', 'b/1', 'c']) await acquire(t.catalog, key, id)
  const lease = await leases.grant({ ttlMs: 5_000 })
  await kv.put('c', new Uint8Array([2]), { lease: lease.id })
  expect(marked.get('c')).toMatchObject({ flags: '7', holder: id, lockCount: 1 })
  // No node sweeps between the delete and the next put.
  t.engine.pauseWatches()
  await t.engine.commit({ compares: [], then: [{ kind: 'delete', key: 'k/a' }] })
  await t.engine.commit({ compares: [], then: [{ kind: 'put', key: 'k/a', value }] })
  t.engine.breakWrites('full')
  t.engine.resumeWatches()
  await t.clock.advance(0)
  expect(marked.get('a')).toMatchObject({ flags: '0', holder: undefined, lockCount: 0 })
  t.engine.mend()
  await kv.deletePrefix('b/')
  await t.clock.advance(6_000)
  await sessions.destroy(id)
  expect(await stored(t)).toEqual(['k/a'])
})

test('of the sessions that acquire a key on three nodes with old views, one gets it', async () => {
  await using t = await setUpCatalog()
  await using second = await t.another('n2')
  await using third = await t.another('n3')
  const nodes = [t.catalog, second.catalog, third.catalog]
  const ids = await Promise.all([...nodes, ...nodes].map((node) => session(node)))
  await t.clock.advance(0)
  t.engine.pauseWatches()
  const tries = Promise.all(ids.map((id, at) => acquire(nodes[at % 3] ?? t.catalog, 'l', id)))
  await t.clock.advance(0)
  t.engine.resumeWatches()
  const outcomes = await ended(t, tries)
  expect(outcomes.filter((one) => one !== 'holder')).toEqual(['acquired'])
  expect(third.catalog.marked.get('l')?.holder).toBe(ids[outcomes.indexOf('acquired')])
})

test('an old view neither uses an ended session nor skips a lock delay', async () => {
  await using t = await setUpCatalog()
  const [a, b] = [await session(t.catalog), await session(t.catalog)]
  await acquire(t.catalog, 'held', a)
  t.engine.pauseWatches()
  const delay = { kind: 'put', key: 'm/w/l', value: Buffer.from('{"delayMs":60000}') } as const
  await t.engine.commit({ compares: [], then: [{ kind: 'delete', key: `u/${a}/alive` }, delay] })
  const tries = Promise.all([acquire(t.catalog, 'k', a), acquire(t.catalog, 'l', b)])
  const fenced = t.catalog.marked.apply([
    { kind: 'checkHolder', key: 'held', session: a },
    { kind: 'put', key: 'data', ...content },
  ])
  await t.clock.advance(0)
  t.engine.resumeWatches()
  expect(await ended(t, tries)).toEqual(['session', 'delayed'])
  expect((await ended(t, fenced)).failures).toMatchObject([{ at: 0, reason: 'holder' }])
})

test('the next node releases the keys of a session that has ended while no node ran', async () => {
  await using t = await setUpCatalog()
  const kept = await session(t.catalog, { ttlMs: 5_000, lockDelayMs: 2_000 })
  const deleted = await session(t.catalog, { ttlMs: 5_000, atEnd: 'delete' })
  const next = await session(t.catalog)
  await acquire(t.catalog, 'kept', kept)
  for (let at = 0; at < 200; at += 1) await acquire(t.catalog, `gone/${at}`, deleted)
  await t.stop()
  await t.clock.advance(60_000)
  await using node = await t.another()
  await t.clock.advance(1_999)
  expect([...node.catalog.marked.list('')]).toMatchObject([
    { flags: '7', holder: undefined, value },
  ])
  expect(await acquire(node.catalog, 'kept', next)).toBe('delayed')
  await t.clock.advance(1)
  expect(await stored(t)).toEqual([
    'k/kept',
    'm/f/kept',
    'm/h/kept',
    `u/${next}`,
    `u/${next}/alive`,
  ])
  expect(await acquire(node.catalog, 'kept', next)).toBe('acquired')
})

test('a restore keeps flags and versions, ends all sessions, and raises every last change', async () => {
  await using t = await setUpCatalog()
  const { marked, sessions, backups, kvHistory } = t.catalog
  await kvHistory.keep('a', 5)
  await marked.put('a', { value: new Uint8Array([0]), flags: '0' })
  await acquire(t.catalog, 'a', await session(t.catalog))
  await using backup = await backups.open()
  const file = await gathered(backup.chunks)
  await marked.put('b/1', content)
  const before = marked.changedBelow('b/')
  await ended(t, backups.restore(inPieces(file)))
  await t.clock.advance(0)
  expect(marked.get('a')).toMatchObject({ flags: '7', lockCount: 1, holder: undefined })
  expect(kvHistory.of('a').versions).toHaveLength(2)
  expect([...sessions.list()]).toEqual([])
  expect(marked.changedBelow('b/')).toBeGreaterThan(before)
})

test('all nodes of a cluster report the same last change, also one that started after a delete', async () => {
  await using t = await setUpCatalog()
  const cluster = { version: '', members: [], leader: null, term: 1 }
  vi.spyOn(t.engine, 'status').mockReturnValue({ ...t.engine.status(), cluster })
  for (const key of ['a/1', 'a/2']) await t.catalog.marked.put(key, content)
  const before = t.catalog.marked.changedBelow('a/')
  await t.catalog.kv.delete('a/2')
  await t.catalog.kv.put('other', value)
  await using late = await t.another('n2')
  const lastChanges = async () => {
    const nodes = [t.catalog.marked, late.catalog.marked]
    for (const node of nodes) await node.agree()
    await t.clock.advance(0)
    return nodes.map((node) => [node.changedBelow('a/'), node.changedAt('a/2')])
  }
  const [first, second] = await lastChanges()
  expect(second).toEqual(first)
  expect(first?.[0]).toBeGreaterThan(before)
  await t.catalog.kv.delete('other')
  expect(await lastChanges()).toEqual([first, first])
})

test('beyond their limit, deletes are forgotten and the floor rises', () => {
  const deleted = new DeletedKeys(1, { changes: 2, bytes: Infinity })
  deleted.append({ revision: 2, changes: ['k/a', 'k/b'] })
  expect([deleted.floor, deleted.lastBetween('k/a', 'k/b')]).toEqual([1, 2])
  deleted.append({ revision: 3, changes: ['k/c'] })
  expect([deleted.floor, deleted.of('k/a')]).toEqual([3, 0])
})

test('a list in a write omits a key that another node has just deleted', async () => {
  await using t = await setUpCatalog()
  for (const key of ['a/1', 'a/2']) await t.catalog.kv.put(key, value)
  t.engine.pauseWatches()
  await t.engine.commit({ compares: [], then: [{ kind: 'delete', key: 'k/a/1' }] })
  const applied = t.catalog.marked.apply([
    { kind: 'list', key: 'a/' },
    { kind: 'put', key: 'b', ...content },
  ])
  await t.clock.advance(0)
  t.engine.resumeWatches()
  const { results } = await ended(t, applied)
  expect(results.map((keys) => [...keys])).toMatchObject([[{ key: 'a/2' }], [{ key: 'b' }]])
})
