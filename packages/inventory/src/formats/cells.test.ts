import { expect, test } from 'vitest'
import { cellOf, cellValue, joinCells, splitCells } from './cells.ts'

test.each(['=1+1', '+1', '-1', '@a', ' =1', '＝1', '\ta', "'=1", ''])(
  'escapes %j for a spreadsheet, and reads it back unchanged',
  (value) => {
    expect(cellOf(value)).toBe(`'${value}`)
    expect(cellValue(cellOf(value))).toBe(value)
  },
)

test.each(['a=1', "'quoted'"])('does not change the ordinary value %j', (value) => {
  expect(cellOf(value)).toBe(value)
  expect(cellValue(value)).toBe(value)
})

test('reads a formula that only quotes text as that text', () => {
  expect(cellValue('="007"')).toBe('007')
  expect(cellValue('="a""b"')).toBe('a"b')
  expect(cellValue('=""')).toBeUndefined()
})

test('removes padding and accepts mixed line endings, but keeps both inside quotes', () => {
  expect(splitCells(' a ; " b\r\n"\r\nc;d\re;f', ';')).toEqual({
    rows: [
      ['a', ' b\r\n'],
      ['c', 'd'],
      ['e', 'f'],
    ],
    wasPadded: true,
  })
})

test('reports the row of an unclosed quote, counting empty rows', () => {
  expect(splitCells('a,b\n\n"c,d\n', ',').brokenRow).toBe(2)
})

test('writes a byte-order mark, and quotes cells that a reader might split or trim', () => {
  expect(joinCells([['a', 'b;c', 'd ']], ',')).toBe('\uFEFFa,"b;c","d "\r\n')
})
