import { expect, test, vi } from 'vitest'
import { setUpCatalog, type CatalogSetUp } from '../../testing/catalog/catalog-harness.ts'
import { CatalogCore } from '../catalog-core.ts'

const BRANCHING = { mayBranch: () => true }
const CHILD = { name: 'eu', kind: 'leaf' } as const
const MACHINE = { properties: { hostname: 'db-1' } }

/** The leaf `shop/db` has copies of two templates. */
async function setUp(options: CatalogSetUp = {}) {
  const t = await setUpCatalog(options)
  const { namespaces, resources } = t.catalog
  await namespaces.create('', { name: 'shop', kind: 'inner' })
  for (const type of ['collect', 'note']) {
    await resources.add({ type, ns: 'shop', template: true }, { properties: { name: 'cpu' } })
  }
  await namespaces.create('shop', { name: 'db', kind: 'leaf' })
  const ids = (ns: string, template = false) =>
    ['collect', 'note'].flatMap((type) =>
      resources.list({ type, ns, template, limit: 9 }).resources.map(({ id }) => id),
    )
  return { ...t, namespaces, resources, ids }
}

test('the copies of templates become templates and back, and all ids stay', async () => {
  await using t = await setUp()
  const [{ id }, copies] = [t.namespaces.get('shop/db'), t.ids('shop/db')]
  await t.namespaces.change('shop/db', { kind: 'inner' })
  expect([t.ids('shop/db'), t.ids('shop/db', true)]).toEqual([[], copies])
  await t.namespaces.change('shop/db', { kind: 'leaf' })
  expect([t.namespaces.get('shop/db').id, t.ids('shop/db'), copies.length]).toEqual([id, copies, 2])
})

test('a new or moved child makes a branch of an empty leaf in one commit', async () => {
  await using t = await setUp()
  const { revision } = await t.namespaces.create('shop/db', CHILD, BRANCHING)
  expect(t.namespaces.get('shop/db')).toMatchObject({ kind: 'inner', revision })
  expect([t.ids('shop/db', true).length, t.ids('shop/db/eu').length]).toEqual([2, 2])
  await t.namespaces.create('', { name: 'lab', kind: 'leaf' })
  await t.namespaces.change('shop/db', { parent: 'lab' }, BRANCHING)
  expect(t.namespaces.get('lab').kind).toBe('inner')
  const refused = t.namespaces.change('lab', { kind: 'leaf' })
  await expect(refused).rejects.toMatchObject({
    code: 'not_empty',
    details: { what: 'namespaces' },
  })
})

test.each(['machine', 'collect', 'note'])('a leaf with a %s of its own stays one', async (type) => {
  await using t = await setUp()
  await t.resources.add({ type, ns: 'shop/db' }, { properties: { name: 'x', hostname: 'x' } })
  const message = expect.stringContaining(`resources of the type ${type}`)
  const changed = t.namespaces.change('shop/db', { kind: 'inner' })
  await expect(changed).rejects.toMatchObject({ code: 'not_empty', message })
  const created = t.namespaces.create('shop/db', CHILD, BRANCHING)
  await expect(created).rejects.toMatchObject({ code: 'invalid_parent', message })
})

test('a refused child, a pattern and the pool leave the kind as it is', async () => {
  await using t = await setUp()
  const create = (parent: string, more = {}) =>
    t.namespaces.create(parent, { ...CHILD, ...more }, BRANCHING)
  const twins = new Map([['collect', [{ name: 'cpu' }]]])
  await expect(create('shop/db', { resources: twins })).rejects.toThrow(/cpu/)
  await t.namespaces.change('shop/db', { match: '^db-' })
  await expect(create('shop/db')).rejects.toThrow(/hostname pattern/)
  await expect(create('pool')).rejects.toThrow(/another parent/)
  await expect(t.namespaces.change('pool', { kind: 'inner' })).rejects.toThrow(/built in/)
  expect(t.namespaces.get('shop/db').kind).toBe('leaf')
})

type Harness = Awaited<ReturnType<typeof setUp>>
type Write = (catalog: Harness['catalog']) => Promise<unknown>
const addMachine: Write = ({ resources }) => resources.add({ type: 'machine', ns: 'x' }, MACHINE)
const addChild: Write = ({ namespaces }) => namespaces.create('x', CHILD)
const toBranch: Write = ({ namespaces }) => namespaces.change('x', { kind: 'inner' })
const toLeaf: Write = ({ namespaces }) => namespaces.change('x', { kind: 'leaf' })

test.each([
  ['a resource after the change', 'leaf', toBranch, addMachine, 'invalid_parent'],
  ['the change after a resource', 'leaf', addMachine, toBranch, 'not_empty'],
  ['a child after the change', 'inner', toLeaf, addChild, 'invalid_parent'],
  ['the change after a child', 'inner', addChild, toLeaf, 'not_empty'],
] as const)('a node with an old view cannot write %s', async (...[, kind, first, second, code]) => {
  await using t = await setUpCatalog()
  await t.catalog.namespaces.create('', { name: 'x', kind })
  await using other = await t.another()
  const commit = t.engine.commit.bind(t.engine)
  // The first write overtakes the second between its plan and its commit.
  vi.spyOn(t.engine, 'commit').mockImplementationOnce(async (planned) => {
    await first(other.catalog)
    return commit(planned)
  })
  await expect(second(t.catalog)).rejects.toMatchObject({ code })
})

test('waits until no node of an earlier release shares the catalog', async () => {
  await using t = await setUp({ nodes: () => ({ hasEarlierRelease: () => true }) })
  using _ = vi.spyOn(CatalogCore.prototype, 'isShared', 'get').mockReturnValue(true)
  await expect(t.namespaces.change('shop/db', { kind: 'inner' })).rejects.toThrow(
    /finish the upgrade/,
  )
  await expect(t.namespaces.create('shop/db', CHILD, BRANCHING)).rejects.toThrow(/all nodes run/)
  await expect(t.namespaces.create('', { ...CHILD, name: '订单' })).rejects.toThrow(
    /finish the upgrade/,
  )
  await expect(t.namespaces.change('shop', { name: '商店' })).rejects.toThrow(/finish the upgrade/)
  await t.namespaces.change('shop/db', { kind: 'leaf', name: 'data' })
})
