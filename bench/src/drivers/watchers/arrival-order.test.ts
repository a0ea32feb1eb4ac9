import { expect, test } from 'vitest'
import { ArrivalOrder } from './arrival-order.ts'

test('changes may arrive in the order of their revisions, even if their numbers are not sorted', () => {
  const order = new ArrivalOrder(2, 3)
  for (const change of [1, 0, 2]) order.note(0, change)
  for (const change of [1, 2]) order.note(1, change)

  expect(order.outOfOrder(Float64Array.of(20, 10, 30))).toBe(0)
})

test('counts changes that arrived after a later revision, separately for each watcher', () => {
  const order = new ArrivalOrder(2, 3)
  for (const change of [0, 2, 1]) order.note(0, change)
  for (const change of [2, 0, 1]) order.note(1, change)

  expect(order.outOfOrder(Float64Array.of(10, 20, 30))).toBe(2)
})

test('stores at most one entry per change and watcher', () => {
  const order = new ArrivalOrder(2, 2)
  for (const change of [0, 1, 1, 1]) order.note(0, change)
  order.note(1, 1)

  expect(order.outOfOrder(Float64Array.of(10, 20))).toBe(0)
})
