import type { ResourceEdit } from '@rollcall/protocol'
import { describe, expect, test } from 'vitest'
import { planUndo } from './plan-undo.ts'
import { edit, row, scriptedClient, type Script } from './testing/scripted-client.ts'

const WEB = { hostname: 'web' }
const STORED = { ns: 'a', id: '1', ifRevision: 7 }
const DELETE = edit('delete', { before: WEB })
const RESTORE = { add: { ns: 'a', id: '1', properties: WEB } }

async function plan(edits: readonly ResourceEdit[], script: Script = {}) {
  const { client, calls } = scriptedClient({ ...script, changes: { c: edits } })
  const planned = await planUndo(client, 'c')
  const operations = planned.batches.flatMap(({ steps }) => steps.map((step) => step.operation))
  return { ...planned, operations, calls }
}

test('an unknown change cannot be undone', async () => {
  const { client } = scriptedClient({})
  await expect(planUndo(client, 'c')).rejects.toMatchObject({ code: 'resource_not_found' })
})

test('an add is undone by a delete of the revision that was read', async () => {
  const { operations, edits } = await plan([edit('add', { after: WEB })], { rows: [row()] })
  expect([operations, edits]).toEqual([[{ delete: STORED }], [DELETE]])
})

test('a delete is undone by an add with the same id', async () => {
  const { operations, edits } = await plan([DELETE])
  expect([operations, edits]).toEqual([[RESTORE], [edit('add', { after: WEB })]])
})

test('an update is undone by a patch of only its properties', async () => {
  const before = { rack: 'r1', os: null }
  const after = { rack: 'r2', os: 'bsd' }
  const rows = [row({ ...after, owner: 'ann' })]
  const { operations, edits } = await plan([edit('update', { before, after })], { rows })
  expect(operations).toEqual([{ update: { ...STORED, properties: before } }])
  expect(edits).toEqual([edit('update', { before: after, after: before })])
})

test.each([
  ['r1', 0],
  ['r3', 1],
])('an update is not undone if the value is now %s, with %i conflicts', async (rack, count) => {
  const update = edit('update', { before: { rack: 'r1' }, after: { rack: 'r2' } })
  const { batches, edits, conflicts } = await plan([update], { rows: [row({ rack })] })
  expect([batches, edits, conflicts.length]).toEqual([[], [], count])
})

test('a move is undone by a delete and an add, and shown as a move', async () => {
  const { operations, edits } = await plan([edit('move', { from: 'b' })], { rows: [row()] })
  expect(operations).toEqual([{ delete: STORED }, { add: { ...RESTORE.add, ns: 'b' } }])
  expect(edits).toEqual([edit('move', { from: 'a', ns: 'b' })])
})

test('each type, and its templates, get their own batches', async () => {
  const { batches } = await plan([
    DELETE,
    { ...DELETE, template: true },
    { ...DELETE, type: 'app' },
  ])
  expect(batches.map(({ type, template }) => [type, template])).toEqual([
    ['machine', false],
    ['machine', true],
    ['app', false],
  ])
})

test('a template is not restored into a namespace that no longer exists', async () => {
  const deletes = ['gone', 'a'].map((ns) => ({ ...DELETE, ns, template: true }))
  const { operations, edits, conflicts, calls } = await plan(deletes, { missing: ['gone'] })
  expect(operations).toEqual([RESTORE])
  expect(edits).toMatchObject([{ action: 'add', template: true }])
  expect(conflicts).toMatchObject([
    { ns: 'gone', reason: 'The namespace "gone" does not exist; create it first.' },
  ])
  expect(calls).not.toContain('check')
})

test.each([
  ['forbidden', 'Refused. An operator can finish the undo.'],
  ['schema_violation', 'Refused.'],
])('a write that fails with %s becomes a conflict, and the others stay', async (code, reason) => {
  const other = edit('delete', { id: '2', key: 'db', ns: 'b', before: { hostname: 'db' } })
  const refuse = (operation: string) => (operation.includes('"db"') ? code : undefined)
  const { operations, conflicts } = await plan([DELETE, other], { refuse })
  expect(operations).toEqual([RESTORE])
  expect(conflicts).toEqual([{ type: 'machine', name: 'db', ns: 'b', reason }])
})

describe('two machines that have swapped their names', () => {
  const DB = { hostname: 'db' }
  const swap = [
    edit('update', { before: DB, after: WEB }),
    edit('update', { id: '2', key: 'db', before: WEB, after: DB }),
  ]
  const rows = [row(), row(DB, { id: '2' })]

  test('are both deleted before either is added, and shown as updates', async () => {
    const { operations, edits } = await plan(swap, { rows })
    expect(operations.flatMap((one) => Object.keys(one))).toEqual([
      'delete',
      'delete',
      'add',
      'add',
    ])
    expect(edits.map(({ action }) => action)).toEqual(['update', 'update'])
  })

  test('both stay if one is refused, since the other then lacks its name', async () => {
    function refuse(operation: string, batch: string) {
      if (!operation.includes('"add"')) return undefined
      if (operation.includes('"db"')) return 'schema_violation'
      return batch.includes('"id":"1"') ? undefined : 'already_exists'
    }
    const { operations, conflicts } = await plan(swap, { rows, refuse })
    expect([operations, conflicts.map(({ name }) => name)]).toEqual([[], ['web', 'db']])
  })
})

describe('a deleted machine that its agent has registered again in the pool', () => {
  const rows = [row({ status: 'online' }, { id: '2', ns: 'pool' })]

  test('replaces that row', async () => {
    const { operations, edits } = await plan([DELETE], { rows })
    expect(operations).toEqual([{ delete: { ...STORED, ns: 'pool', id: '2' } }, RESTORE])
    expect(edits.map(({ action, ns }) => `${action} ${ns}`)).toEqual(['delete pool', 'add a'])
  })

  test('is restored even if the caller may not delete that row', async () => {
    const refuse = (operation: string) => (operation.includes('"pool"') ? 'forbidden' : undefined)
    const { operations, conflicts } = await plan([DELETE], { rows, refuse })
    expect(operations).toEqual([RESTORE])
    expect(conflicts).toMatchObject([{ name: 'web', ns: 'pool' }])
  })
})

test.for([
  ['node', { ...WEB, status: 'dead' }],
  ['client', { ...WEB, status: 'dead', deadSince: '9' }],
] as const)('a dead machine that the %s has deleted returns as %j', async ([origin, after]) => {
  const before = { ...WEB, status: 'dead', deadSince: '9' }
  const { edits, notes } = await plan([edit('delete', { before })], { fields: { origin } })
  expect(edits).toEqual([edit('add', { after })])
  expect(notes).toEqual([expect.stringContaining('removeAfterMs')])
})

test.for([
  [5, 0],
  [6, 1],
] as const)(
  'if the history lacks changes before %i, the undo of one at 5 has %i warnings',
  async ([since, count]) => {
    const reach = { since: 1, shortened: [{ origin: 'client' as const, since }] }
    const script = { fields: { at: 5 }, reach, rows: [row({}, { ns: 'b' })] }
    expect((await plan([edit('update')], script)).notes).toHaveLength(count)
  },
)
