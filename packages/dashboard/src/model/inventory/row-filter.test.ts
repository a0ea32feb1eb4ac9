import { expect, test } from 'vitest'
import { resourceOf } from '../testing/resources.ts'
import { filterRows, parseFilter } from './row-filter.ts'
import { propertyNamesOf } from './rows.ts'

const ROWS = [
  resourceOf('X1', { rack: 'R7', owner: 'Ann Lee', url: '/?a=b' }),
  resourceOf('X2', { rack: 'r70', 机房: '北京 一区', URL: 'other' }, { ns: 'shop/db' }),
  resourceOf('X3', { rack: 'br7', owner: '' }, { incomplete: [] }),
]

test('finds a resource by a part of its id, unless the part is short enough to match by chance', () => {
  const rows = [resourceOf('7F3A90C2-51be', {}), ...ROWS]
  const find = (typed: string) => filterRows(rows, parseFilter(typed, []))
  expect([find('7f3a90c2'), find('7f3a90c')]).toEqual([[rows[0]], []])
})

test.each([
  ['', 'X1 X2 X3'],
  ['r7', 'X1 X2 X3'],
  ['rack=r7', 'X1'],
  ['Rack=R7', 'X1'],
  ['rack!=r7', 'X2 X3'],
  ['rack^=r7', 'X1 X2'],
  ['rack*=70', 'X2'],
  ['owner=', 'X2 X3'],
  ['owner!=', 'X1'],
  ['onwer!=ann', ''],
  ['owner= rack^=r', 'X2'],
  ['owner="ann lee" pool', 'X1'],
  ['owner="ann lee', 'X1'],
  ['机房＝“北京 一区”\u3000r7', 'X2'],
  ['url=/?a=b', 'X1'],
  ['a=b', 'X1'],
  ['SHOP r7', 'X2'],
  ['incomplete', 'X3'],
  ['x2', 'X2'],
  ['x', ''],
])('the filter %j finds %j', (typed, ids) => {
  const found = filterRows(ROWS, parseFilter(typed, propertyNamesOf(ROWS)))
  expect(found.map(({ id }) => id).join(' ')).toBe(ids)
})
