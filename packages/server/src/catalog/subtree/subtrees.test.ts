import { expect, test } from 'vitest'
import { accessText, as } from '../../testing/index.ts'
import { RACK, setUp } from './testing/set-up.ts'

test('brings back a deleted subtree with its ids, templates and types, and nothing else', async () => {
  await using t = await setUp()
  const before = t.state('shop')
  await t.deleteShop()
  await t.add('other', 'machine', { hostname: 'later' })
  const other = t.rows('other', 'machine')
  const heard: unknown[] = []
  t.namespaces.subscribe('other', (changes) => heard.push(changes))
  t.namespaces.onRestart((reason) => heard.push(reason))
  const revision = t.revision()
  const preview = await t.restore('shop', { isDryRun: true })
  expect(t.revision()).toBe(revision)
  expect(await t.restore('shop')).toEqual(preview)
  expect([t.state('shop'), t.rows('other', 'machine'), heard]).toEqual([before, other, []])
  expect(t.types.get('rack')).toMatchObject(RACK)
  const restored = t.revision()
  expect([await t.restore('shop'), t.revision()]).toEqual([[], restored])
})

test('undoes changes, renames and additions', async () => {
  await using t = await setUp()
  const before = t.state('')
  await t.resources.merge({ type: 'machine', id: 'db-1' }, { hostname: 'db-9' })
  await t.resources.delete({ type: 'rack', id: 'r1.7' })
  await t.add('shop/db', 'rack', { name: 'r1', row: '8' })
  await t.namespaces.change('shop/db', { name: 'old', match: null })
  await t.namespaces.change('shop/web', { name: 'db' })
  await t.namespaces.create('shop', { name: 'web', kind: 'inner' })
  await t.namespaces.change('shop/old', { parent: 'shop/web' })
  await t.add('shop/db', 'machine', { hostname: 'new' })
  expect((await t.restore('shop')).sort()).toEqual([
    'changed shop/db machine db-1 hostname',
    'changed shop/db moves back from shop/web/old, match',
    'changed shop/db rack r1 _id, row',
    'changed shop/web moves back from shop/db',
    'removed shop/web',
    'removed shop/web alarm cpu',
    'removed shop/web machine new',
  ])
  expect(t.state('')).toEqual(before)
  expect(await t.restore('')).toEqual([])
})

test('creates missing parents, and skips a machine that has moved, unless to the pool', async () => {
  await using t = await setUp()
  await t.deleteShop()
  await t.add('other', 'machine', { hostname: 'db-1', os: 'bsd' })
  await t.add('pool', 'machine', { hostname: 'both' })
  expect(await t.restore('shop/db')).toContain('skipped shop/db machine db-1 has moved to other')
  expect(t.rows('shop', 'machine').map(({ id }) => id)).toEqual(['both'])
  expect([...t.namespaces.below('shop')]).toMatchObject([{ comment: 'online' }, { name: 'db' }])
})

test('changes nothing if the file, the path or a resource does not fit', async () => {
  await using t = await setUp()
  await t.deleteShop()
  await t.types.put('rack', { schema: { required: ['site'] } })
  await t.namespaces.create('', { name: 'later', kind: 'leaf' })
  const revision = t.revision()
  const file = t.saved.subarray(0, -5)
  await expect(t.restore('shop', { file })).rejects.toThrow('truncated')
  await expect(t.restore('later')).rejects.toThrow('The backup has no namespace "later"')
  await expect(t.restore('shop')).rejects.toThrow('The rack "r1.7" in "shop/db" cannot be restored')
  expect(t.revision()).toBe(revision)
  await t.namespaces.change('later', { name: 'shop' })
  await expect(t.restore('shop/web')).rejects.toMatchObject({ code: 'invalid_parent' })
})

test('needs the right for the subtree, and for each parent and type that it adds', async () => {
  const rule = { area: 'namespaces', prefix: 'shop/db', may: 'write' } as const
  await using t = await setUp({ access: accessText({ dba: [rule] }) })
  const restore = async (query: string) =>
    (await t.api(`POST /restore?${query}`, { body: t.saved, ...as('dba') })).body
  await t.deleteShop()
  for (const query of ['', 'ns=', 'ns=shop', 'ns=shop/db']) {
    expect(await restore(query)).toMatchObject({ code: 'forbidden' })
  }
  await t.namespaces.create('', { name: 'shop', kind: 'inner' })
  expect(await restore('ns=shop/db')).toMatchObject({ detail: expect.stringContaining('operator') })
  await t.types.put('rack', RACK)
  await t.add('other', 'machine', { hostname: 'db-1' })
  expect(JSON.stringify(await restore('ns=shop/db'))).toContain('has moved to another namespace')
  expect(t.rows('shop/db', 'rack')).toHaveLength(1)
})
