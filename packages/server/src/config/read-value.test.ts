import { expect, test } from 'vitest'
import { FIELDS, type ConfigField } from './fields.ts'
import { isMisfit, readText, readTyped } from './read-value.ts'

function hintOf(field: ConfigField, raw: unknown, read = readTyped): string | undefined {
  const value = read({ field, raw, label: field.key })
  return isMisfit(value) ? (/, not [^;]*; (.*)$/.exec(value.problem)?.[1] ?? '') : undefined
}

function fieldOf(key: string): ConfigField {
  return FIELDS.find((field) => field.key === key) ?? expect.unreachable(key)
}

test.for([
  ['backupEvery', 6, 'add the unit'],
  ['backupEvery', '6', 'add the unit'],
  ['backupEvery', true, ''],
  ['backupEvery', '6 hours', ''],
  ['http', 7070, ''],
  ['zone', 1, 'put it in quotes'],
  ['zone', true, 'put it in quotes'],
  ['zone', [1], ''],
  ['backupKeep', '5', 'remove the quotes'],
  ['backupKeep', '5d', ''],
  ['insecure', 'true', 'remove the quotes'],
  ['limits.defaultTtlMs', '30s', 'give the number of milliseconds without a unit, which is 30000'],
  ['limits.defaultTtlMs', '1s', 'give the number of milliseconds without a unit'],
  ['limits.defaultTtlMs', '1.5 Hours', 'give the number of milliseconds without a unit'],
  ['limits.defaultTtlMs', 'about 30s', ''],
  ['limits.defaultTtlMs', '30s!', ''],
] as const)('%s: %j gets the hint "%s"', ([key, raw, hint]) => {
  expect(hintOf(fieldOf(key), raw)).toBe(hint)
})

test('a flag or a variable gets the same hints about units', () => {
  expect(hintOf(fieldOf('backupEvery'), '16', readText)).toBe('add the unit')
  expect(hintOf(fieldOf('limits.defaultTtlMs'), '1m', readText)).toMatch(/which is 60000$/)
})

test.for([
  [/^(?:ms|milliseconds)$/, '2m', /of milliseconds without a unit(?:, which is 120000)?$/],
  [/^seconds$/, '10s', /of seconds without a unit, which is 10$/],
  [/^bytes$/, '64MiB', /of bytes without a unit(?:, which is 67108864)?$/],
] as const)('each option in %s explains the value %s', ([unit, raw, hint]) => {
  const fields = FIELDS.filter((field) => unit.test(field.unit ?? ''))
  expect(fields).not.toEqual([])
  for (const field of fields) expect(hintOf(field, raw)).toMatch(hint)
})

test('each option accepts a number after the user has followed the advice to quote it', () => {
  const quoted = FIELDS.filter((field) => hintOf(field, 6) === 'put it in quotes')
  expect(quoted.filter((field) => hintOf(field, '6') !== undefined)).toEqual([])
})
