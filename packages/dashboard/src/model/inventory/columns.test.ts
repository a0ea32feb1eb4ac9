import { expect, test } from 'vitest'
import {
  columnOf,
  offeredColumns,
  propertyIn,
  shownColumns,
  sortingIn,
  widthOf,
} from './columns.ts'

const SHAPE = {
  type: 'machine',
  isLeaf: false,
  names: ['hostname', 'ip', 'status'],
  nameProperty: 'hostname',
}

test('a table starts with each property once, and a leaf omits the namespace', () => {
  expect(shownColumns(SHAPE, undefined).join()).toBe('_name,status,ip,_instances,_ns')
  expect(shownColumns({ ...SHAPE, type: 'rack', isLeaf: true }, '').join()).toBe('_name,ip,status')
})

test('a table with very many properties offers all, and starts with some', () => {
  const shape = { ...SHAPE, names: Array.from({ length: 99 }, (_, at) => `p${at}`) }
  expect(shownColumns(shape, undefined)).toHaveLength(30)
  expect(offeredColumns(shape).slice(-2)).toEqual(['p98', '_id'])
})

test('a link decides the columns after the name', () => {
  expect(shownColumns(SHAPE, 'os,,_name,ip,os')).toEqual(['_name', 'os', 'ip'])
})

test.each(['_name', '-x', 'a,b', '%2c', '100%', '机房'])(
  'the property %s survives a link',
  (name) => {
    const [, column = ''] = shownColumns(SHAPE, columnOf(name))
    expect(propertyIn(sortingIn(column).column)).toBe(name)
  },
)

test('sorts by the name unless the link names a column', () => {
  expect(sortingIn('-ip')).toEqual({ column: 'ip', direction: 'descending' })
  expect(sortingIn(undefined)).toEqual({ column: '_name', direction: 'ascending' })
})

test('a column is as wide as its longest text, within limits', () => {
  expect([['a'], ['北京机房-1', 'rack-17'], ['x'.repeat(99)]].map(widthOf)).toEqual([6, 10, 32])
})
