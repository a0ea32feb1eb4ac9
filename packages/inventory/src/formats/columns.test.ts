import { expect, test } from 'vitest'
import {
  headerOf,
  propertiesAmong,
  rowFromCells,
  targetsOf,
  type ColumnOptions,
} from './columns.ts'

function targets(headers: string[], options: Partial<ColumnOptions> = {}): string[] {
  const columns = headers.map((header, at) => ({ header, position: `#${at + 1}`, isExact: false }))
  return targetsOf(columns, { name: 'The file', known: ['rack'], ...options })
}

test('a header matches a known property in any case, unless another column has the exact name', () => {
  expect(targets(['Rack', 'Note'])).toEqual(['rack', 'Note'])
  expect(targets(['Rack', 'rack'])).toEqual(['Rack', 'rack'])
})

test('a header that a program wrote keeps its case', () => {
  expect(
    targetsOf([{ header: 'Rack', isExact: true }], { name: 'The file', known: ['rack'] }),
  ).toEqual(['Rack'])
})

test('the column "ID" holds the id only if the file also has namespaces', () => {
  expect(targets(['ID'])).toEqual(['ID'])
  expect(targets(['ID', 'NS'])).toEqual(['id', 'ns'])
})

test('maps columns by header or position, and drops all parts of a nested value', () => {
  const columns = { team: 'ns', '#2': 'rack', disk: '' }

  expect(targets(['Team', 'Place', 'disk.size', 'disks'], { columns })).toEqual([
    'ns',
    'rack',
    '',
    'disks',
  ])
})

test('rejects a mapping of a column that the file lacks', () => {
  expect(() => targets(['a'], { columns: { b: 'id' } })).toThrow('no column "b" to map. It has "a"')
})

test.each(['_id', '__proto__', 'properties._id'])('rejects the reserved column %s', (header) => {
  expect(() => targets([header])).toThrow('a property cannot be called')
})

test('a property named "id" stays separate from the id of its row', () => {
  const all = targets(['id', 'ns', headerOf('id'), 'note'], { columns: { note: '' } })

  expect(propertiesAmong(all)).toEqual(['id'])
  expect(rowFromCells(2, all, ['a', 'shop', '007', 'dropped'])).toEqual({
    number: 2,
    id: 'a',
    ns: 'shop',
    properties: { id: '007' },
  })
})

test('a column keeps its spelling if another column is mapped to the known name', () => {
  const columns = ['IP', 'Address'].map((header) => ({ header, isExact: false }))
  const options = { name: 'The file', known: ['ip'], columns: { Address: 'ip' } }

  expect(targetsOf(columns, options)).toEqual(['IP', 'ip'])
})
