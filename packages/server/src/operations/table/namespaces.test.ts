import { expect, test } from 'vitest'
import { RECORD_BYTES, type Catalog } from '../../catalog/index.ts'
import { backupOf, inPieces } from '../../testing/catalog/backup-files.ts'
import { rowsAbout, runCases, type Cases } from '../testing/row-cases.ts'
import { setUpNode, type Right, type TestNode } from '../testing/set-up.ts'

const type = 'note'
const named = (name: string) => ({ properties: { name } })
const records = (writes: number) =>
  ({ writes, resourceBytes: writes * RECORD_BYTES, memory: 'data' }) as const

const READ = 'read namespaces pay/api'
const WRITE = 'write namespaces pay/api'
const READ_ANY = { needs: 'read namespaces any', as: READ } as const
const READ_BELOW = { needs: 'read namespaces any pay', as: READ } as const
/** What a caller sees of a namespace that only leads to one that it may read. */
const BARE_PAY = { path: 'pay', comment: '', revision: 0 }
/** A hostname that only the writer of the whole tree may give to a leaf. */
const FOREIGN_HOST = { properties: { hostname: 'db-1' } }
const FOREIGN = { fails: 'forbidden' } as const

/** The history names the caller of these writes. */
const signed = <Case extends object>(cases: readonly NoInfer<Case>[]): readonly Case[] =>
  cases.map((one) => ({ ...one, isSigned: true }))

/** The branch `pay` has the leaves `api` and `db`. Each has a note with the id `shared`. */
async function fill({ namespaces, resources, types }: Catalog): Promise<void> {
  await namespaces.create('', { name: 'pay', kind: 'inner', comment: 'secret' })
  await types.put(type, { primaryKey: 'name' })
  for (const name of ['api', 'db']) {
    await namespaces.create('pay', { name, kind: 'leaf', comment: 'secret' })
    await resources.add(
      { type, ns: `pay/${name}` },
      { id: 'shared', ...named(name) },
      { change: name },
    )
  }
}

async function scene({ planes: { catalog } }: TestNode): Promise<Cases> {
  await fill(catalog)
  return {
    ...(await namespaceCases(catalog)),
    ...(await resourceCases(catalog)),
    ...otherCases(),
    ...historyCases(),
  }
}

