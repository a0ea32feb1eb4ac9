import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { setUpCatalog } from '../../testing/catalog/catalog-harness.ts'
import { rowKey } from '../key-schema.ts'
import { encodeResource } from '../resources/resource-record.ts'
import { ViewTables } from './tables.ts'

function entry(name: string, revision: number) {
  return {
    key: rowKey('r', 'ns', { type: 'deploy', key: name }),
    value: encodeResource({ id: name, properties: { name } }),
    createRevision: revision,
    modRevision: revision,
    lease: 0,
  }
}

test('the index of searches gets all rows after they were read, and each later change', async () => {
  const clock = new FakeClock()
  const tables = new ViewTables(clock)
  const names = Array.from({ length: 300 }, (_, at) => `n${at}`)
  for (const name of names) tables.put(entry(name, 1))
  await clock.advance(0)
  expect(tables.search.behind).toBe(0)
  expect(tables.search.index.table('name')).toBeUndefined()

  await tables.openSearch(clock)
  expect(tables.search.behind).toBe(names.length)
  await clock.advance(0)
  expect(tables.search.behind).toBe(0)
  expect(tables.search.index.table('name')?.size).toBe(names.length)

  tables.apply([{ kind: 'delete', key: entry('n0', 1).key }])
  await clock.advance(0)
  expect(tables.search.index.table('name')?.size).toBe(names.length - 1)
  tables.put(entry('more', 2))
  await clock.advance(0)
  expect(tables.search.index.table('name')?.size).toBe(names.length)
})

test('returns the changed rows of a revision, list by list', () => {
  const tables = new ViewTables()
  for (const name of ['old', 'gone']) tables.put(entry(name, 1))
  const put = (name: string, revision: number) => ({
    kind: 'put' as const,
    entry: entry(name, revision),
  })
  const gone = { kind: 'delete' as const, key: entry('gone', 1).key }
  const template = { ...put('a', 2).entry, key: rowKey('t', 'ns', { type: 'deploy', key: 'a' }) }
  const changed = tables.apply([
    put('new', 2),
    gone,
    { kind: 'put', entry: template },
    put('old', 2),
    { kind: 'delete', key: rowKey('r', 'ns', { type: 'alarm', key: 'none' }) },
  ])
  const returned = changed.map(({ family, nsId, type, upserted, removed }) => ({
    list: `${family}/${nsId}/${type}`,
    upserted: upserted.map(({ id, revision }) => `${id}@${revision}`),
    removed: [...removed],
  }))
  expect(returned).toEqual([
    { list: 'r/ns/deploy', upserted: ['new@2', 'old@2'], removed: ['gone'] },
    { list: 't/ns/deploy', upserted: ['a@2'], removed: [] },
  ])
  expect(tables.apply([put('later', 3)])[0]?.upserted).toHaveLength(1)
})

test('a new node has all earlier and later content', async () => {
  await using t = await setUpCatalog()
  const add = (name: string) =>
    t.catalog.resources.add({ type: 'deploy', ns: 'pool' }, { properties: { name } })
  await add('before')
  await using other = await t.another('n2')
  await add('after')
  await t.clock.advance(0)
  const hits = async (value: string) => {
    const query = { ns: '', value, mode: 'exact', limit: 9 } as const
    return (await other.catalog.search(query)).hits.map(({ properties }) => properties)
  }
  expect(await hits('before')).toEqual([{ name: 'before' }])
  expect(await hits('after')).toEqual([{ name: 'after' }])
})
