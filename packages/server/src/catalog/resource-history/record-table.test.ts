import { expect, test } from 'vitest'
import { encodeJson } from '../engine/json-value.ts'
import { HEAD, recordKey, type RecordHead } from './record-format.ts'
import { RecordTable } from './record-table.ts'

const [A, B, C] = ['000000001-a', '000000002-b', '000000003-c'] as const
const idsOf = (records: Iterable<{ readonly id: string }>) => Array.from(records, ({ id }) => id)

function setUp() {
  const table = new RecordTable()
  const put = (key: string, value: Uint8Array) =>
    table.put({ key, value, createRevision: 1, modRevision: 1, lease: 0 })
  return {
    table,
    put,
    putHead: (id: string, more: Partial<RecordHead> = {}) =>
      put(recordKey(id, HEAD), encodeJson({ change: 'c', after: 1, parts: 1, ...more })),
    /** The part has 10 bytes, and a summary of 3 characters. */
    putPart: (id: string, index: number) => put(recordKey(id, index), Buffer.from('abc\n123456')),
  }
}

test('a record is listed only while it has a head', () => {
  const { table, putHead, putPart } = setUp()
  const lists = () => [table.records(), table.ordered, table.of('c')].map(idsOf)
  putPart(A, 0)
  expect(lists()).toEqual([[A], [], []])
  putHead(A)
  expect(lists()).toEqual([[A], [A], [A]])
  table.delete(recordKey(A, HEAD))
  expect(lists()).toEqual([[A], [], []])
  table.delete(recordKey(A, 0))
  expect(lists()).toEqual([[], [], []])
})

test('revisions order the records, and the time decides only between equal revisions', () => {
  const { table, putHead } = setUp()
  putHead(B, { after: 2, change: 'other' })
  putHead(A, { after: 2 })
  putHead(C, { after: 1 })
  expect([idsOf(table.ordered), idsOf(table.of('c'))]).toEqual([
    [C, A, B],
    [C, A],
  ])
})

test('finds the record before a place, even if the record at that place is deleted', () => {
  const { table, putHead } = setUp()
  for (const id of [A, B, C]) putHead(id)
  table.delete(recordKey(B, HEAD))
  const before = (id: string, after = 1) => table.before({ id, head: { after } })?.id
  expect([before(A), before(B), before(C), before('', Infinity)]).toEqual([undefined, A, A, C])
})

test('a replaced head moves its record to the new place and change', () => {
  const { table, putHead } = setUp()
  for (const id of [A, B]) putHead(id)
  putHead(A, { after: 2, change: 'other' })
  expect([table.ordered, table.of('c'), table.of('other')].map(idsOf)).toEqual([[B, A], [B], [A]])
})

test('the sizes count a record once, and each part with its bytes or its summary', () => {
  const { table, putHead, putPart } = setUp()
  const sizes = () => [table.bytes, table.heldBytes]
  putHead(A)
  expect(sizes()).toEqual([1_024, 1_024])
  for (const index of [0, 2, 2]) putPart(A, index)
  expect(sizes()).toEqual([1_024 + 20, 1_024 + 12])
  for (const part of [HEAD, 0, 1, 2, 2] as const) table.delete(recordKey(A, part))
  expect(sizes()).toEqual([0, 0])
})

test('a deleted namespace keeps its last place while the record of that delete exists', () => {
  const { table, putHead } = setUp()
  const last = { id: 'ns', parent: 'root', name: 'last' }
  putHead(A, { deleted: { ...last, name: 'first' } })
  putHead(B, { deleted: last })
  table.delete(recordKey(A, HEAD))
  expect(table.deleted('ns')).toEqual(last)
  table.delete(recordKey(B, HEAD))
  expect(table.deleted('ns')).toBeUndefined()
})

test('keys and heads in an unknown format are skipped', () => {
  const { table, put, putHead } = setUp()
  put('j/unknown', Buffer.from('abc\n'))
  table.delete('j/unknown')
  put(recordKey(A, HEAD), Buffer.from('{'))
  putHead(B, { parts: -1 })
  expect([table.bytes, ...table.records(), ...table.ordered]).toEqual([0])
})
