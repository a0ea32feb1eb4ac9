import type { AppliedUndo } from '@rollcall/inventory'
import { expect, test } from 'vitest'
import { undoneText, undoText } from './undo-text.ts'

test('counts the namespaces that an undo restores', () => {
  expect(undoText([], 1)).toBe('The undo restores 1 namespace.')
})

test('an undo is summed up by action, with its deletions first', () => {
  const deletion = { action: 'delete', type: 'machine' } as const
  expect(undoText([{ action: 'add', type: 'alarm' }, deletion, deletion])).toBe(
    'The undo deletes 2 machines, restores 1 resource.',
  )
  expect(undoText([])).toBe('Nothing to undo.')
})

test('a finished undo counts its edits and conflicts, and names a refused pattern', () => {
  const textOf = (refused: object[]) => {
    const applied = { namespaces: [{}], edits: [{}, {}], conflicts: refused, refused }
    return undoneText(applied as unknown as AppliedUndo)
  }
  expect(textOf([])).toBe('The undo has made 3 edits.')
  expect(textOf([{ name: 'pay/db', reason: 'It has no pattern.' }])).toBe(
    'The undo has made 3 edits, and left 1 conflict. pay/db: It has no pattern.',
  )
})
