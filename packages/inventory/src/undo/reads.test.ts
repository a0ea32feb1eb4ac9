import type { ResourceEdit } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { readChange, readPresentRows } from './reads.ts'
import { edit, row, scriptedClient, type Script } from './testing/scripted-client.ts'

const updates = (length: number) =>
  Array.from({ length }, (_, at) => edit('update', { id: String(at) }))

/** Reads the rows for the undo of the change `c`. */
async function read(edits: readonly ResourceEdit[], script: Script = {}) {
  const { client, calls } = scriptedClient(script)
  const { type, template = false } = edits[0] ?? expect.unreachable()
  return { ...(await readPresentRows(edits, { client, change: 'c', type, template })), calls }
}

test('a change is read with all its pages, and reports progress between them', async () => {
  const { client } = scriptedClient({ changes: { c: updates(5) } })
  const progress: number[] = []
  const change = await readChange(client, 'c', { onProgress: ({ done }) => progress.push(done) })
  expect([change.edits, progress]).toEqual([updates(5), [2, 4]])
})

test('each id is looked up once, and the history is not read', async () => {
  const rows = [row(), row({}, { id: '2' })]
  expect(await read([edit('add'), edit('update')], { rows })).toEqual({
    rows: [row()],
    movedTo: new Set(),
    calls: ['rows 1'],
  })
})

test('with more than 50 edits all resources are read at once, but not all templates', async () => {
  expect((await read(updates(50))).calls).toHaveLength(50)
  expect((await read(updates(51))).calls).toEqual(['every'])
  expect((await read(updates(51).map((one) => ({ ...one, template: true })))).calls).toHaveLength(
    51,
  )
})

test('a deleted machine is also searched in lowercase and uppercase, and each row counts once', async () => {
  const rows = ['Web', 'web', 'WEB'].map((hostname, at) => row({ hostname }, { id: `${at + 1}` }))
  const others = [row({ hostname: 'db' }, { id: '9' })]
  const found = await read([edit('delete', { key: 'Web' })], { rows: [...rows, ...others] })
  expect(found.rows).toEqual(rows)
})

test('a deleted resource of a type without unique names is looked up only by id', async () => {
  expect((await read([edit('delete', { type: 'alarm' })])).calls).toEqual(['rows 1'])
})

test('deleted templates are compared with the lists of their namespaces, if those exist', async () => {
  const edits = ['gone', 'a', 'a'].map((ns) => edit('delete', { ns, template: true }))
  const rows = [row({}, { id: '2' })]
  expect(await read(edits, { rows, missing: ['gone'] })).toMatchObject({
    rows,
    calls: ['rows 1', 'list a'],
  })
})

test('if a row is elsewhere, only the later moves of its type count', async () => {
  const move = (ns: string, type = 'machine') => edit('move', { ns, from: 'a', type })
  const changes = {
    newest: [move('b'), move('x', 'alarm'), edit('add', { ns: 'y' })],
    unrelated: [edit('update')],
    later: [move('d')],
    c: [edit('update')],
    earlier: [move('z')],
  }
  const { movedTo, calls } = await read(changes.c, { changes, rows: [row({}, { ns: 'b' })] })
  expect([...movedTo]).toEqual(['1 b', '1 d'])
  expect(calls).not.toContain('change unrelated')
})

test('the search for later moves ends with the history if the change has expired', async () => {
  const changes = { later: [edit('move', { ns: 'b', from: 'a' })] }
  const { movedTo } = await read([edit('update')], { changes, rows: [row({}, { ns: 'b' })] })
  expect([...movedTo]).toEqual(['1 b'])
})
