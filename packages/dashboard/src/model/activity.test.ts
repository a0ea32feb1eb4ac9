import { expect, test } from 'vitest'
import {
  exceedsLimit,
  figureText,
  measuredResource,
  orderOf,
  visibleRows,
  namesLoggedAs,
} from './activity.ts'

test('only small figures have a decimal', () => {
  expect([undefined, 0, 99.7, 1_234.7].map(figureText)).toEqual(['–', '0', '99.7', '1,235'])
})

test('a collapsed row hides its descendants and nothing else', () => {
  const rows = [0, 1, 2, 3, 1, 2, 0].map((depth, at) => ({ resource: 'r', id: `${at}`, depth }))
  expect(visibleRows(rows, new Set(['1', '2'])).map(({ id, isOpen }) => [id, isOpen])).toEqual([
    ['0', true],
    ['1', false],
    ['4', true],
    ['5', undefined],
    ['6', undefined],
  ])
})

test.each([
  ['flow', {}, 'own'],
  ['flow', { strategy: 1 }, 'related'],
  ['flow', { regex: true }, ''],
  ['authority', { strategy: 1 }, 'own'],
  ['system', {}, ''],
  ['api', {}, ''],
] as const)('the %s rule %j measures %j', (kind, rule, measured) => {
  expect(measuredResource(kind, { resource: 'own', refResource: 'related', ...rule })).toBe(
    measured,
  )
})

test.each([
  [{}, false],
  [{ count: 14 }, true],
  [{ count: 15 }, false],
  [{ count: 14, strategy: 1 }, false],
  [{ count: 1, grade: 0 }, true],
  [{ count: 2, grade: 0 }, false],
  [{ count: 1, limitApp: 'web' }, false],
  [{ count: 1, strategy: 2 }, false],
  [{ count: 1, clusterMode: true }, false],
])('compares the load of a machine with %j', (rule, expected) => {
  expect(exceedsLimit(rule, { passedQps: 10, blockedQps: 5, threads: 2 })).toBe(expected)
})

test.each([
  ['resource', 'resource', 'ascending'],
  ['-threads', 'threads', 'descending'],
  ['', 'minutePassed', 'descending'],
  ['constructor', 'minutePassed', 'descending'],
])('reads the order %j as %s, %s', (parameter, column, direction) => {
  expect(orderOf(parameter)).toEqual({ column, direction })
})

test('finds the resources of a chart, whose name has an underscore for each bar', () => {
  expect(namesLoggedAs('支付_pay', ['支付|pay', '支付|pay', '支付|pay2'])).toEqual(['支付|pay'])
  expect(namesLoggedAs('a_b_c', ['a|b_c', 'a_b_c', 'a b c'])).toEqual(['a|b_c', 'a_b_c'])
})
