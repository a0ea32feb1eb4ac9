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
  ['abcd', 'abcxd', 'ad', ['abcxd', 'ad']],
  ['abcd', 'axbcd', 'ad', ['axbcd', 'ad']],
  ['abc', 'abxc', 'abC', ['abxc', 'abC']],
  ['abc', 'aBc', 'abxc', ['aBc', 'abxc']],
  ['ab', 'bc', 'aB', ['bc', 'aB']],
])('%s, changed to %s and to %s, overlaps: %j', (...row) => {
  const [base, mine, theirs, expected] = row
  expect(merged(base, mine, theirs)).toEqual(expected)
})

test.each([
  ['first', (id: string, more: string) => `- id: ${id}\n  filters:\n  - Strip=1\n${more}`],
  ['last', (id: string, more: string) => `- filters:\n${more}  - Strip=1\n  id: ${id}\n`],
])('a new filter of a deleted route is a conflict, if the id comes %s', (_, route) => {
  const around = (middle: string) => route('cart', '') + middle + route('order', '')
  const [mine, theirs] = [around(route('coupon', '  - Retry=3\n')), around('')]
  expect(merge(around(route('coupon', '')), mine, theirs)).toEqual({
    withMine: mine,
    withTheirs: theirs,
  })
})

test.each(['cache:\n  port: 1', '  db:\n  port: 1', '# db:\n  port: 1'])(
  'a new value is a conflict if the line above gets another name: %j',
  (theirs) => {
    const mine = 'db:\n  port: 2'
    expect(merge('db:\n  port: 1', mine, theirs)).toEqual({ withMine: mine, withTheirs: theirs })
  },
)

test('gives up if a change could belong to either of two equal sections', () => {
  expect(merged('abc', 'aBc', 'abcabc')).toEqual([])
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
