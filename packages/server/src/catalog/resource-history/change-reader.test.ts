import { describe, expect, onTestFinished, test } from 'vitest'
import { setUpCatalog } from '../../testing/catalog/catalog-harness.ts'
import type { CatalogCore } from '../catalog-core.ts'
import { encodeJson } from '../engine/json-value.ts'
import { ViewTables } from '../view/tables.ts'
import { ChangeReader, type EditFilter } from './change-reader.ts'
import { NameFilter } from './name-filter.ts'
import {
  encodePart,
  HEAD,
  nameToken,
  recordKey,
  type EditGroup,
  type RecordHead,
  type StoredEdit,
} from './record-format.ts'

const [FIRST, SECOND] = ['000000001-a', '000000002-b'] as const
const only = (team: string): EditFilter => ({ among: (path) => path.split('/')[0] === team })

type Edit = Partial<Omit<EditGroup, 'count'> & StoredEdit> & Pick<EditGroup, 'ns'>

/** Each edit has its own group. */
function partOf(...edits: readonly Edit[]): Uint8Array {
  const names = edits.flatMap(({ id = '1', key = id, oldKey = key }) => [id, key, oldKey])
  return encodePart({
    groups: edits.map(({ action = 'add', type = 'machine', ns, from }) => {
      return { action, type, ns, ...(from && { from }), count: 1 }
    }),
    names: names.map(nameToken).join(''),
    edits: edits.map(({ id = '1', key, oldKey, before = {}, after = {} }, group) =>
      JSON.stringify({ group, id, key, oldKey, before, after }),
    ),
  })
}

/** The catalog has the leaves `pay/db`, `payroll` and `shop`. */
async function setUp() {
  const t = await setUpCatalog()
  onTestFinished(async () => {
    await t[Symbol.asyncDispose]()
  })
  const { engine, catalog } = t
  const { namespaces } = catalog
  await namespaces.create('', { name: 'pay', kind: 'inner' })
  await namespaces.create('pay', { name: 'db', kind: 'leaf' })
  for (const name of ['payroll', 'shop']) await namespaces.create('', { name, kind: 'leaf' })
  const placeOf = (path: string) => ({ id: namespaces.get(path).id, path })

  async function store(id: string, parts: readonly Uint8Array[], head: Partial<RecordHead> = {}) {
    const value = encodeJson({ change: 'c', after: 1, parts: parts.length, ...head })
    const entries = [
      ...parts.map((part, at) => ({ key: recordKey(id, at), value: part })),
      { key: recordKey(id, HEAD), value },
    ]
    await engine.commit({ compares: [], then: entries.map((one) => ({ kind: 'put', ...one })) })
  }

  /** Returns a reader of the change `c` that has read its summaries. */
  async function open(filter: EditFilter = {}) {
    const tables = new ViewTables()
    await using snapshot = await engine.snapshot()
    for await (const page of snapshot.pages())
      tables.apply(page.map((entry) => ({ kind: 'put', entry })))
    const core = { tables, options: { engine } } as unknown as CatalogCore
    const reader = new ChangeReader(core, tables.resourceHistory.of('c'), filter)
    Array.from(reader.survey())
    return reader
  }

  const edits = async (filter?: EditFilter) =>
    (await placedEdits(await open(filter))).map(({ edit }) => edit)
  const ids = async (filter?: EditFilter) => (await edits(filter)).map(({ id }) => id)
  const places = { db: placeOf('pay/db'), payroll: placeOf('payroll'), shop: placeOf('shop') }
  return { ...places, engine, namespaces, placeOf, store, open, edits, ids }
}

async function placedEdits(reader: ChangeReader, after?: string) {
  const all = []
  for await (const one of reader.edits(after)) all.push(one)
  return all
}

test('the summary adds up all records, and has the time and author of the last', async () => {
  const { db, shop, store, open } = await setUp()
  await store(FIRST, [partOf({ ns: db }, { ns: db, action: 'delete' })])
  expect((await open()).summary()).toMatchObject({ at: 1, origin: 'node' })
  await store(SECOND, [partOf({ ns: shop })], { continues: true, author: { principal: 'ops' } })
  expect((await open()).summary()).toEqual({
    id: 'c',
    at: 2,
    origin: 'client',
    principal: 'ops',
    hasGap: false,
    counts: [
      { action: 'add', type: 'machine', count: 2 },
      { action: 'delete', type: 'machine', count: 1 },
    ],
  })
})

test('reading continues after each place, across parts and records', async () => {
  const { db: ns, store, open } = await setUp()
  await store(FIRST, [partOf({ ns, id: 'a' }, { ns, id: 'b' }), partOf({ ns, id: 'c' })])
  await store(SECOND, [partOf({ ns, id: 'd' })])
  const reader = await open()
  const all = await placedEdits(reader)
  expect(all.map(({ edit }) => edit.id)).toEqual(['a', 'b', 'c', 'd'])
  for (const [at, { place }] of all.entries())
    expect(await placedEdits(reader, place)).toEqual(all.slice(at + 1))
})

