import { editText, type ResourceEdit } from '@rollcall/protocol'
import { describe, expect, test } from 'vitest'
import { backupOf, restoreFile } from '../../testing/catalog/backup-files.ts'
import { noise, setUp, type } from './testing/set-up.ts'

const NOT_FOUND = { code: 'resource_not_found' }

async function withHistory() {
  const t = await setUp()
  await t.add('WEB-1', { rack: 'r1' })
  await t.add('db-1', {}, { ns: 'b' })
  await t.resources.add({ type: 'alarm', ns: 'b' }, { properties: { name: 'web-1' } })
  await t.resources.merge({ type, id: 'id-db-1' }, { rack: 'r9' })
  await t.resources.merge({ type, id: 'id-db-1' }, { hostname: 'db-2' })
  await t.resources.delete({ type, id: 'id-WEB-1' })
  return t
}

test.each([
  [{ name: 'web-1', type }, 'deleted machine WEB-1, added machine WEB-1'],
  [{ name: 'id-web-1' }, 'deleted machine WEB-1, added machine WEB-1'],
  [{ name: 'Web-1', ns: 'b' }, 'added alarm web-1'],
  [{ type: 'alarm' }, 'added alarm web-1'],
  [{ name: 'db-1' }, 'changed machine db-2, changed machine db-1, added machine db-1'],
  [{ name: 'db-2' }, 'changed machine db-2, changed machine db-1, added machine db-1'],
  [{ name: 'db' }, ''],
  [{ ns: 'a' }, 'deleted machine WEB-1, added machine WEB-1'],
  [{ among: (path: string) => path === 'a' }, 'deleted machine WEB-1, added machine WEB-1'],
])('the query %j finds "%s"', async (query, expected) => {
  await using t = await withHistory()

  expect((await t.texts(query)).join(', ')).toBe(expected)
})

test('a namespace selects its descendants, but not a longer name', async () => {
  await using t = await setUp()
  await t.catalog.namespaces.create('', { name: 'ab', kind: 'inner' })
  await t.catalog.namespaces.create('ab', { name: 'c', kind: 'leaf' })
  await t.add('web-1', {}, { ns: 'ab/c' })

  expect([await t.texts({ ns: 'a' }), await t.texts({ ns: 'ab' })]).toEqual([
    [],
    ['added machine web-1'],
  ])
})

test('pages of changes have each change once, also at a node that starts after a restore', async () => {
  await using source = await withHistory()
  await using t = await setUp()
  await restoreFile(t.engine, await backupOf(source.engine))
  await using other = await t.another('n2')
  const ids: string[] = []

  let after: string | undefined
  do {
    const page = await other.catalog.resourceHistory.list({ limit: 2, after })
    ids.push(...page.changes.map(({ id }) => id))
    after = page.next
  } while (after !== undefined)

  expect(ids).toHaveLength(6)
  expect(ids).toEqual((await source.list()).map(({ id }) => id))
})

test('the order of edits does not depend on the clock', async () => {
  await using t = await setUp()
  await t.add('web-1')
  t.clock.bendWall(-60_000)
  await t.resources.delete({ type, id: 'id-web-1' })

  expect(await t.texts()).toEqual(['deleted machine web-1', 'added machine web-1'])
})

test('a list shows 10 edits of a large change, and its pages have each edit once', async () => {
  await using t = await setUp()
  const hostnames = Array.from({ length: 600 }, (_, at) => `m${at}`)
  for (const some of [hostnames.slice(0, 550), hostnames.slice(550)]) {
    const adds = some.map((hostname) => ({
      add: { ns: 'a', properties: { hostname, note: noise(500) } },
    }))
    await t.resources.batch(type, adds, { change: 'import' })
  }
  const edits: ResourceEdit[] = []

  let after: string | undefined
  do {
    const page = await t.history.get('import', { limit: 70, after })
    edits.push(...page.change.edits)
    after = page.next
  } while (after !== undefined)

  expect(edits.map(({ key }) => key)).toEqual(hostnames)
  expect(await t.texts()).toHaveLength(10)
  expect(await t.list({ name: 'm400' })).toMatchObject([
    { counts: [{ action: 'add', count: 600 }], edits: [{ key: 'm400' }] },
  ])
})

