import { expect, test } from 'vitest'
import { WaitingResources } from './waiting-resources.ts'

test.each([
  [0.01, 10],
  [0.17, 20],
  [0.5, 80],
  [1, 320],
])('with %f of the reserve in use, a resource needs %i calls', (usedRatio, calls) => {
  const waiting = new WaitingResources()
  expect(waiting.admits('a', calls - 1, usedRatio)).toBe(false)
  expect(waiting.admits('b', 1, usedRatio)).toBe(false)
  expect(waiting.admits('a', 1, usedRatio)).toBe(true)
  expect(waiting.admits('a', 1, usedRatio)).toBe(false)
})

test('admits no resource to a full reserve, and remembers it until there is room', () => {
  const waiting = new WaitingResources()
  expect(waiting.admits('a', 1e9, 1.01)).toBe(false)
  expect(waiting.saved()).toEqual([[expect.any(Number), 320]])
  expect(new WaitingResources(waiting.saved()).admits('a', 0, 1)).toBe(true)
})

test('tracks 100 resources, and then forgets those with the fewest calls', () => {
  const waiting = new WaitingResources()
  waiting.admits('busy', 9, 0.01)
  waiting.admits('without calls', 0, 0.01)
  expect(waiting.saved()).toHaveLength(1)
  for (let id = 0; id < 99; id += 1) waiting.admits(`r${id}`, 2, 0.01)
  expect(waiting.saved()).toHaveLength(100)
  waiting.admits('last', 2, 0.01)
  expect(waiting.saved()).toEqual([[expect.any(Number), 7]])
})

test('ignores saved values of another form', () => {
  expect(new WaitingResources([7, [1], [1, 'x'], [1, 2, 3], [4, 5]]).saved()).toEqual([[4, 5]])
})
