import { expect, test } from 'vitest'
import type { Row } from '../suite/scenario.ts'
import { figureText, lineOf, numberText, tableOf } from './table.ts'

const row: Row = {
  measure: 'renew',
  ours: { value: 21_234.6, unit: '/s' },
  compared: [{ name: 'etcd', value: 10_000, ratio: 2.123 }],
  details: {},
}

test('prints rows as a Markdown table without empty columns', () => {
  const alone: Row = {
    measure: 'ready after a start',
    ours: { value: 2_345.6, unit: ' ms' },
    details: {},
  }
  expect(tableOf([row, alone]).split('\n')).toEqual([
    '| measure | Rollcall | compared with |',
    '| --- | --- | --- |',
    '| renew | 21,235/s | 2.12 × etcd (10,000/s) |',
    '| ready after a start | 2,346 ms |  |',
  ])
})

test('omits empty cells from a single row', () => {
  const { compared: _, ...alone } = row
  const targets = [
    { text: '≥ 1', isMet: true },
    { text: '≥ 3', isMet: false },
  ]
  expect(lineOf({ ...row, targets })).toContain('(10,000/s)  |  ≥ 1: met; ≥ 3: **missed**\n')
  expect(lineOf({ ...alone, details: { p99Ms: 1.234 } })).toBe(
    'renew  |  21,235/s\n    p99Ms: 1.23',
  )
})

test('rounds numbers to their significant digits', () => {
  expect([0.123, 9.876, 12.34, 123.4, 12_345.6].map(numberText)).toEqual([
    '0.12',
    '9.88',
    '12.3',
    '123',
    '12,346',
  ])
  expect(figureText({ value: 1_000_000, unit: ' bytes' })).toBe('1,000,000 bytes')
})
