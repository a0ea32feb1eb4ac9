import type { DeletedNamespace, Identity, ResourceChange } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { planNamespaces } from './plan-namespaces.ts'
import type { UndoClient } from './reads.ts'
import { edit } from './testing/scripted-client.ts'

const settings = { kind: 'leaf', match: '^web', comment: 'old' } as const
const WEB = { path: 'shop/web', settings }
const EMPTY = { kind: 'leaf', match: null, comment: '', revision: 5 }

async function plan(deletedNamespaces: DeletedNamespace[], tree: object, prefix = '') {
  const stored = new Map(Object.entries({ '': {}, ...tree }))
  const client = { namespaces: { get: (path: string) => Promise.resolve(stored.get(path)) } }
  const edits = [edit('delete', { ns: 'shop', template: true })]
  const { namespaces, conflicts } = await planNamespaces(
    client as unknown as UndoClient,
    { deletedNamespaces, edits } as ResourceChange,
    { rules: [{ area: 'namespaces', may: 'write', prefix }] } as Identity,
  )
  return [namespaces, conflicts.map(({ reason }) => reason).join(' ')]
}

test('parents return first, and without settings only templates make a branch', async () => {
  expect(await plan([WEB, { path: 'shop/db' }, { path: 'shop' }], {})).toEqual([
    [
      { path: 'shop', kind: 'inner' },
      { path: 'shop/db', kind: 'leaf' },
      { path: 'shop/web', ...settings },
    ],
    '',
  ])
})

test('a namespace needs its parent, and the right to write it', async () => {
  expect(await plan([WEB], {})).toEqual([[], expect.stringContaining('parent "shop" does not')])
  expect(await plan([WEB], { shop: {} }, 'hr')).toEqual([[], expect.stringContaining('operator')])
})

test.for<[object, object[], string]>([
  [{}, [{ match: '^web', comment: 'old' }], ''],
  [settings, [], ''],
  [{ match: '^new' }, [{ comment: 'old' }], 'It exists again, with another pattern.'],
  [{ comment: 'new' }, [{ match: '^web' }], 'It exists again, with another comment.'],
  [{ kind: 'inner' }, [], 'It exists again, as a branch.'],
])('a namespace that exists again with %j gets %j', async ([now, patches, reason]) => {
  expect(await plan([WEB], { 'shop/web': { ...EMPTY, ...now } })).toEqual([
    patches.map((patch) => ({ path: 'shop/web', kind: 'leaf', ifRevision: 5, ...patch })),
    reason,
  ])
})

test.for([{ path: 'a' }, { path: 'a', settings: { kind: 'leaf' as const, comment: '' } }])(
  'the new settings of a namespace stay if the old one was %j',
  async (old) => {
    expect(await plan([old], { a: { ...EMPTY, ...settings } })).toEqual([[], ''])
  },
)