describe('a reader of one namespace', () => {
  const only = (ns: string) => ({ among: (path: string) => path === ns })

  test('sees and counts only its edits of a change', async () => {
    await using t = await setUp()
    await t.add('web-1', {}, { change: 'both' })
    await t.add('db-1', {}, { change: 'both', ns: 'b' })

    const { change } = await t.history.get('both', { limit: 9, ...only('a') })

    expect(change).toMatchObject({ counts: [{ count: 1 }], edits: [{ key: 'web-1' }] })
    await expect(t.history.get('both', { limit: 9, ...only('c') })).rejects.toMatchObject(NOT_FOUND)
  })

  test('sees its side of a move', async () => {
    await using t = await setUp()
    await t.add('old', { rack: 'r1' })
    const added = { ns: 'b', id: 'id-old', properties: { hostname: 'new', rack: 'r2' } }
    await t.resources.batch(type, [{ delete: { ns: 'a', id: 'id-old' } }, { add: added }])
    const moveFor = async (query: object) => (await t.list(query))[0]?.edits[0]
    const move = { action: 'move', type, id: 'id-old' }
    const before = { hostname: 'old', rack: 'r1' }

    expect(await moveFor(only('a'))).toEqual({
      ...move,
      key: 'old',
      from: 'a',
      ns: null,
      before,
      after: {},
    })
    expect(await moveFor(only('b'))).toEqual({
      ...move,
      key: 'new',
      from: null,
      ns: 'b',
      before: {},
      after: added.properties,
    })
    expect(await t.list({ ...only('a'), name: 'new' })).toEqual([])
    expect(await t.list({ ...only('b'), name: 'old' })).toEqual([])
  })

  test('follows a deleted namespace to its last parent', async () => {
    await using t = await setUp()
    const { namespaces } = t.catalog
    await namespaces.create('', { name: 'shop', kind: 'inner' })
    await t.add('web-1')
    await t.resources.delete({ type, id: 'id-web-1' })
    await namespaces.change('a', { parent: 'shop' })
    await namespaces.delete('shop/a')
    await namespaces.change('shop', { name: 'store' })
    await namespaces.delete('store')

    expect(await t.list(only('a'))).toEqual([])
    expect(await t.list(only('store/a'))).toHaveLength(3)
    expect(await t.list()).toHaveLength(4)
  })

  test('does not see a namespace whose delete the history lacks', async () => {
    await using t = await setUp()
    await t.add('web-1')
    await t.resources.delete({ type, id: 'id-web-1' })
    const before = await t.storedKeys()
    await t.catalog.namespaces.delete('a')
    const keys = (await t.storedKeys()).filter((key) => !before.includes(key))
    await t.engine.commit({ compares: [], then: keys.map((key) => ({ kind: 'delete', key })) })
    await t.clock.advance(0)

    expect(await t.list(only('a'))).toEqual([])
    expect(await t.texts({ ns: 'a' })).toHaveLength(2)
  })

  test('loses the history with the namespace, and gets none with its old path', async () => {
    await using t = await setUp()
    await t.add('web-1')
    await t.catalog.namespaces.change('a', { name: 'c' })
    await t.catalog.namespaces.create('', { name: 'a', kind: 'leaf' })

    expect(await t.list(only('a'))).toEqual([])
    expect(await t.list(only('c'))).toMatchObject([{ edits: [{ ns: 'c' }] }])
  })
})

test('a purge deletes the values of one change, and leaves a gap', async () => {
  await using t = await setUp()
  await t.add('web-1')
  await t.add('web-2', { password: 'secret' }, { change: 'wrong', principal: 'ann' })

  await t.history.purge('wrong')

  expect(await t.list()).toMatchObject([
    { id: 'wrong', principal: 'ann', hasGap: true, edits: [] },
    { hasGap: false },
  ])
  expect(await t.storedKeys()).toHaveLength(3)
  for (const query of [{ ns: 'a' }, { type }, { among: () => true }])
    expect(await t.list(query)).toHaveLength(1)
  await expect(t.history.purge('none')).rejects.toMatchObject(NOT_FOUND)
})

test.each([
  ['summary', () => Buffer.from('{"groups":1}\n')],
  ['edits', (value: Uint8Array) => value.slice(0, -9)],
])('a part with damaged %s is a gap', async (_, damage) => {
  await using t = await setUp()
  await t.add('web-1', {}, { change: 'both' })
  const [{ key, value } = expect.unreachable()] = (await t.engine.range({ prefix: 'j/', limit: 1 }))
    .entries
  await t.engine.commit({ compares: [], then: [{ kind: 'put', key, value: damage(value) }] })
  await t.add('web-2', {}, { change: 'both' })

  const { change } = await t.history.get('both', { limit: 9 })

  expect([change.hasGap, change.edits.map((edit) => editText(edit))]).toEqual([
    true,
    ['added machine web-2'],
  ])
})

test('a deleted namespace is a change for its readers, and a purge removes its settings', async () => {
  await using t = await setUp()
  const settings = { kind: 'leaf', match: '^web', comment: 'shop' } as const
  await t.catalog.namespaces.create('', { name: 'c', ...settings })
  await t.catalog.namespaces.delete('c', { change: 'gone' })
  const among = (path: string) => path === 'c'
  const change = { id: 'gone', deletedNamespaces: [{ path: 'c', settings }] }

  for (const query of [{}, { ns: 'c' }, { among }])
    expect(await t.list(query)).toMatchObject([change])
  for (const query of [{ ns: 'a' }, { type }, { name: 'c' }, { among: () => false }])
    expect(await t.list(query)).toEqual([])
  expect(await t.history.get('gone', { limit: 1, among })).toMatchObject({ change })
  await t.history.purge('gone')
  expect((await t.list())[0]?.deletedNamespaces).toEqual([{ path: 'c' }])
})

test('the delete of a machine names the other leaves that have it, if they are readable', async () => {
  await using t = await setUp()
  for (const ns of ['a', 'b']) await t.add('web-1', {}, { ns })
  await t.resources.delete({ type, id: 'id-web-1', ns: 'a' })
  const alsoIn = async (query: object) => (await t.list(query))[0]?.edits[0]?.alsoIn

  expect(await alsoIn({})).toEqual(['b'])
  expect(await alsoIn({ among: (path: string) => path === 'a' })).toEqual([])
})
