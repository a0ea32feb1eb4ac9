import { until } from '@rollcall/runtime/testing'
import { expect, test, vi } from 'vitest'
import { setUpCatalog } from '../../testing/catalog/catalog-harness.ts'
import type { Catalog, HolderPlace } from '../index.ts'

const content = { value: new Uint8Array(), flags: '0' }
const ALL = { namePrefix: '', prefix: '', limit: 100 }

async function session({ sessions }: Catalog, note: string, principal?: string): Promise<string> {
  const request = { ttlMs: undefined, atEnd: 'release', lockDelayMs: 0, note } as const
  return (await sessions.create(request, { principal })).id
}

const named = (Name: string): string => JSON.stringify({ Name })

test('pages of any size give each lease and session once, by name', async () => {
  await using t = await setUpCatalog()
  const { holders, leases } = t.catalog
  for (const name of ['b', '', 'c', 'b', 'ba']) {
    await session(t.catalog, named(name))
    await leases.grant({ ttlMs: 5_000, name: name === 'c' ? 'a' : name })
  }
  const paged = async (limit: number, more: object = {}): Promise<string[]> => {
    const seen: HolderPlace[] = []
    for (let hasMore = true; hasMore;) {
      const page = await holders.list({ ...ALL, ...more, limit, after: seen.at(-1) })
      seen.push(...page.items)
      hasMore = page.more
    }
    expect(new Set(seen.map(({ id }) => id)).size).toBe(seen.length)
    return seen.map(({ kind, name }) => `${name}:${kind[0]}`)
  }
  for (const limit of [1, 2, 3, 10]) {
    expect((await paged(limit)).join(' ')).toBe(':l :s a:l b:l b:l b:s b:s ba:l ba:s c:s')
    expect((await paged(limit, { namePrefix: 'b', kind: 'session' })).join(' ')).toBe(
      'b:s b:s ba:s',
    )
    expect((await paged(limit, { namePrefix: 'ba' })).join(' ')).toBe('ba:l ba:s')
    expect((await paged(limit, { kind: 'lease' })).join(' ')).toBe(':l a:l b:l b:l ba:l')
  }
})

test.each([
  ['{"Name":"n","Node":"m","TTL":"1m30.5s"}', { name: 'n', node: 'm', ttlMs: 90_500 }],
  ['{"TTL":"15000000µs"}', { name: '', node: '', ttlMs: 15_000 }],
  ['{"Name":7,"TTL":"0s"}', { name: '', node: '' }],
  ['no JSON', { name: '', node: '' }],
])('the note %s describes its session', async (note, described) => {
  await using t = await setUpCatalog()
  const { name, node, ttlMs } = await t.catalog.holders.session(await session(t.catalog, note))
  expect({ name, node, ttlMs }).toEqual(described)
})

test('a lease holds its keys and locks, but not a place in a queue', async () => {
  await using t = await setUpCatalog()
  const { holders, leases, locks, leaders, kv } = t.catalog
  for (const name of ['first', 'second']) {
    const { id: lease } = await leases.grant({ ttlMs: 5_000, name })
    await locks.enter({ name: 'l', candidate: name, lease, value: content.value })
    await leaders.enter({ name: 'e', candidate: name, lease, value: content.value })
    await kv.put(`k-${name}`, content.value, { lease })
  }
  const { items } = await holders.list(ALL)
  expect(items.map(({ holds }) => holds.map(({ kind, name }) => `${kind} ${name}`))).toEqual([
    ['election e', 'key k-first', 'lock l'],
    ['key k-second'],
  ])
})

test('every node shows a held key until it is released or deleted, or its session ends', async () => {
  await using t = await setUpCatalog()
  const { marked, kv, sessions } = t.catalog
  const id = await session(t.catalog, named('s'))
  const keys = Array.from('lkjihgfedcba')
  await marked.apply(keys.map((key) => ({ kind: 'acquire', key, session: id, ...content })))
  await using other = await t.another('n2')
  const held = async (): Promise<string> => {
    await t.clock.advance(0)
    return (await other.catalog.holders.keys(ALL)).items.map(({ key }) => key).join('')
  }
  expect(await held()).toBe('abcdefghijkl')
  const { holds, holdsMore } = await other.catalog.holders.session(id)
  expect([holds.length, holdsMore]).toEqual([10, true])
  await marked.apply([{ kind: 'release', key: 'a', session: id, ...content }])
  await kv.put('c', new Uint8Array([1]))
  // The mark of the deleted key stays, since no node can sweep.
  t.engine.pauseWatches()
  await t.engine.commit({ compares: [], then: [{ kind: 'delete', key: 'k/b' }] })
  t.engine.breakWrites('unavailable')
  t.engine.resumeWatches()
  expect(await held()).toBe('cdefghijkl')
  t.engine.mend()
  await sessions.destroy(id)
  expect([await held(), (await other.catalog.holders.list(ALL)).items]).toEqual(['', []])
})

test('a caller who sees few of many sessions gets a whole page, read in slices', async () => {
  await using t = await setUpCatalog()
  const { holders, sessions } = t.catalog
  const ids: string[] = []
  for (let at = 100; at < 400; at += 1) {
    ids.push(await session(t.catalog, named(String(at)), at % 100 === 63 ? 'me' : 'other'))
  }
  let nowMs = t.clock.monotonicMs()
  vi.spyOn(t.clock, 'monotonicMs').mockImplementation(() => (nowMs += 20))
  let names: string[] | undefined
  void holders
    .list({ ...ALL, among: ({ owner }) => owner === 'me' })
    .then(({ items }) => (names = items.map(({ name }) => name)))
  // The first slice has ended with this session.
  await sessions.destroy(ids[63] ?? '')
  expect(names).toBeUndefined()
  await until('the page is read', () => t.clock.advance(1).then(() => names), { everyMs: 1 })
  expect(names).toEqual(['163', '263', '363'])
})
