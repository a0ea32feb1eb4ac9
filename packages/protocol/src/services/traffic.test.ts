import { expect, test } from 'vitest'
import { shareText, sharesOf, trafficStateOf, type TrafficFacts } from './traffic.ts'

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

test('instances that are up share by their exact weight', () => {
  const instances = [{ ...UP, weight: 3 }, { ...UP, exactWeight: 0.5 }, ZERO, HELD, DOWN]
  expect(sharesOf(instances)).toEqual([3 / 3.5, 0.5 / 3.5, 0, 0, 0])
})

test('the reserve gets traffic only while no instance is in a better state', () => {
  const order = [
    UP,
    ZERO,
    HELD,
    { ...HELD, weight: 0 },
    UNREACHABLE,
    { ...UNREACHABLE, weight: 0 },
    { ...UNREACHABLE, ...HELD },
  ]
  for (const at of order.keys()) {
    const rest = order.slice(at)
    expect(sharesOf(rest)).toEqual(rest.map((_, place) => Number(place === 0)))
  }
})

test('instances with the weight 0 share equally, and those that are down get nothing', () => {
  expect(sharesOf([ZERO, DOWN, ZERO])).toEqual([0.5, 0, 0.5])
  expect(sharesOf([DOWN, DOWN])).toEqual([0, 0])
})

test('another site gets traffic while fewer than half of the instances here are usable', () => {
  const remote = { ...UP, homeZone: 'far' }
  expect(sharesOf([UP, DOWN, remote])).toEqual([1, 0, 0])
  expect(sharesOf([UP, DOWN, HELD, remote])).toEqual([0.5, 0, 0, 0.5])
  expect(sharesOf([remote])).toEqual([1])
})

test('standby instances with the weight 0 send no traffic to another site, unless all are standbys', () => {
  const remote = { ...UP, homeZone: 'far' }
  expect(sharesOf([UP, ZERO, ZERO, remote])).toEqual([1, 0, 0, 0])
  expect(sharesOf([ZERO, ZERO, remote])).toEqual([0, 0, 1])
})

test('a share is 0% only without traffic, and 100% only with all of it', () => {
  const texts = [0, 0.0004, 0.001, 1 / 11, 0.999, 0.9996, 1].map(shareText)
  expect(texts).toEqual(['0%', '<0.1%', '0.1%', '9.1%', '99.9%', '>99.9%', '100%'])
})
