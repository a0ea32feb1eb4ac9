import { expect, test } from 'vitest'
import { BUILT_IN_FIELDS } from './built-in-fields.ts'
import { propertyDoubt, propertyWarnings } from './property-doubts.ts'

test.each([
  ['alarm', 'period', '5分钟', '5m'],
  ['alarm', 'period', '２ hours', '2h'],
  ['alarm', 'period', '1天', '1d'],
  ['alarm', 'period', '1周', '1w'],
  ['alarm', 'every', '30秒', '30s'],
  ['alarm', 'every', '500毫秒', '500ms'],
  ['alarm', 'expression', '＜', '<'],
  ['alarm', 'expression', '《', '<'],
  ['alarm', 'expression', '大于', '>'],
  ['alarm', 'expression', '≥', '>='],
  ['alarm', 'expression', '小于等于', '<='],
  ['alarm', 'expression', '<>', '!='],
  ['alarm', 'expression', '=', '=='],
  ['alarm', 'value', '0。5', '0.5'],
  ['alarm', 'level', '２', '2'],
  ['alarm', 'alert', 'mail、sms', 'mail,sms'],

  ['alarm', 'where', "site ＝ '北京（一）'", "site = '北京（一）'"],
  ['collect', 'port', '８０', '80'],
  ['machine', 'hostname', 'order-4 ', 'order-4'],
  ['machine', 'hostname', 'order－4', 'order-4'],
  ['machine', 'ip', '10。0。0。1', '10.0.0.1'],
  ['switch', 'rack', 'r1\n', 'r1'],
])('suggests for the %s with %s=%j the value %j', (...[type, name, value, suggestion]) => {
  expect(propertyDoubt(type, name, value)?.suggestion).toBe(suggestion)
  expect(propertyDoubt(type, name, suggestion)).toBeUndefined()
})

test('accepts the examples and defaults of the built-in fields, and free text', () => {
  for (const [type, fields] of BUILT_IN_FIELDS) {
    for (const { name, example, default: value = example ?? '' } of fields) {
      expect(propertyDoubt(type, name, value)).toBeUndefined()
    }
  }
  const properties = { name: '告警：磁盘', period: '', script: 'a\nb\n', note: 'a '.repeat(200) }
  expect(propertyWarnings('alarm', properties)).toEqual([])
  expect(propertyWarnings('contract', { period: '5分钟' })).toEqual([])
})

test('warns only about what a change introduces', () => {
  const before = { period: '5分钟' }
  expect(propertyWarnings('alarm', { ...before, value: '90%', 'owner ': 'li' }, before)).toEqual([
    'value "90%" is not a number.',
    'The name "owner " ends with whitespace. Did you mean "owner"?',
  ])
})
