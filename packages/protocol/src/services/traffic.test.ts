import { expect, test } from 'vitest'
import { hasUnequalWeights, shareText, trafficStateOf, type TrafficFacts } from './traffic.ts'

const UP: TrafficFacts = { status: 'up', weight: 1 }
const ZERO = { ...UP, weight: 0 }
const HELD = { ...UP, heldSince: 5 }
const UNREACHABLE = { ...UP, unreachableSince: 5 }
const DOWN: TrafficFacts = { ...UP, status: 'down' }

test.for([
  [UP, 'up'],
  [ZERO, 'zero_weight'],
  [{ ...HELD, weight: 0 }, 'held'],
  [{ ...HELD, ...UNREACHABLE }, 'unreachable'],
  [{ ...HELD, status: 'out_of_service' }, 'out_of_service'],
  [{ ...UNREACHABLE, status: 'starting' }, 'starting'],
  [DOWN, 'down'],
] as const)('the state of %j is %s', ([instance, state]) => {
  expect(trafficStateOf(instance)).toBe(state)
})

test('a share is 0% only without traffic, and 100% only with all of it', () => {
  const texts = [0, 0.0004, 0.001, 1 / 11, 0.999, 0.9996, 1].map(shareText)
  expect(texts).toEqual(['0%', '<0.1%', '0.1%', '9.1%', '99.9%', '>99.9%', '100%'])
})

test('weights are unequal if their exact values differ', () => {
  expect(hasUnequalWeights([UP, DOWN])).toBe(false)
  expect(hasUnequalWeights([UP, { ...UP, exactWeight: 0.5 }])).toBe(true)
})
