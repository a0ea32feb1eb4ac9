import type { Identity, ResourceChange } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { undoNotes } from './notes.ts'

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
