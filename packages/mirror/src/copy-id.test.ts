import { expect, test } from 'vitest'
import { copyId, isCopyId, isNativeCopyId } from './copy-id.ts'

const HASH = '3f9c01d2e4b7'

test.each([
  ['10.0.0.1:web:80', '10.0.0.1:web:80'],
  ['a/b c', 'a_b_c'],
  ['.a...b:_:c', '_a_b_c'],
  ['x'.repeat(65), 'x'.repeat(64)],
])('the copy of %s has an id that every protocol accepts', (original, start) => {
  expect(copyId(original, HASH)).toBe(`${start}-mirror-${HASH}`)
})

test('recognizes a copy, and in the native API also one with an appended address', () => {
  const copy = copyId('web:1', HASH)
  const ids = [copy, `${copy}:10.0.0.1`, `${copy}0`, 'web-mirror-1']

  expect(ids.filter(isCopyId)).toEqual([copy])
  expect(ids.filter(isNativeCopyId)).toEqual([copy, `${copy}:10.0.0.1`])
})