test.each<[EditFilter, string[]]>([
  [{ type: 'alarm' }, ['B']],
  [{ ns: '' }, ['a', 'B', 'c']],
  [{ ns: 'pay' }, ['a', 'c']],
  [{ ns: 'pay/d' }, []],
  [{ ns: 'shop' }, ['c']],
  [{ names: new NameFilter(['b', 'new']) }, ['a', 'B']],
  [{ names: new NameFilter(['old']) }, ['a']],
  [{ names: new NameFilter(['other']) }, []],
])('the filter %j selects the edits %j, and does not change the counts', async (filter, ids) => {
  const s = await setUp()
  const renamed = { ns: s.db, id: 'a', action: 'update', key: 'New', oldKey: 'Old' } as const
  const moved = { ns: s.shop, from: s.db, id: 'c', action: 'move' } as const
  await s.store(FIRST, [partOf(renamed, { ns: s.payroll, id: 'B', type: 'alarm' }, moved)])
  const reader = await s.open(filter)
  expect([await s.ids(filter), reader.mayHaveEdits]).toEqual([ids, ids.length > 0])
  expect(reader.summary().counts).toHaveLength(3)
})

describe('the rights of two teams', () => {
  test('each team sees and counts only the edits in its namespaces', async () => {
    const { db, shop, store, open, ids } = await setUp()
    await store(FIRST, [partOf({ ns: db, id: 'a' }, { ns: shop, id: 'b' })])
    expect([await ids(only('pay')), await ids(only('shop'))]).toEqual([['a'], ['b']])
    expect((await open(only('pay'))).summary().counts).toMatchObject([{ count: 1 }])
  })

  test('each team sees only its side of a move, and cannot search for the other name', async () => {
    const { db, shop, store, edits, ids } = await setUp()
    const [before, after] = [{ rack: 'r1' }, { rack: 'r2' }]
    const move = { action: 'move', type: 'machine', id: '1' } as const
    const values = { key: 'new', oldKey: 'old', before, after }
    await store(FIRST, [partOf({ ...move, ...values, from: db, ns: shop })])

    expect(await edits(only('pay'))).toEqual([
      { ...move, from: 'pay/db', ns: null, key: 'old', before, after: {} },
    ])
    expect(await edits(only('shop'))).toEqual([
      { ...move, from: null, ns: 'shop', key: 'new', before: {}, after },
    ])
    expect(await ids({ ...only('pay'), names: new NameFilter(['new']) })).toEqual([])
    expect(await ids({ ...only('shop'), names: new NameFilter(['old']) })).toEqual([])
  })

  test('a moved namespace takes its edits to the other team', async () => {
    const { shop, namespaces, store, edits } = await setUp()
    await store(FIRST, [partOf({ ns: shop })])
    await namespaces.change('shop', { parent: 'pay' })
    expect(await edits(only('pay'))).toMatchObject([{ ns: 'pay/shop' }])
    expect(await edits(only('shop'))).toEqual([])
  })

  test('a deleted namespace follows its last parents', async () => {
    const { placeOf, store, edits } = await setUp()
    const leaf = { id: 'leaf', parent: 'inner', name: 'b' }
    await store(FIRST, [partOf({ ns: { id: 'leaf', path: 'shop/b' } })], { deleted: leaf })
    await store(SECOND, [], { deleted: { id: 'inner', parent: placeOf('pay').id, name: 'a' } })
    expect(await edits(only('pay'))).toMatchObject([{ ns: 'pay/a/b' }])
    expect(await edits(only('shop'))).toEqual([])
  })

  test.each([
    ['is missing', {}],
    ['names it as its own parent', { deleted: { id: 'gone', parent: 'gone', name: 'a' } }],
  ])('no team sees a namespace whose delete %s', async (_, head) => {
    const { store, edits } = await setUp()
    await store(FIRST, [partOf({ ns: { id: 'gone', path: 'pay/a' } })], head)
    expect(await edits()).toMatchObject([{ ns: 'pay/a' }])
    expect(await edits(only('pay'))).toEqual([])
  })
})

describe('a change has a gap', () => {
  test.each<[string, Uint8Array[], Partial<RecordHead>]>([
    ['its first record is missing', [], { continues: true }],
    ['its last part is missing', [], { parts: 2 }],
    ['a summary is damaged', [Buffer.from('{\n')], {}],
  ])('if %s, and the other edits stay readable', async (...[, more, head]) => {
    const { db, store, open, ids } = await setUp()
    await store(FIRST, [partOf({ ns: db }), ...more], head)
    expect([(await open()).summary().hasGap, await ids()]).toEqual([true, ['1']])
  })

  test('if a part is deleted after the survey, although its key is a prefix of another', async () => {
    const { db, engine, store, open } = await setUp()
    const parts = Array.from({ length: 11 }, (_, at) => partOf({ ns: db, id: `id-${at}` }))
    await store(FIRST, parts)
    const reader = await open()
    await engine.commit({ compares: [], then: [{ kind: 'delete', key: recordKey(FIRST, 1) }] })
    expect(reader.summary().hasGap).toBe(false)
    expect(await placedEdits(reader)).toHaveLength(10)
    expect(reader.summary().hasGap).toBe(true)
  })
})