async function namespaceCases({ namespaces }: Catalog): Promise<Cases> {
  await namespaces.create('', { name: 'empty', kind: 'leaf' })
  const idOf = (path: string) => namespaces.get(path).id
  const leaf = { name: 'new', kind: 'leaf' } as const
  const branching = { mayBranch: () => true }
  const inEmpty = { args: ['empty', leaf, branching], cost: records(1) } as const
  const child = { name: 'empty/new' }
  const moving = (to: string) => ({ audit: [{ name: 'pay/api', to }], cost: records(1) })
  const all = (...paths: string[]) => paths.map((path) => `write namespaces all ${path}` as const)
  return {
    'catalog.namespaces.create': [
      {
        args: ['pay', leaf],
        needs: 'write namespaces pay/new',
        audit: [{ name: 'pay/new' }],
        cost: records(1),
      },
      {
        args: ['', leaf],
        needs: 'write namespaces new',
        audit: [{ name: 'new' }],
        cost: records(1),
      },
      {
        ...FOREIGN,
        args: ['pay', { ...leaf, match: '^db' }],
        as: 'write namespaces pay',
        audit: [{ name: 'pay/new' }],
        cost: records(1),
      },
      // A leaf becomes a branch only if the request allows that, and the caller may write the leaf.
      { ...inEmpty, as: 'write namespaces empty/new', fails: 'invalid_parent', audit: [child] },
      {
        ...inEmpty,
        args: ['empty', leaf],
        as: 'write namespaces empty',
        fails: 'invalid_parent',
        audit: [child],
      },
      {
        ...inEmpty,
        args: ['empty', leaf, {}],
        as: 'write namespaces empty',
        fails: 'invalid_parent',
        audit: [child],
      },
      {
        ...inEmpty,
        as: 'write namespaces empty',
        audit: [{ name: 'empty', action: 'branch' }, child],
      },
    ],
    'catalog.namespaces.change': [
      { ...moving('pay/api'), args: ['pay/api', { comment: '' }], needs: WRITE },
      {
        args: ['empty', { kind: 'inner' }],
        needs: all('empty'),
        audit: [{ name: 'empty', to: 'empty', action: 'branch' }],
        cost: records(1),
      },
      {
        ...moving('pay/web'),
        args: ['pay/api', { name: 'web' }],
        needs: all('pay/api', 'pay/web'),
      },
      { ...moving('api'), args: ['pay/api', { parent: '' }], needs: all('pay/api', 'api') },
      { args: ['empty', { name: 'full' }], as: all('empty'), lacks: 'write namespaces all full' },
      {
        args: ['pay/api', { parent: 'empty' }, branching],
        needs: all('pay/api', 'empty/api'),
        as: all('pay/api', 'empty'),
        audit: [{ name: 'empty', action: 'branch' }, ...moving('empty/api').audit],
        cost: records(1),
      },
    ],
    'catalog.namespaces.delete': {
      args: ['empty'],
      needs: all('empty'),
      audit: [{ name: 'empty' }],
      cost: 'removal',
      isSigned: true,
    },
    'catalog.namespaces.version': { ...READ_ANY, args: [] },
    'catalog.namespaces.get': [
      { ...READ_BELOW, args: ['pay'], returns: BARE_PAY },
      { args: ['pay/api'], as: READ, returns: { comment: 'secret' } },
    ],
    'catalog.namespaces.find': [
      { ...READ_ANY, args: ['pay'], returns: BARE_PAY },
      { args: ['pay/db'], as: READ, returns: undefined },
      { args: ['pay/api/none'], as: READ, returns: undefined },
    ],
    'catalog.namespaces.byId': [
      { ...READ_ANY, args: [idOf('pay')], returns: BARE_PAY },
      { args: [idOf('pay/db')], as: READ, returns: undefined },
    ],
    'catalog.namespaces.below': {
      ...READ_BELOW,
      args: ['pay'],
      returns: [BARE_PAY, { path: 'pay/api' }],
    },
    'catalog.namespaces.tree': {
      ...READ_BELOW,
      args: ['pay', 9],
      returns: { ...BARE_PAY, children: [{ path: 'pay/api', comment: 'secret' }] },
    },
    'catalog.namespaces.subscribe': { ...READ_BELOW, args: ['pay', () => {}] },
    'catalog.namespaces.changesSince': [
      { ...READ_BELOW, args: ['pay', 0] },
      { args: ['pay', -1], as: READ, returns: undefined },
    ],
  }
}

