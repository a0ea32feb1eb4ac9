import fc from 'fast-check'
import { expect, test } from 'vitest'
import { merge } from './merge.ts'

/** Each letter is a line. */
function merged(...texts: [base: string, mine: string, theirs: string]) {
  const [base = '', mine = '', theirs = ''] = texts.map((text) => text.split('').join('\n'))
  return Object.values(merge(base, mine, theirs) ?? {}).map((text) =>
    String(text).replaceAll('\n', ''),
  )
}

test.each([
  ['abcde', 'Abcde', 'abcdE', 'AbcdE'],
  ['abc', 'aBc', 'abC', 'aBC'],
  ['abc', 'abxc', 'abC', 'abxC'],
  ['abc', 'aBc', 'abxc', 'aBxc'],
  ['abc', 'aBc', 'axbc', 'axBc'],
  ['abc', 'ac', 'abcx', 'acx'],
  ['abc', 'aBc', 'aBcx', 'aBcx'],
  ['abc', 'axbc', 'axbc', 'axbc'],
])('%s, changed to %s and to %s, becomes %s', (...row) => {
  const [base, mine, theirs, expected] = row
  expect(merged(base, mine, theirs)).toEqual([expected, expected])
})

test.each([
  ['abcde', 'AbXde', 'abYdE', ['AbXdE', 'AbYdE']],
  ['abc', 'aXC', 'AYc', ['AXC', 'AYC']],
  ['ab', 'axb', 'ayb', ['axb', 'ayb']],
  ['abcd', 'ad', 'aBcd', ['ad', 'aBcd']],
  ['abcd', 'ad', 'abxcd', ['ad', 'abxcd']],
])('%s, changed to %s and to %s, overlaps: %j', (...row) => {
  const [base, mine, theirs, expected] = row
  expect(merged(base, mine, theirs)).toEqual(expected)
})

test('keeps line ends, and gives up on a text that was rewritten', () => {
  expect(merge('a\r\nb\r\n', 'A\r\nb\r\n', 'a\r\nb\r\nc')?.withMine).toBe('A\r\nb\r\nc')
  const numbered = (mark: string) => Array.from({ length: 1_500 }, (_, at) => mark + at).join('\n')
  expect(merge(numbered('a'), numbered('a'), numbered('b'))).toBeUndefined()
  expect(merge(numbered('a'), numbered('b'), numbered('a'))).toBeUndefined()
})

test('a change is kept whole if the other side has changed nothing, and the order of the sides does not matter', () => {
  const text = fc.string({ unit: fc.constantFrom('a', 'b', '\n', '\r') })
  fc.assert(
    fc.property(text, text, text, (base, mine, theirs) => {
      expect(merge(base, mine, base)).toEqual({ withMine: mine, withTheirs: mine })
      expect(merge(base, mine, theirs)?.withMine).toBe(merge(base, theirs, mine)?.withTheirs)
    }),
  )
})
