import { expect, test } from 'vitest'
import { SizedQueue } from './sized-queue.ts'

function setUp(): SizedQueue<string> {
  const queue = new SizedQueue<string>()
  for (const item of 'abc') queue.set(item, 10)
  return queue
}

test('an item with a new size keeps its place', () => {
  const queue = setUp()
  queue.set('a', 25)
  expect([[...queue], queue.size, queue.bytes]).toEqual([['a', 'b', 'c'], 3, 45])
})

test('a delete subtracts the size of the item once', () => {
  const queue = setUp()
  expect([queue.delete('b'), queue.delete('b')]).toEqual([true, false])
  expect([queue.has('a'), queue.has('b'), queue.bytes]).toEqual([true, false, 20])
})

test('returns the fewest old items that have the bytes', () => {
  const queue = setUp()
  const found = [0, 1, 10, 11, 99].map((bytes) => queue.oldest(bytes).join(''))
  expect(found).toEqual(['', 'a', 'a', 'ab', 'abc'])
})
