import { inLongRun } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { gathered, inPieces } from '../../testing/catalog/backup-files.ts'
import { accessText, as, setUpApp } from '../../testing/index.ts'

const TYPES = ['machine', 'rack', 'alarm']
const RACK = { primaryKey: 'name', schema: { required: ['row'] } }

async function setUp(options: Parameters<typeof setUpApp>[0] = {}) {
  const t = await setUpApp(options)
  const { namespaces, resources, types, backups, subtrees } = t.catalog.catalog
  const add = (ns: string, type: string, properties: Record<string, string>) =>
    resources.add({ ns, type }, { id: Object.values(properties).join('.'), properties })
  await namespaces.create('', { name: 'other', kind: 'leaf' })
  await namespaces.create('', { name: 'shop', kind: 'inner', comment: 'online' })
  await resources.add(
    { ns: 'shop', type: 'alarm', template: true },
    { properties: { name: 'cpu' } },
  )
  await namespaces.create('shop', { name: 'db', kind: 'leaf', match: '^db-' })
  await namespaces.create('shop', { name: 'web', kind: 'leaf' })
  await types.put('rack', RACK)
  await add('shop/db', 'rack', { name: 'r1', row: '7' })
  for (const ns of ['shop/db', 'other']) await add(ns, 'machine', { hostname: 'both' })
  await add('shop/db', 'machine', { hostname: 'db-1' })
  const backup = async () => {
    await using file = await backups.open()
    return await gathered(file.chunks)
  }
  const saved = await backup()
  const rows = (ns: string, type: string, template = false) =>
    resources.list({ ns, type, template, limit: 1_000 }).resources
  /** Without revisions. */
  const state = (ns: string) => [
    [...namespaces.below(ns)].map((one) => ({ ...one, revision: 0 })),
    TYPES.flatMap((type) => [...rows(ns, type), ...rows(ns, type, true)]).map((one) => ({
      ...one,
      revision: 0,
    })),
  ]
  const restore = async (ns: string, { isDryRun = false, file = saved } = {}) => {
    const { subtree } = await subtrees.restore(inPieces(file, 65_536), { ns, isDryRun })
    return subtree.changes.map(({ action, ns, type, key, detail }) =>
      [action, ns, type, key, detail].filter(Boolean).join(' '),
    )
  }
  const deleteShop = async () => {
    for (const id of ['both', 'db-1'])
      await resources.delete({ ns: 'shop/db', type: 'machine', id })
    for (const path of ['shop/db', 'shop/web', 'shop']) await namespaces.delete(path)
    await types.delete('rack')
  }
  const revision = () => t.catalog.catalog.status().revision
  return Object.assign(t, {
    namespaces,
    resources,
    types,
    add,
    backup,
    saved,
    rows,
    state,
    restore,
    deleteShop,
    revision,
  })
}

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

inLongRun(test)('restores more rows, bytes and namespaces than one commit takes', async () => {
  await using t = await setUp()
  for (let at = 0; at < 100; at += 1)
    await t.namespaces.create('shop', { name: `n${at}`, kind: 'leaf' })
  for (let at = 0; at < 100; at += 1) {
    const add = { ns: `shop/n${at}`, properties: { text: 'x'.repeat(300) } }
    await t.resources.batch(
      'note',
      Array.from({ length: 45 }, () => ({ add })),
    )
  }
  const file = await t.backup()
  await t.restore('shop')
  expect([...t.namespaces.below('shop')]).toHaveLength(3)
  const { subtree } = await t.catalog.catalog.subtrees.restore(inPieces(file, 65_536), {
    ns: 'shop',
  })
  expect([subtree.counts.added, subtree.changes.length]).toEqual([4_700, 1_000])
  expect(await t.restore('shop', { file })).toEqual([])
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
