import { expect, test } from 'vitest'
import { undoText } from './undo-text.ts'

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
