import { expect, test } from 'vitest'
import type { Catalog } from '../../catalog/index.ts'
import { setUpNode } from '../testing/set-up.ts'

const type = 'note'
const NOTE = { properties: { name: 'a' } }
const leaf = (name: string) => ({ name, kind: 'leaf', comment: 'secret' }) as const
const INCOMPLETE = [{ changes: [], isIncomplete: true }]
const one = (change: object) => [{ changes: [change] }]

/** The caller may read `pay/api`, which has the leaf `v1`, and `new/api`. `pay` and `new` only lead there. */
async function setUp() {
  const t = await setUpNode()
  const { namespaces } = t.planes.catalog
  await namespaces.create('', { name: 'pay', kind: 'inner' })
  await namespaces.create('', leaf('solo'))
  await namespaces.create('pay', leaf('db'))
  await namespaces.create('pay', { name: 'api', kind: 'inner' })
  await namespaces.create('pay/api', leaf('v1'))
  const { catalog } = t.as(
    'read namespaces pay/api',
    'read namespaces new/api',
    'read namespaces solo/api',
  )
  return Object.assign(t, { view: catalog.namespaces })
}

test.for<readonly [string, (catalog: Catalog) => Promise<unknown>, readonly object[]]>([
  [
    'a new readable namespace',
    (c) => c.namespaces.create('pay/api', leaf('v2')),
    one({ kind: 'created', namespace: { comment: 'secret' } }),
  ],
  [
    'a new namespace on the way',
    (c) => c.namespaces.create('', leaf('new')),
    one({ kind: 'created', namespace: { path: 'new', comment: '' } }),
  ],
  ['a new hidden namespace', (c) => c.namespaces.create('pay', leaf('web')), []],
  [
    'a change of a readable namespace',
    (c) => c.namespaces.change('pay/api', { comment: 'a' }),
    one({ kind: 'changed' }),
  ],
  ['a change of a namespace on the way', (c) => c.namespaces.change('pay', { comment: 'a' }), []],
  [
    'a resource in a readable namespace',
    (c) => c.resources.add({ type, ns: 'pay/api/v1' }, NOTE),
    one({ kind: 'resources' }),
  ],
  ['a resource in a namespace on the way', (c) => c.resources.add({ type, ns: 'solo' }, NOTE), []],
  [
    'the deletion of a namespace on the way',
    (c) => c.namespaces.delete('solo'),
    one({ kind: 'deleted', path: 'solo' }),
  ],
  ['the deletion of a hidden namespace', (c) => c.namespaces.delete('pay/db'), []],
  [
    'a move between readable paths',
    (c) => c.namespaces.change('pay/api/v1', { name: 'v2' }),
    one({ kind: 'moved' }),
  ],
  [
    'a move from a hidden path that also makes a leaf a branch',
    (c) => c.namespaces.change('pay/db', { parent: 'pay/api/v1' }, { mayBranch: () => true }),
    INCOMPLETE,
  ],
  ['a move between hidden paths', (c) => c.namespaces.change('pay/db', { name: 'sql' }), []],
  [
    'a move to a hidden path',
    (c) => c.namespaces.change('pay/api/v1', { parent: 'pay' }),
    INCOMPLETE,
  ],
  [
    'a move from a hidden path',
    (c) => c.namespaces.change('pay/db', { parent: 'pay/api' }),
    INCOMPLETE,
  ],
])(
  'a watcher learns only its part of %s, at once and when it resumes',
  async ([, change, seen]) => {
    await using t = await setUp()
    const { revision } = t.planes.catalog.status()
    const heard: unknown[] = []
    t.view.subscribe('', (changes) => heard.push(changes))

    await change(t.planes.catalog)

    expect(heard).toMatchObject(seen)
    expect(t.view.changesSince('', revision)).toEqual(heard)
  },
)

test('the tree counts the resources of a namespace only for a caller who may read it', async () => {
  await using t = await setUp()
  for (const ns of ['solo', 'pay/api/v1']) await t.planes.catalog.resources.add({ type, ns }, NOTE)
  const countIn = (path: string) => t.view.tree(path, 1).resources.get(type)
  expect([countIn('solo'), countIn('pay/api/v1')]).toEqual([undefined, 1])
})
