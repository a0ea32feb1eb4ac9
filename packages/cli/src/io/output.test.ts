import { expect, test } from 'vitest'
import { jsonLine, plainText, tableLines, timeText } from './output.ts'

const PIPE = { columns: undefined }

test('formats columns without borders, colours or trailing spaces', () => {
  const lines = tableLines(
    ['SERVICE', 'UP'],
    [
      ['a', '1'],
      ['a-long-name', '20'],
    ],
    PIPE,
  )
  expect(lines).toEqual(['SERVICE      UP', 'a            1', 'a-long-name  20'])
})

test('prints the headings of an empty table', () => {
  expect(tableLines(['ID', 'ZONE'], [], PIPE)).toEqual(['ID  ZONE'])
})

test('keeps a row on one line and escapes control characters', () => {
  expect(tableLines(['ID'], [['a\nb\u001b[31m']], PIPE)).toEqual(['ID', 'a\\u000ab\\u001b[31m'])
})

test('escapes control and direction characters, but keeps line breaks', () => {
  expect(plainText('a\nb\u001b[2J\u009b\u202ec\u007f')).toBe('a\nb\\u001b[2J\\u009b\\u202ec\\u007f')
  expect(plainText('naïve – 服务 ✓')).toBe('naïve – 服务 ✓')
})

test('escaping does not change the meaning of JSON', () => {
  const value = { 'k\u009b': 'v\u202e\u001b\n' }
  expect(JSON.parse(plainText(jsonLine(value)))).toEqual(value)
})

test('formats times to the second', () => {
  expect(timeText(1_700_000_000_123)).toBe('2023-11-14T22:13:20Z')
})
