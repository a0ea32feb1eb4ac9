import fc from 'fast-check'
import { expect, test } from 'vitest'
import { layOut, textWidth } from './table-layout.ts'

test.each([
  ['abc', 3],
  ['服务', 4],
  ['ｱ', 1],
  ['한글', 4],
  ['e\u0301', 1],
  ['👍🏽', 2],
  ['🇩🇪', 2],
  ['✓', 1],
])('%s takes %i columns', (text, width) => {
  expect(textWidth(text)).toBe(width)
})

test('aligns the columns after wide characters', () => {
  const rows = [
    ['NAME', 'UP'],
    ['订单服务', '1'],
    ['cafe\u0301', '2'],
  ]
  expect(layOut(rows)).toEqual(['NAME      UP', '订单服务  1', 'cafe\u0301      2'])
})

test('omits columns without a value before it shortens anything', () => {
  const rows = [
    ['ID', 'VERSION', 'ADDRESS'],
    ['a', '-', 'http://10.0.0.5:8080'],
  ]
  expect(layOut(rows, 33)[0]).toBe('ID  VERSION  ADDRESS')
  expect(layOut(rows, 32)).toEqual(['ID  ADDRESS', 'a   http://10.0.0.5:8080'])
})

test('shortens texts in their middle, keeps numbers whole, and says how to see the rest', () => {
  const rows = [
    ['KEY', 'REVISION', 'JOINED'],
    ['config/production/orders/limit', '1798233778000001', '2026-01-31T14:03:00Z'],
  ]
  expect(layOut(rows, 56)).toEqual([
    'KEY               REVISION          JOINED',
    'config/p…s/limit  1798233778000001  2026-01-31T14:03:00Z',
    'To see everything, add "| cat".',
  ])
  expect(layOut(rows, 55).slice(1, 3)).toEqual([
    'config/production/orders/limit  1798233778000001',
    expect.stringMatching(/^No room for JOINED\. /),
  ])
})

test('continues a sentence in the last column on the next line', () => {
  const rows = [
    ['ID', 'DETAIL'],
    ['a', 'the check failed, since nothing listens on port 8080'],
  ]
  expect(layOut(rows, 30)).toEqual([
    'ID  DETAIL',
    'a   the check failed, since',
    '    nothing listens on port',
    '    8080',
  ])
})

const cell = fc.string({
  unit: fc.constantFrom('a', '7', ' ', '-', '服', '👍', 'e\u0301'),
  size: 'medium',
})
const table = fc.integer({ min: 1, max: 9 }).chain((count) =>
  fc.array(fc.array(cell, { minLength: count, maxLength: count }), {
    minLength: 1,
    maxLength: 5,
  }),
)

test('no line is wider than the terminal', () => {
  fc.assert(
    fc.property(table, fc.integer({ min: 2, max: 200 }), (rows, width) => {
      for (const line of layOut(rows, width)) expect(textWidth(line)).toBeLessThanOrEqual(width)
    }),
  )
})

test('without a terminal, each row is one line with all of its text', () => {
  fc.assert(
    fc.property(table, (rows) => {
      const texts = layOut(rows).map((line) => line.replaceAll(' ', ''))
      expect(texts).toEqual(rows.map((cells) => cells.join('').replaceAll(' ', '')))
    }),
  )
})

test('one huge cell among many rows is printed whole, and does not inflate the others', () => {
  const huge = 'x'.repeat(1_000_000)
  const rows = Array.from({ length: 20_000 }, (_, at) => [at === 7 ? huge : `key-${at}`, '1'])

  const lines = layOut(rows)

  expect(lines[7]).toBe(`${huge}  1`)
  expect(lines.at(-1)).toHaveLength(259)
})
