import { expect, test } from 'vitest'
import { escapeName, unescapeName } from './key-escapes.ts'

test.each([
  ['', ''],
  ['web 北京:80', 'web 北京:80'],
  ['/a/b', '%2Fa%2Fb'],
  ['%%', '%25%25'],
  ['%/', '%25%2F'],
  ['%2F', '%252F'],
  ['%25', '%2525'],
  ['%252F', '%25252F'],
])('the name "%s" is stored as "%s", and read back', (name, stored) => {
  expect([escapeName(name), unescapeName(stored)]).toEqual([stored, name])
})

test('other percent sequences are not decoded', () => {
  expect(unescapeName('%20%2f%')).toBe('%20%2f%')
})
