import { expect, test } from 'vitest'
import { keyWarnings } from './key-warnings.ts'

test('checks a value only if its name or its Nacos type gives a format', () => {
  const value = Buffer.from('port：8080')
  expect(
    keyWarnings([
      { key: 'note', value },
      { key: 'nacos/a/G/b', value, flags: '3' },
    ]),
  ).toEqual(['In line 1 of "nacos/a/G/b", "：" (U+FF1A) only looks like ":".'])
})

test('shows ten warnings, and counts the others', () => {
  const keys = Array.from({ length: 11 }, (_, at) => ({ key: `${at} `, value: '' }))
  expect(keyWarnings(keys.slice(1))).toHaveLength(10)
  expect(keyWarnings(keys).slice(10)).toEqual(['And 1 similar warning.'])
})
