import { expect, test } from 'vitest'
import { changedLinesIn } from './changed-lines.ts'

test('counts changed and added lines, but not the neighbours of a deleted line', () => {
  const diff = ['@@ -2 +2 @@', '-a', '+b', '@@ -4 +3,0 @@', '-c', '@@ -5,0 +5,2 @@ f()', '+d', '+e']

  const isChanged = changedLinesIn(diff.join('\n'))

  expect([1, 2, 3, 4, 5, 6, 7].filter(isChanged)).toEqual([2, 5, 6])
})
