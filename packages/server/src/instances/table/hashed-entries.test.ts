import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'
import { HashedEntries } from './hashed-entries.ts'

function setUp() {
  const { registerMany, entry } = setUpPlane()
  registerMany(3)
  const entryOf = (id: string) => entry({ id }) ?? expect.unreachable()
  const entries = new HashedEntries()
  return {
    entries,
    add: (key: string, id: string) => entries.add(key, entryOf(id)),
    remove: (key: string, id: string) => entries.delete(key, entryOf(id)),
    idsAt: (key: string) => Array.from(entries.get(key), ({ id }) => id),
  }
}

test('a key has each of its entries once', () => {
  const { entries, add, idsAt } = setUp()
  for (const id of ['i0', 'i0', 'i1', 'i2', 'i1']) add('a', id)
  add('b', 'i0')
  expect(['a', 'b', 'c'].map(idsAt)).toEqual([['i0', 'i1', 'i2'], ['i0'], []])
  expect(entries.size).toBe(2)
})

test.each([[['i0']], [['i0', 'i1']]])('a key with %j is freed with its last entry', (ids) => {
  const { entries, add, remove, idsAt } = setUp()
  for (const id of ids) add('a', id)
  remove('a', 'i2')
  remove('b', 'i0')
  for (const [at, id] of ids.entries()) {
    expect([idsAt('a'), entries.size]).toEqual([ids.slice(at), 1])
    remove('a', id)
  }
  expect([idsAt('a'), entries.size]).toEqual([[], 0])
})

test('two keys with the same hash share their entries, and neither loses one', () => {
  const { add, remove, idsAt } = setUp()
  // These words have the same CRC-32.
  add('plumless', 'i0')
  add('buckeroo', 'i1')
  expect(idsAt('plumless')).toEqual(['i0', 'i1'])
  remove('plumless', 'i0')
  expect(idsAt('buckeroo')).toEqual(['i1'])
})
