import { expect, test, vi } from 'vitest'
import { appendTo, getOrAdd, removeFrom } from './maps.ts'

test('creates the value of a key only once, also a falsy one', () => {
  const [map, create] = [new Map<string, number>(), vi.fn<() => number>(() => 0)]

  expect([getOrAdd(map, 'a', create), getOrAdd(map, 'a', create)]).toEqual([0, 0])
  expect(create).toHaveBeenCalledTimes(1)
})

test('keeps the items of each key in their order', () => {
  const lists = new Map<string, number[]>()

  for (const item of [1, 2, 3]) appendTo(lists, item === 2 ? 'even' : 'odd', item)

  expect(Object.fromEntries(lists)).toEqual({ odd: [1, 3], even: [2] })
})

test('removes a key with its last member, and ignores an unknown key', () => {
  const sets = new Map([['a', new Set([1, 2])]])

  removeFrom(sets, 'b', 1)
  removeFrom(sets, 'a', 1)
  expect([...sets]).toEqual([['a', new Set([2])]])

  removeFrom(sets, 'a', 2)
  expect(sets.size).toBe(0)
})
