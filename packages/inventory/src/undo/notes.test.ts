import type { Identity, ResourceChange } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import {
  addressNotes,
  deadNotes,
  namespaceNotes,
  patternNotes,
  purgeNote,
  twinNotes,
  undoNotes,
} from './notes.ts'
import { edit, row } from './testing/scripted-client.ts'

const HIDDEN = expect.stringContaining('namespaces that you may not read, they stay')

const changeBy = (author: object) => author as ResourceChange
const caller = (who: object, prefix: string) =>
  ({ ...who, rules: [{ area: 'namespaces', may: 'write', prefix }] }) as Identity

test('names a gap in the history of the change', () => {
  const ops = { principal: 'ops' }
  expect(undoNotes(changeBy({ ...ops, hasGap: true }), caller(ops, ''))).toEqual([
    'The history lacks some edits of this change, so they stay.',
  ])
})

test.each([
  [{ principal: 'pay' }, { principal: 'pay' }, []],
  [{ principal: 'ops' }, { principal: 'pay' }, [HIDDEN]],
  [{ principal: 'pay', subject: 'ann' }, { principal: 'pay', subject: 'ann' }, []],
  [{ principal: 'pay', subject: 'ann' }, { principal: 'pay', subject: 'bob' }, [HIDDEN]],
])("a team's member is warned only of another's change: %j, undone by %j", (author, who, notes) => {
  expect(undoNotes(changeBy(author), caller(who, 'pay'))).toEqual(notes)
})

test('nothing is hidden from a caller that may read all namespaces', () => {
  expect(undoNotes(changeBy({ principal: 'pay' }), caller({ principal: 'ops' }, ''))).toEqual([])
})

test('names the purge of a change that has stored a secret, and of its undo', () => {
  const change = (after: Record<string, string>) =>
    changeBy({ id: 'c1', edits: [edit('add', { after })] })
  expect(purgeNote(change({ rack: 'r1' }))).toBeUndefined()
  expect(purgeNote(change({ 密码: 'x' }))).toMatch(/"密码".* purge c1" and the same for the undo/)
  expect(purgeNote(change({ 密码: 'x' }), 'u1')).toMatch(
    /purge c1" and ".* purge u1"\. Later changes/,
  )
})

test('only a caller with limited rights is warned that a pattern may be omitted', () => {
  const restored = [
    { path: 'pay/a', kind: 'leaf', match: '^a' },
    { path: 'pay/b', kind: 'leaf' },
  ] as const
  expect(patternNotes(restored, caller({}, 'pay'))).toEqual([expect.stringContaining('pay/a,')])
  expect(patternNotes(restored, caller({}, ''))).toEqual([])
})

test('names a restored namespace whose settings are unknown', () => {
  const deletedNamespaces = [{ path: 'a' }, { path: 'b' }, { path: 'c', settings: {} }]
  const restored = ['a', 'c'].map((path) => ({ path, kind: 'leaf' as const }))
  expect(namespaceNotes(changeBy({ deletedNamespaces }), restored)).toEqual([
    'The history lacks the pattern and the comment of a; set them again.',
  ])
})

test('counts the restored machines that stay in another leaf too', () => {
  const doubled = { name: 'web', stored: undefined, wanted: row(), twins: [row({}, { ns: 'b' })] }
  expect(twinNotes([{ ...doubled, wanted: undefined }])).toEqual([])
  expect(twinNotes([doubled])[0]).toMatch(/^The machine web is in b too, and stays there. Delete/)
  expect(twinNotes([doubled, doubled])[0]).toContain('holds for 1 other machine.')
})

test('names an ip that is lost with a replaced row', () => {
  const replacing = (properties: Record<string, string>, more = {}) => ({
    name: 'web',
    stored: undefined,
    wanted: row({ ip: '10.0.0.1' }),
    replaced: [row(properties, more)],
  })
  const lost = replacing({ ip: '10.0.0.2' })
  const harmless = [
    replacing({ ip: '10.0.0.1' }),
    replacing({}),
    replacing({ ip: '10.0.0.2' }, { type: 'app' }),
    { ...lost, wanted: undefined },
  ]

  expect(addressNotes(harmless)).toEqual([])
  expect(addressNotes([...harmless, lost])).toEqual([
    'The undo replaces a newer row of the machine web, and does not keep its ip 10.0.0.2. If the newer ip is right, set it again.',
  ])
  expect(addressNotes([lost, replacing({ ip: '10.0.0.3' })])[1]).toContain('its ip 10.0.0.3.')
  expect(addressNotes(Array(10).fill(lost))).toHaveLength(10)
  expect(addressNotes(Array(11).fill(lost)).slice(10)).toEqual([
    'The same holds for 1 other machine.',
  ])
})

test('counts the dead machines that an undo restores', () => {
  const after = { status: 'dead' }
  const others = [edit('add'), edit('update', { after }), edit('add', { after, type: 'app' })]
  expect(deadNotes(others)).toEqual([])
  expect(deadNotes([edit('add', { after }), ...others])[0]).toContain('restores 1 dead machine.')
})
