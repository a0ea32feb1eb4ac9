import { expect, test } from 'vitest'
import { encodeJson } from '../engine/json-value.ts'
import { machineDrainKey, slotOf } from './drain-keys.ts'
import { MachineDrainTable, type StoredDrain } from './drain-table.ts'

const RECORD = { name: 'East', addresses: ['10.0.0.1'], sinceMs: 1 }
const keyOf = (machine: string, owner: string) => machineDrainKey({ machine, owner })
const placesOf = (drains: Iterable<StoredDrain>) =>
  Array.from(drains, ({ machine, owner }) => `${machine} ${owner}`)

function setUp() {
  const table = new MachineDrainTable()
  const put = (key: string, more: object = {}) =>
    table.put({ key, value: encodeJson({ ...RECORD, ...more }), modRevision: 7 })
  return { table, put }
}

test('a drain has the place of its key, whatever its value says', () => {
  const { table, put } = setUp()
  put(keyOf('a/b', ''), { machine: 'other', owner: 'other' })
  expect(table.get(keyOf('a/b', ''))).toEqual({ ...RECORD, machine: 'a/b', owner: '', revision: 7 })
})

test.each(['', 'pay', 'a#b'])('a further hold of the owner "%s" has its own record', (owner) => {
  const { table, put } = setUp()
  const places = [
    { machine: 'east', owner },
    { machine: 'east', owner, slot: slotOf('disk') },
    { machine: 'east', owner, slot: slotOf(undefined) },
  ]
  for (const place of places) put(machineDrainKey(place))
  expect([...table.of('east')]).toEqual(places.map((one) => ({ ...RECORD, ...one, revision: 7 })))
})

test('the drains of two owners and two machines are found and deleted separately', () => {
  const { table, put } = setUp()
  for (const key of [keyOf('east', 'pay'), keyOf('east', 'shop'), keyOf('west', 'pay')]) put(key)
  expect(placesOf(table.of('east'))).toEqual(['east pay', 'east shop'])

  table.delete(keyOf('east', 'pay'))

  expect(placesOf(table.of('east'))).toEqual(['east shop'])
  expect(placesOf(table.withAddress('10.0.0.1'))).toEqual(['east shop', 'west pay'])
  expect(placesOf(table.all())).toEqual(['east shop', 'west pay'])
})

test('a replaced drain is found only at its new addresses', () => {
  const { table, put } = setUp()
  put(keyOf('east', 'pay'))
  put(keyOf('east', 'pay'), { addresses: ['10.0.0.2', '10.0.0.3'] })
  const found = ['10.0.0.1', '10.0.0.2', '10.0.0.3'].map((ip) => placesOf(table.withAddress(ip)))
  expect(found).toEqual([[], ['east pay'], ['east pay']])
})

test('each hold counts once, until its drain is replaced or deleted', () => {
  const { table, put } = setUp()
  for (const owner of ['pay', 'pay', 'shop']) put(keyOf('east', owner), { holdUntilMs: 0 })
  expect(table.holdCount).toBe(2)
  put(keyOf('east', 'pay'))
  expect(table.holdCount).toBe(1)
  for (const owner of ['pay', 'shop', 'shop']) table.delete(keyOf('east', owner))
  expect(table.holdCount).toBe(0)
})

test('an invalid key is skipped, and an invalid value removes the earlier drain', () => {
  const { table, put } = setUp()
  put(keyOf('east', 'pay'), { holdUntilMs: 9 })
  put(keyOf('east', 'pay'), { addresses: '10.0.0.1' })
  put(keyOf('', 'pay'))
  expect([table.holdCount, ...table.all(), ...table.of('east')]).toEqual([0])
})
