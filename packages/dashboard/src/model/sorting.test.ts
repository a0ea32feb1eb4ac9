import { expect, test } from 'vitest'
import { parseSorting, sortAfterClick } from './sorting.ts'

test.each([
  ['name', 'ip', 'ip'],
  ['-name', '-ip', '-ip'],
  ['ip', 'ip', '-ip'],
  ['-ip', 'ip', 'ip'],
  ['-ip', '-ip', 'ip'],
])('sorted by %s, a click on a heading that starts with %s sorts by %s', (current, first, next) => {
  expect(sortAfterClick(parseSorting(current), parseSorting(first))).toBe(next)
})
