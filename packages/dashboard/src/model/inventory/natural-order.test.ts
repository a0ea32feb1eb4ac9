import { expect, test } from 'vitest'
import { inNaturalOrder } from './natural-order.ts'

test.each([
  ['-10', '-2', '0.25', '0.5', ' 2', '+3', '10'],
  ['90071992547409921', '90071992547409922'],
  ['9.255.0.1', '10.0.0.2,10.0.0.99', '10.0.0.10/8', '10.0.0.10/24', '10.0.1.0'],
  ['::1', '2001:db8::9', '2001:DB8::A/64', '2001:db8:0:0:0:0:0:10', '2001:db8:1::', 'fe80::1%eth0'],
  ['00:09:00:00:00:ff', '00:0a:00:00:00:00', '00:10:00:00:00:00'],
  ['db-2', 'DB-3', 'db-10', 'web-1'],
  ['机柜2', '机柜10'],
  ['99', '192.0.2.1', '::1', '1.2.3.4.5', '8 GB', '16 GB', 'at 1.1.1.1', 'on ::1'],
])('sorts %s before %s, in both directions', (...values) => {
  expect(inNaturalOrder(values.toReversed(), String)).toEqual(values)
  expect(inNaturalOrder(values, String, 'descending')).toEqual(values.toReversed())
})

test('equal rows keep their order, and empty values are last in both directions', () => {
  const rows = ['a', 'b2', 'c1', 'd2', 'e ']
  const valueOf = (row: string) => row.slice(1)
  expect(inNaturalOrder(rows, valueOf)).toEqual(['c1', 'b2', 'd2', 'a', 'e '])
  expect(inNaturalOrder(rows, valueOf, 'descending')).toEqual(['b2', 'd2', 'c1', 'a', 'e '])
})