async function resourceCases({ resources }: Catalog): Promise<Cases> {
  const [api, db] = [
    { type, ns: 'pay/api' },
    { type, ns: 'pay/db' },
  ]
  const machines = { ...api, type: 'machine' }
  for (const id of ['one', 'two']) await resources.add(api, { id, ...named(id) })
  await resources.add(machines, { id: 'own', properties: { hostname: 'api-1' } })
  const line = (id: string, { ns: name } = api) => {
    const key = id === 'shared' ? name.slice('pay/'.length) : id
    return { name, type, id, key }
  }
  const shared = { type, id: 'shared' }
  const transfer = { type, from: api.ns, to: db.ns, ids: ['one', 'two'] }
  const transferred = {
    audit: transfer.ids.map((id) => ({ ...line(id), to: db.ns })),
    cost: records(2),
  }
  const taking = { ...FOREIGN, as: WRITE, cost: records(1) } as const
  const machineLine = { name: api.ns, type: 'machine' }
  const toOwn = 'write namespaces pay/db'
  return {
    'catalog.resources.add': signed([
      { ...taking, args: [machines, FOREIGN_HOST], audit: [machineLine] },
      {
        args: [api, { id: 'new', ...named('new') }],
        needs: WRITE,
        audit: [line('new')],
        cost: records(1),
      },
    ]),
    'catalog.resources.replace': signed([
      { ...taking, args: [machines, [FOREIGN_HOST]], audit: [machineLine] },
      {
        args: [api, [named('a'), named('b')]],
        needs: WRITE,
        audit: [{ name: api.ns, type }],
        cost: records(2),
      },
      { args: [api, []], needs: WRITE, audit: [{ name: api.ns, type }] },
    ]),
    'catalog.resources.merge': signed([
      {
        ...taking,
        args: [{ ...machines, id: 'own' }, FOREIGN_HOST.properties],
        audit: [{ ...machineLine, id: 'own' }],
      },
      // Without a namespace, a write concerns each row with the id that the caller may read.
      { args: [shared, { a: '1' }], as: [WRITE, 'read namespaces pay'], lacks: toOwn },
      {
        args: [shared, { a: '1' }],
        needs: 'write namespaces any',
        as: WRITE,
        audit: [line('shared')],
        cost: records(1),
      },
      {
        args: [{ ...db, ...shared }, { a: '1' }],
        needs: toOwn,
        audit: [line('shared', db)],
        cost: records(1),
      },
    ]),
    'catalog.resources.delete': signed([
      { args: [{ ...api, id: 'one' }], needs: WRITE, audit: [line('one')], cost: 'removal' },
      { args: [shared], as: WRITE, audit: [line('shared')], cost: 'removal' },
    ]),
    'catalog.resources.batch': signed([
      { args: [type, []], as: READ, lacks: 'write namespaces any' },
      {
        ...taking,
        args: ['machine', [{ add: { ns: api.ns, ...FOREIGN_HOST } }]],
        audit: [{ ...machineLine, action: 'add' }],
      },
      {
        args: [
          type,
          [
            { add: { ns: 'empty', id: 'new', ...named('new') } },
            { update: { ns: api.ns, id: 'one', properties: { a: '1' } } },
            { delete: { ns: db.ns, id: 'shared' } },
          ],
        ],
        needs: ['write namespaces empty', WRITE, toOwn],
        audit: [
          { name: 'empty', type, id: 'new', key: 'new', action: 'add' },
          { ...line('one'), action: 'update' },
          { ...line('shared', db), action: 'delete' },
        ],
        cost: records(2),
      },
    ]),
    'catalog.resources.check': [
      {
        ...READ_ANY,
        args: [type, [{ add: { ns: api.ns, ...named('new') } }]],
        returns: [{ error: { code: 'forbidden', details: { may: 'write' } } }],
      },
      { args: [type, [{ add: { ns: api.ns, ...named('new') } }]], as: WRITE, returns: [] },
      {
        args: ['machine', [{ add: { ns: api.ns, ...FOREIGN_HOST } }]],
        as: WRITE,
        returns: [{ error: { code: 'forbidden' } }],
      },
    ],
    'catalog.resources.copy': signed([
      {
        ...taking,
        args: [{ type: 'machine', from: api.ns, to: db.ns, ids: ['own'] }],
        as: [READ, toOwn],
        audit: [{ ...machineLine, id: 'own', to: db.ns }],
      },
      { ...transferred, args: [transfer], needs: [READ, toOwn] },
    ]),
    'catalog.resources.move': {
      ...transferred,
      args: [transfer],
      needs: [WRITE, toOwn],
      returns: { resources: [{ ns: db.ns }, { ns: db.ns }] },
      isSigned: true,
    },
    'catalog.resources.list': {
      ...READ_BELOW,
      args: [{ type, ns: 'pay', limit: 9 }],
      as: 'read namespaces pay/db',
      returns: { resources: [{ ns: db.ns }] },
    },
    'catalog.resources.byId': [
      { ...READ_ANY, args: [type, 'shared'], returns: [{ ns: api.ns }] },
      { args: [type, 'shared', api], needs: READ },
    ],
  }
}

const historyCases = (): Cases => ({
  'catalog.resourceHistory.list': {
    ...READ_BELOW,
    args: [{ ns: 'pay', name: 'shared', limit: 9 }],
    returns: { changes: [{ id: 'api' }] },
    cost: { writes: 0, isUnrated: true, searches: 1 },
  },
  'catalog.resourceHistory.get': [
    { ...READ_ANY, args: ['api', { limit: 9 }], returns: { change: { edits: [{ key: 'api' }] } } },
    { args: ['db', { limit: 9 }], as: READ, fails: 'resource_not_found' },
  ],
  'catalog.resourceHistory.purge': {
    args: ['db'],
    needs: 'write operator db',
    audit: [{ name: 'db' }],
  },
})

const OF_OPERATOR = { needs: 'write operator other', audit: [{ name: 'other' }] } as const

const noBackup = () => inPieces(Buffer.from('no backup\n'))

const otherCases = (): Cases => ({
  'catalog.search': {
    ...READ_BELOW,
    args: [{ ns: 'pay', type, value: 'db', mode: 'exact', limit: 9 }],
    returns: { hits: [], scanned: 0 },
    cost: { writes: 0, isUnrated: true, searches: 1 },
  },
  'catalog.subtrees.restore': signed([
    {
      args: [noBackup(), { ns: 'pay' }],
      needs: 'write namespaces all pay',
      fails: 'invalid_backup',
      audit: [{ name: 'pay' }],
      cost: records(1),
    },
    {
      args: [noBackup(), { ns: 'pay', isDryRun: true }],
      as: 'write namespaces pay',
      fails: 'invalid_backup',
      cost: records(1),
    },
  ]),
  'catalog.types.put': { ...OF_OPERATOR, args: ['other', { primaryKey: 'name' }] },
  'catalog.types.delete': { ...OF_OPERATOR, args: ['other'], fails: 'resource_not_found' },
  'catalog.types.get': { ...READ_ANY, args: [type] },
  'catalog.types.list': { ...READ_ANY, args: [] },
})

test.for(rowsAbout('namespaces'))(
  '%s needs, shows, costs and logs what its cases say',
  async (row) => {
    expect(await runCases(row, scene)).toBeGreaterThan(0)
  },
)

test('the restore of a subtree needs the rights for the parents and the types that it adds', async () => {
  await using source = await setUpNode()
  await fill(source.planes.catalog)
  const file = await backupOf(source.catalog.engine)
  await using t = await setUpNode()
  const restoreAs = (...rights: readonly Right[]) =>
    t.as(...rights).catalog.subtrees.restore(inPieces(file), { ns: 'pay/api' })

  await expect(restoreAs(WRITE)).rejects.toMatchObject({ details: { may: 'write', name: 'pay' } })
  await expect(restoreAs('write namespaces pay', 'read operator')).rejects.toMatchObject({
    details: { area: 'operator', may: 'write', name: type },
  })
  expect(t.planes.catalog.namespaces.find('pay')).toBeUndefined()

  await restoreAs('write namespaces pay', 'write operator')
  expect(t.planes.catalog.namespaces.find('pay/api')).toBeDefined()
})

test('the report of a restore names the new place of a resource only if the caller may read it', async () => {
  await using t = await setUpNode()
  const { resources } = t.planes.catalog
  await fill(t.planes.catalog)
  await resources.add({ type, ns: 'pay/api' }, { id: 'moved', ...named('moved') })
  const file = await backupOf(t.catalog.engine)
  await resources.move({ type, from: 'pay/api', to: 'pay/db', ids: ['moved'] })
  const reportOf = async (...rights: readonly Right[]) => {
    const options = { ns: 'pay/api', isDryRun: true }
    const { subtree } = await t.as(...rights).catalog.subtrees.restore(inPieces(file), options)
    return JSON.stringify(subtree.changes)
  }

  expect(await reportOf(WRITE)).toContain('has moved to another namespace')
  expect(await reportOf(WRITE, 'read namespaces pay/db')).toContain('has moved to pay/db')
})

test('a watcher of a subtree gets only the revisions in which it may see something', async () => {
  await using t = await setUpNode()
  const { namespaces, resources } = t.planes.catalog
  await fill(t.planes.catalog)
  const { revision } = t.planes.catalog.status()
  const { catalog } = t.as(READ)
  const heard: unknown[] = []
  catalog.namespaces.subscribe('pay', (changes) => heard.push(changes))

  await namespaces.change('pay/db', { comment: 'hidden' })
  await resources.add({ type, ns: 'pay/api' }, named('new'))

  expect(heard).toMatchObject([{ changes: [{ path: 'pay/api' }] }])
  expect(catalog.namespaces.changesSince('pay', revision)).toEqual(heard)
})
